package analyze

import (
	"cmp"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
)

// Policies returns the policies of an entry.
func (a *Analyzer) Policies(r *tree.Entry) Guard {
	return Guard{Analyzer: a, entry: r, analyze: func(text, name string, e ast.Expr) (x tree.Expr) {
		s := &Scope{Items: []Item{{name: name, schema: r.Schema, Entry: r, hasCols: true, hasRel: true}}}
		a.stored(func() {
			a.names.AsMade(text)
			x = a.CoerceBool(a.ExprIn(s, e, inWhere), "POLICY")
		})
		return x
	}}
}

// need notes a privilege on columns of the table, and on the views that lead to it.
func (t *written) need(right acl.Rights, columns []*catalog.Column) {
	t.Access.Need(right)
	t.item.access.Need(right)
	for _, v := range t.views {
		v.Access.Need(right)
	}
	for _, c := range columns {
		if c.Generated == 0 {
			t.Access.Need(right, c.Num)
			t.item.access.Need(right, 1+int16(throughView{columns: t.item.cols}.place(c)))
			for _, v := range t.views {
				v.Access.Need(right, 1+int16(v.place(c)))
			}
		}
	}
}

// reads tells whether the statement has named columns of what it changes.
func (t *written) reads() bool { return cmp.Or(t.item.access, t.Access).Reads() }

// lockRows notes that a query locks the rows of an item of FROM.
func (a *Analyzer) lockRows(item tree.FromItem) {
	if j, ok := item.(*tree.Join); ok {
		a.lockRows(j.Left)
		a.lockRows(j.Right)
		return
	}
	r := item.(*tree.FromEntry).Entry
	r.Access.Need(acl.Update)
	r.Filter = tree.Behind(a.Policies(r).Using(PolicyUpdate, false), r.Filter)
	for _, below := range cmp.Or(r.Query, &tree.Query{}).From {
		a.lockRows(below)
	}
}
