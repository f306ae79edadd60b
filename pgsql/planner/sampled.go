package planner

import (
	"slices"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/types"
)

// No rule estimates a condition such as "title LIKE '%a%'" or "extract(year FROM born) = 1970". But the statistics of its column are
// a sample of one or two hundred values, for which the planner can compute it.

// sampledRowsMin is for how many rows of a scan that is worth its time, which each run with other parameters takes again.
const sampledRowsMin = 15_000

// rowsMeeting estimates how many of the rows of a table meet some conditions.
func (p *planner) rowsMeeting(rows float64, quals []*expr.Expr, own expr.Slots) float64 {
	opaque := func(x *expr.Expr) bool { return p.isOpaque(x, own) }
	if rows < sampledRowsMin || !slices.ContainsFunc(quals, opaque) {
		return rows * p.selectivity(quals, own)
	}
	sampled, others := split(quals, opaque)
	if rows *= p.selectivity(others, own); rows < sampledRowsMin {
		return rows * p.selectivity(sampled, own)
	}
	for len(sampled) > 0 {
		first := sampled[0]
		same, rest := split(sampled, func(x *expr.Expr) bool { return x.Reads().Meets(first.Reads()) })
		rows *= p.remembered(shareKey{qual: first, other: same[len(same)-1], sampled: true}, func() float64 { return p.sampledShare(same, own) })
		sampled = rest
	}
	return rows
}

// isOpaque tells whether a condition is such a one.
func (p *planner) isOpaque(x *expr.Expr, own expr.Slots) bool {
	if expr.Leakproof(x, own) || x.Volatile() || x.Costly() || len(x.Reads().List()) != 1 {
		return false
	}
	return !expr.Contains(x, func(y *expr.Expr) bool {
		if m, ok := matchOf(y, own); ok {
			if _, known := p.shareByTerms(m); known {
				return true
			}
		}
		return p.boundsOf(y, own) != nil || y.Kind != expr.Column && y.Reads().Meets(own) && p.expressionFacts(y).stats != nil
	})
}

// sampledShare estimates such conditions about one column.
func (p *planner) sampledShare(quals []*expr.Expr, own expr.Slots) float64 {
	x := expr.All(quals...)
	guess, slot := p.selectivity(quals, own), x.Reads().List()[0]
	column := p.factsOf(expr.ColumnAt(slot, 0))
	if column.stats == nil || hasParameter(x) && p.servesPartitions() {
		return guess
	}
	var compiler expr.Compiler
	test := compiler.Test(x)
	last := slot
	expr.Contains(x, func(y *expr.Expr) bool {
		last = max(last, y.Slot)
		return false
	})
	share := func(facts *distribution.Facts) (share float64) {
		share = guess
		defer func() { _ = recover() }() // an error of a function, or a parameter that is not given
		var frame expr.Frame
		frame.Init(compiler.Layout, estimateEnv(facts.Env), facts.Params)
		frame.Slots = make([]types.Value, last+1)
		return column.stats.Meeting(guess, func(v types.Value) bool {
			frame.Slots[slot] = v
			return test(&frame)
		})
	}
	planned := share(p.Facts)
	if hasParameter(x) {
		p.assume(func(f *distribution.Facts) bool {
			return magnitude(share(f)*column.rows) == magnitude(planned*column.rows)
		})
	}
	return planned
}
