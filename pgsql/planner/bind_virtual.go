package planner

import (
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/tree"
)

// bindVirtual binds a virtual generated column.
func (p *planner) bindVirtual(v *tree.Var) *expr.Expr {
	if b := p.entries[v.Entry]; b != nil && b.virtual[v.Col] != nil {
		return b.virtual[v.Col]
	}
	return p.bind(tree.Expanded(v))
}

// virtualColumns returns the places and the expressions of the virtual generated columns of an entry. The expressions may give the
// entry hidden columns, so this comes before the columns get their slots.
func virtualColumns(r *tree.Entry) (places []int, list []tree.Expr) {
	for i := range r.Columns {
		if virtual := r.Columns[i].Virtual; virtual != nil {
			places, list = append(places, i), append(list, virtual())
		}
	}
	return places, list
}

// bindTableLeaf is bindTable with the virtual generated columns. Below an outer join it computes those that would not be NULL in the
// rows which the join fills with NULLs.
func (p *planner) bindTableLeaf(r *tree.Entry, nullable bool) relation {
	places, list := virtualColumns(r)
	rows := p.bindTable(r)
	if !nullable || list == nil {
		return rows
	}
	outputs := rows.props().outputs
	rows, columns := p.projecting(rows, p.bindAll(list), func(_ int, x *expr.Expr) bool { return !expr.NullWith(x, outputs) })
	b := p.entries[r]
	b.virtual = map[int]*expr.Expr{}
	for n, i := range places {
		b.virtual[i] = columns[n]
	}
	return rows
}
