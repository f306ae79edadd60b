package analyze

import (
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// setOperation analyzes UNION, INTERSECT and EXCEPT.
func (c *selection) setOperation(sel *ast.SelectStmt) {
	c.q.Op, c.q.All = sel.Op, sel.All
	c.q.Left = c.setOperand(c.s, sel.Left)
	if c.s.onLeft != nil {
		c.s.onLeft(c.q.Left)
	}
	c.q.Right = c.setOperand(c.s, sel.Right)
	name := [...]string{"", "UNION", "INTERSECT", "EXCEPT"}[sel.Op]
	c.matchColumns(c.q, name, sel.Right.Pos())
	r := c.NewEntry(c.s, tree.SubqueryEntry)
	for i := range c.q.Targets {
		t := &c.q.Targets[i]
		r.Columns = append(r.Columns, tree.Column{Name: t.Name, OID: t.X.Type(), Typmod: t.X.Mod()})
		t.X = tree.NewVar(r, i, -1)
	}
	c.q.Out = r
	c.s.Items = []Item{{Entry: r, hasCols: true}}
	n := len(c.q.Targets)
	c.orderBy(sel)
	if len(c.q.Targets) > n {
		c.fail(c.q.Targets[n].X.Position(), pgerr.New(pgerr.FeatureNotSupported, "invalid %s ORDER BY clause", "UNION/INTERSECT/EXCEPT").
			WithDetail("Only result column names can be used, not expressions or functions.").
			WithHint("Add the expression/function to every SELECT, or move the UNION into a FROM clause."))
	}
	c.limits(sel)
	c.s.Items = nil
}

// setOperand analyzes one side; its own WITH is its own. Unknown literals wait
// for the common type.
func (a *Analyzer) setOperand(s *Scope, sel *ast.SelectStmt) *tree.Query {
	return a.Query(&Scope{parent: s, keepUnknown: true}, sel)
}

// matchColumns gives both sides the common types of their columns.
func (a *Analyzer) matchColumns(q *tree.Query, name string, pos int) {
	left, right := q.Left.Visible(), q.Right.Visible()
	if len(left) != len(right) {
		if len(right) > 0 {
			pos = right[0].X.Position()
		}
		a.failf(pos, pgerr.SyntaxError, "each %s query must have the same number of columns", name)
	}
	for i := range left {
		pair := []tree.Expr{left[i].X, right[i].X}
		oid := a.commonType(pair, name)
		mod := tree.CommonTypmod(pair, oid)
		a.recast(q.Left, i, oid, name)
		a.recast(q.Right, i, oid, name)
		if q.Op != ast.Union || !q.All {
			a.groupable(&tree.Const{Base: tree.Typed(oid, -1, pair[0].Position())})
		}
		q.Targets = append(q.Targets, tree.Target{X: &tree.Const{Base: tree.Typed(oid, mod, -1)}, Name: left[i].Name})
	}
}

// recast makes column i of a query of type oid.
func (a *Analyzer) recast(q *tree.Query, i int, oid types.OID, name string) {
	t := q.Visible()[i]
	if t.X.Type() == oid {
		return
	}
	switch {
	case q.Op != ast.SetOpNone:
		q.Recast = true
		t.X = a.coerceCommon(t.X, oid, name)
	case q.Values != nil:
		for _, row := range q.Values {
			row[i] = a.coerceCommon(row[i], oid, name)
		}
		v := t.X.(*tree.Var)
		v.Entry.Columns[v.Col].OID = oid
		v.OID = oid
	default:
		t.X = a.coerceCommon(t.X, oid, name)
		for k := range q.Order {
			if q.Order[k].Target == i {
				q.Order[k].X = t.X
			}
		}
	}
}
