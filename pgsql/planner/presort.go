package planner

import (
	"slices"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
)

// presort has one sort of all rows serve the most aggregates with ORDER BY or DISTINCT that it can, in the place of a sort of each group
// for each of these. It marks them, and returns the rows with the keys by which those of each group have to be sorted. The other
// aggregates then see the rows in that order, too, as they do since PostgreSQL 16 (adjust_group_pathkeys_for_groupagg).
func (p *planner) presort(rows relation, keys []sortKey, calls []*aggregateCall) (relation, []sortKey) {
	if !p.Presorts || p.Facts.Shuns(distribution.PresortedAggregates) {
		return rows, nil
	}
	candidates, _ := split(calls, (*aggregateCall).mayBePresorted)
	var best []sortKey
	var served []*aggregateCall
	for len(candidates) > len(served) {
		order := candidates[0].orderOverRows(keys)
		var alike []*aggregateCall
		alike, candidates = split(candidates, func(c *aggregateCall) bool {
			own := c.orderOverRows(keys)
			if commonKeys(own, order) < min(len(own), len(order)) {
				return false
			} else if len(own) > len(order) {
				order = own
			}
			return true
		})
		if len(alike) > len(served) {
			best, served = order, alike
		}
	}
	for _, c := range served {
		c.presorted = true
	}
	rows, columns := p.inSlots(rows, expressionsOf(best))
	for i := range best {
		best[i].x = columns[i]
	}
	return rows, best
}

// mayBePresorted tells whether the keys of the call may be computed for all rows, before its FILTER is tested.
func (c *aggregateCall) mayBePresorted() bool {
	return c.order != nil && !c.orderedSet && !slices.ContainsFunc(c.inputs, func(x *expr.Expr) bool {
		return x.Volatile() || x.Costly() || c.filter != nil && x.Kind != expr.Column && x.Kind != expr.Const
	})
}

// orderOverRows returns the order of the call with expressions over the rows of a group, without those that are the same in all of them.
func (c *aggregateCall) orderOverRows(ofGroup []sortKey) (order []sortKey) {
	for _, k := range c.order {
		k.x = c.inputs[slices.Index(c.slots, k.x.Slot)]
		if !k.x.Invariant() && len(withKeys(ofGroup, []sortKey{k})) > len(ofGroup) {
			order = append(order, k)
		}
	}
	return order
}
