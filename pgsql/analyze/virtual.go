package analyze

import (
	"sync"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
)

// virtual returns tree.Column.Virtual for a column of an entry. The expression is analyzed when it is first asked for: by then the
// entry knows its descendants, and a change of the schema has settled the column.
func (a *Analyzer) virtual(r *tree.Entry, c *catalog.Column) func() tree.Expr {
	if !c.IsVirtual() {
		return nil
	}
	return sync.OnceValue(func() tree.Expr {
		s := a.RelationScope(r.Relation) // an alias may have given the columns of r other names
		named := s.Items[0].Entry
		named.Family = r.Family
		x := tree.Given(a.Assign(a.catalogExprIn(s, c.Default, InGenerated), c, -1), named, func(i int) tree.Expr {
			if named.Columns[i].Hidden {
				return tree.TableOID(r, -1)
			}
			return tree.VarOf(r, named.Columns[i].Num)
		})
		if r.Absent {
			x = nullWithout(r, x)
		}
		return a.WithCollation(x, c.Collation)
	})
}

// nullWithout returns x where the old or the new row of RETURNING is there, and NULL where it is not.
func nullWithout(row *tree.Entry, x tree.Expr) tree.Expr {
	base := tree.Typed(x.Type(), x.Mod(), -1)
	lacks := &tree.NullTest{Base: tree.TypedBool(-1), X: tree.Presence(row, -1)}
	return &tree.Case{Base: base, Whens: []tree.When{{When: lacks, Then: &tree.Const{Base: base}}}, Else: x}
}
