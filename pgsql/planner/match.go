package planner

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/types"
)

// match is an operator that an inverted index may serve, between an expression over some rows and a value that is known before these are read.
// Column and Type are set once an index is tried.
type match struct {
	builtin.InvertedSearch
	qual, operand, value *expr.Expr
}

// commuted has for the operators of inverted indexes those that say the same with the operands swapped.
var commuted = map[string]string{
	"@>": "<@", "<@": "@>", "&&": "&&", "=": "=", "~=": "~=", "@@": "@@", "%": "%", "<%": "%>", "<<%": "%>>",
	"<->": "<->", "<<->": "<->>", "<<<->": "<->>>",
}

// matchOf returns the match that an expression is for the rows with some slots.
func matchOf(x *expr.Expr, own expr.Slots) (m match, ok bool) {
	switch {
	case x.Volatile():
	case x.Kind == expr.AnyElement:
		if m, ok = matchOf(x.Args[1], own); ok && !m.Any && m.value.Kind == expr.Column && m.value.Slot == x.Slot {
			m.qual, m.value, m.Any = x, x.Args[0], true
			return m, known(m.value, own)
		}
	case x.Kind == expr.Operator:
		m.qual, m.operand, m.Operator, m.value = x, x.Args[1], x.Name, x.Args[2]
		if known(m.operand, own) {
			m.operand, m.Operator, m.value = m.value, commuted[x.Name], m.operand
		}
		m.Operand = m.value.Type
		return m, known(m.value, own)
	}
	return m, false
}

func (m *match) isServed() bool {
	return slices.Contains(builtin.InvertedOperators(m.Type), m.Operator)
}

// shareByTerms estimates which share of the rows meets a match, if an inverted index has statistics for it.
func (p *planner) shareByTerms(m match) (share float64, known bool) {
	for _, s := range p.extendedOf(m.operand) {
		terms := s.found.Keys[0].Terms
		if terms == nil || s.place(m.operand) != 0 {
			continue
		}
		if m.Type = terms.As; !m.isServed() {
			continue
		}
		return p.remembered(shareKey{qual: m.qual, other: m.operand}, func() float64 {
			rows, _ := p.sizeOf(p.sampledFor(m.operand.Reads().List()[0]).table)
			share, _ := p.figure([]*expr.Expr{m.value}, rows, func(v []types.Value) float64 {
				q, err := m.Query(estimateEnv(nil), v[0])
				if share, known := terms.Share(q); known && err == nil {
					return max(share, shareMin)
				}
				return matchShare
			})
			return cmp.Or(share, matchShare)
		}), true
	}
	return 0, false
}
