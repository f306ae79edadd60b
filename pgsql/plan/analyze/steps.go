package analyze

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Keeping is a query whose rows are kept for later steps of the statement (tree.Steps).
type Keeping struct {
	Modifier
	query *tree.Query
	rows  *tree.Entry
}

// keep adds a step that keeps the rows of q, which gets its columns from push.
func (m Modifier) keep(q *tree.Query) *Keeping {
	k := &Keeping{m, q, m.Steps.NewKept(&m.names.Common, q.Level)}
	m.Steps.First = append(m.Steps.First, tree.Step{Query: q, Keep: k.rows})
	return k
}

// push has x kept too, and returns it as later steps read it.
func (k *Keeping) push(x tree.Expr) tree.Expr {
	at := slices.IndexFunc(k.query.Targets, func(t tree.Target) bool { return tree.Equal(t.X, x) && !tree.IsVolatile(x) })
	if at < 0 {
		if at = len(k.query.Targets); at == builtin.RowSetColumnsMax {
			k.fail(-1, pgerr.Unsupported("more than %d columns are not supported in this statement", builtin.RowSetColumnsMax))
		}
		k.query.Targets = append(k.query.Targets, tree.Target{X: x})
		k.rows.Columns = append(k.rows.Columns, tree.Column{OID: x.Type(), Typmod: x.Mod(), Collation: k.Collations().OfColumn(x)})
	}
	return &tree.Var{Base: tree.Typed(x.Type(), x.Mod(), x.Position()), Entry: k.rows, Col: at}
}

// later returns the targets of RETURNING as they are computed of the kept rows. changed gives
// the new value of a column of the target, or nil where it stays.
func (k *Keeping) later(target *tree.Entry, returning []tree.Target, changed func(num int16) tree.Expr) []tree.Target {
	out := slices.Clone(returning)
	for i := range out {
		if tree.HasQuery(out[i].X) {
			k.Steps.DemandRows()
		}
		out[i].X = tree.Rewrite(out[i].X, func(x tree.Expr) tree.Expr {
			v, ok := x.(*tree.Var)
			if !ok {
				return nil
			}
			if v.Entry == target {
				if y := changed(target.Columns[v.Col].Num); y != nil {
					if y.Type() == v.OID && y.Mod() != v.Typmod {
						y = &tree.Cast{Base: v.Base, X: y, Implicit: true}
					}
					return k.withCollation(y, k.Collations().OfColumn(v))
				}
			}
			return k.push(v)
		})
	}
	return out
}

// Rows is a query of the kept rows.
func (k *Keeping) Rows() *tree.Query {
	return &tree.Query{Level: k.rows.Owner, From: []tree.FromItem{&tree.FromEntry{Entry: k.rows}}}
}

// InsertLater makes the steps of an INSERT: its rows are found before anything changes. It returns
// the INSERT that is left, and what RETURNING is of the rows.
func (m Modifier) InsertLater(p *tree.Insert) (*tree.Insert, []tree.Target, *Keeping) {
	q := tree.Within(p.With)
	k := m.keep(q)
	next := &tree.Insert{With: tree.Within(p.With), Target: p.Target, Given: p.Given, Columns: p.Columns, Source: k.rows, Conflict: p.Conflict}
	values := p.Values
	switch {
	case p.Source != nil:
		q.From = []tree.FromItem{&tree.FromEntry{Entry: p.Source}}
	case len(p.Rows) == 1:
		values = p.Rows[0]
	default:
		item, columns := m.names.Common.ValuesEntry(q, p.Rows)
		q.From, values = []tree.FromItem{item}, columns
	}
	for _, x := range values {
		next.Values = append(next.Values, k.push(x))
	}
	if len(values) == 0 {
		k.push(tree.NewInt(1, types.Int4OID)) // there are rows all the same
	}
	returning := k.later(p.Target, p.Returning, func(num int16) tree.Expr {
		if num == 0 { // the rowid, asked only whether there is a row
			return tree.NewInt(1, types.Int8OID)
		}
		if at := slices.IndexFunc(p.Columns, func(c *catalog.Column) bool { return c.Num == num }); at >= 0 {
			return next.Values[at]
		}
		return &tree.Const{Base: tree.Typed(ColumnByNum(p.Target.Relation, num).Type, -1, -1)}
	})
	return next, returning, k
}

// ChangeLater makes the steps of an UPDATE or DELETE: its rows and their new values are found
// before anything changes. It returns the change that is left, and what RETURNING is of the rows.
func (m Modifier) ChangeLater(c *tree.Change) (*tree.Change, []tree.Target, *Keeping) {
	q, id := c.Rows(), tree.RowIDOf(c.Target)
	if len(c.From.From) > 0 { // a row that several match changes once
		q.Group, q.Grouping = []tree.Expr{id}, true
	}
	k := m.keep(q)
	next := m.changeOf(k, c, id)
	returning := k.later(c.Target, c.Returning, func(num int16) tree.Expr {
		for _, set := range next.Set {
			if set.Column.Num == num {
				return set.X
			}
		}
		return nil
	})
	return next, returning, k
}

// changeOf is the change of the rows that are kept, with the new values among them.
func (m Modifier) changeOf(k *Keeping, c *tree.Change, id tree.Expr) *tree.Change {
	kept := k.push(id)
	next := &tree.Change{From: k.Rows(), Target: c.Target, Deletes: c.Deletes}
	for _, set := range c.Set {
		next.Set = append(next.Set, tree.Assignment{Column: set.Column, X: k.push(set.X)})
	}
	next.Where = m.makeOp(ast.Operator{Name: "="}, id, kept, -1)
	return next
}
