package tree

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
)

// Presence returns a column that is NULL only in the rows in which an outer join
// found no row of the entry. It is nil for an entry that stands in no join, such as the new row of a trigger.
func Presence(r *Entry, pos int) Expr {
	for i := range r.Columns {
		if r.Columns[i].Presence {
			return &Var{Base: Typed(types.Int8OID, -1, pos), Entry: r, Col: i}
		}
	}
	c := Column{OID: types.Int8OID, Typmod: -1, Hidden: true, Presence: true}
	switch {
	case r.Kind == RelationEntry && r.Relation != nil && (r.Relation.Stored() || r.Absent):
		c.Physical = "rowid"
	case r.Kind == SubqueryEntry && !r.Lateral && PlainTargets(r.Query):
		r.Query.Targets = append(r.Query.Targets, Target{X: NewInt(1, types.Int8OID), Hidden: true})
	case r.Kind == CTEEntry && !r.CTE.Recursive && r.CTE.Query != nil && PlainTargets(r.CTE.Query):
		if cols := r.CTE.Columns; len(cols) == 0 || !cols[len(cols)-1].Presence { // else another reference has added it
			r.CTE.Columns = append(cols, c)
			r.CTE.Query.Targets = append(r.CTE.Query.Targets, Target{X: NewInt(1, types.Int8OID), Hidden: true})
		}
	case r.Kind == FunctionEntry || r.Kind == KeptEntry || r.Kind == SubqueryEntry && r.Lateral:
		c.Physical = "rowid"
	case r.Kind == SubqueryEntry || r.Kind == CTEEntry || r.Relation != nil && r.Relation.Kind == catalog.KindSequence:
		// The planner gives the column a constant.
	default:
		return nil
	}
	r.Columns = append(r.Columns, c)
	return &Var{Base: Typed(types.Int8OID, -1, pos), Entry: r, Col: len(r.Columns) - 1}
}

// TableOIDColumn is the hidden column of an entry that tells the table of a row.
const TableOIDColumn = "tableoid"

// IsTableOID tells whether the column is TableOIDColumn.
func (c *Column) IsTableOID() bool { return c.Hidden && c.Physical == TableOIDColumn }

// TableOID is the table of a row that the entry has. That is a constant unless the table has descendants.
func TableOID(r *Entry, pos int) Expr {
	if r.Family == nil && !r.Absent {
		return &Const{Base: Typed(types.OidOID, -1, pos), Val: types.IntValue(int64(r.Relation.OID))}
	}
	return TableOIDVar(r, pos)
}

// TableOIDVar is the system column tableoid as a statement names it. An outer join can make it NULL, and a definition keeps its name.
func TableOIDVar(r *Entry, pos int) Expr {
	at := slices.IndexFunc(r.Columns, func(c Column) bool { return c.Physical == TableOIDColumn })
	if at < 0 {
		at = len(r.Columns)
		r.Columns = append(r.Columns, Column{Name: TableOIDColumn, OID: types.OidOID, Typmod: -1, Physical: TableOIDColumn, Hidden: true})
	}
	return NewVar(r, at, pos)
}

// Given returns x, which has no sub-query, with other expressions for the columns of an entry.
func Given(x Expr, r *Entry, column func(i int) Expr) Expr {
	return Rewrite(x, func(y Expr) Expr {
		switch v, ok := y.(*Var); {
		case !ok || v.Entry != r:
			return nil
		case r.Columns[v.Col].Presence:
			return NewInt(1, types.Int8OID)
		case r.Columns[v.Col].IsTableOID() && r.Family == nil:
			return TableOID(r, v.Pos)
		case IsVirtual(v):
			return Given(Expanded(v), r, column)
		default:
			return column(v.Col)
		}
	})
}

// ValuesEntry makes rows a sub-query in the FROM clause of q, and returns its columns.
func (c *Common) ValuesEntry(q *Query, rows [][]Expr) (FromItem, []Expr) {
	level := &Level{}
	values := &Query{Level: level, Values: rows}
	level.Query = values
	r := c.NewEntry(q.Level, SubqueryEntry)
	r.Query = values
	own := c.NewEntry(level, SubqueryEntry)
	var columns []Expr
	for i, x := range rows[0] {
		column := Column{OID: x.Type(), Typmod: x.Mod()}
		r.Columns, own.Columns = append(r.Columns, column), append(own.Columns, column)
		values.Targets = append(values.Targets, Target{X: NewVar(own, i, -1)})
		columns = append(columns, NewVar(r, i, -1))
	}
	return &FromEntry{Entry: r}, columns
}

// Source is the query that gives the rows of an entry, nil for a table or a function.
func (r *Entry) Source() *Query {
	if r.CTE != nil {
		return r.CTE.Query
	}
	return r.Query
}

// Plain tells whether an entry gives all rows of one table, and no others.
func (r *Entry) Plain() bool {
	return r.Kind == RelationEntry && r.Relation.Stored() && r.Family == nil && r.Filter == nil && r.Sample == nil && r.Gone == nil
}
