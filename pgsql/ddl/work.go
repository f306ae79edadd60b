package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// What a change does with the rows of tables
//
// The client's node does it once, under the locks of the statement. The log gets definitions and finished rows, and computes no value.

// Work is that part of a change, in the order in which it is done. The indexes that the operations define come before Keys.
type Work struct {
	Scans []Scan
	// Emptied are the tables that lose all rows.
	Emptied      []*catalog.Relation
	Keys         []KeyCheck
	LargeObjects []LargeObjectChange
}

// Scan is a query of the executor, and what becomes of its rows. It runs before the new catalog is in force.
type Scan struct {
	Kind ScanKind
	// Table is the table as it will be.
	Table *catalog.Relation
	// Query is nil for a new column that is NULL.
	Query *tree.Query
	// Column is the physical name of a new one.
	Column string
	// Fields are the names of the values that Rewrite gives after the rowid. Unless the version is among them, the rows get a new one.
	Fields []string
	// Final marks the last Rewrite of a table, whose rows take their places by the new primary key.
	Final     bool
	Violation *pgerr.Error
	// Lasts tells that a Test stays true whatever others write afterwards.
	Lasts bool
	// Role is the one that its functions run as, or 0 for the client's.
	Role uint32
}

// ScanKind says what a Scan is for.
type ScanKind uint8

// The kinds.
const (
	Test      ScanKind = iota // The statement fails with Violation if there is a first row, and that is true.
	NewColumn                 // All rows show the query's one value in Column.
	Rewrite                   // The rows become those of the table, under the name Rewritten. Violation is for a NULL in the rowid.
)

// Rewritten is the name that a table has while it is being made anew.
func Rewritten(table *catalog.Relation) string { return "n" + strings.TrimPrefix(table.Physical, "t") }

// KeyCheck looks for a row that violates a foreign key.
type KeyCheck struct {
	Constraint uint32
	// Leaving is a partition that no row may refer to. With 0, each row must have its parent.
	Leaving uint32
	// Violation gets the key of that row in its detail, followed by Says.
	Violation *pgerr.Error
	Says      string
}

// Error completes Violation for the key of a row.
func (k KeyCheck) Error(children *descriptor.Search, key []types.Value, env *types.Env) error {
	e := new(*k.Violation)
	if slices.ContainsFunc(key, types.Value.IsNull) {
		return e.WithDetail(MixedNulls)
	}
	var names, values []string
	for i, term := range children.Terms {
		c := term.Column
		names, values = append(names, c.Name), append(values, string(types.AppendText(nil, c.Type, c.Typmod, key[i], env)))
	}
	return e.WithDetail("Key (%s)=(%s) %s", strings.Join(names, ", "), strings.Join(values, ", "), k.Says)
}

// MixedNulls is the detail of a violation of MATCH FULL.
const MixedNulls = "MATCH FULL does not allow mixing of null and nonnull key values."

// LargeObjectChange is for the large objects that meet a condition on pg_largeobject_metadata.
type LargeObjectChange struct {
	Where string
	// Missing is the error if there is none, or nil.
	Missing error
	Change  func(*LargeObject) error
}

// LargeObject is what DDL may change of one.
type LargeObject struct {
	Owner   uint32
	ACL     acl.List
	Dropped bool
}

// ChangeLargeObjects adds that to the change.
func (d *Planner) ChangeLargeObjects(c LargeObjectChange) {
	d.work.LargeObjects = append(d.work.LargeObjects, c)
}

// rowValue is an expression over the columns of an entry.
type rowValue struct {
	over *tree.Entry
	x    tree.Expr
}

// storedValue analyzes an expression of the catalog over the rows of r.
func (d *Planner) storedValue(r *catalog.Relation, text string) rowValue {
	s := d.analyzer.RelationScope(r)
	return rowValue{s.Items[0].Entry, d.analyzer.CatalogExpr(s, text)}
}

// rowTest is a condition for the rows that are there, and the error for one that does not meet it.
type rowTest struct {
	rowValue
	violation *pgerr.Error
	lasts     bool
	// uniform tells that the first row stands for all.
	uniform bool
}

// rowQuery is a query over all rows of one table.
type rowQuery struct {
	*tree.Query
	rows *tree.Entry
}

// rowsOf begins one for the tree with a name. The planner learns nothing of the table that its rows may yet violate.
func (d *Planner) rowsOf(table *catalog.Relation, name string) rowQuery {
	bare := *table
	bare.Physical, bare.RowID = name, catalog.RowIDColumn
	bare.Columns, bare.Indexes, bare.Constraints, bare.NotNulls, bare.Bound = nil, nil, nil, nil, nil
	for _, c := range table.Columns {
		nullable := *c
		nullable.NotNull = false
		bare.Columns = append(bare.Columns, &nullable)
	}
	s := d.analyzer.RelationScope(&bare)
	q := rowQuery{&tree.Query{Level: &s.Level}, s.Items[0].Entry}
	s.Query, q.From, q.rows.Columns = q.Query, []tree.FromItem{&tree.FromEntry{Entry: q.rows}}, nil
	return q
}

// value returns an expression for the row of the query.
func (q rowQuery) value(v rowValue) tree.Expr {
	return tree.Given(v.x, v.over, func(i int) tree.Expr {
		wanted := v.over.Columns[i]
		at := slices.IndexFunc(q.rows.Columns, func(c tree.Column) bool { return c.Physical == wanted.Physical })
		if at < 0 {
			at, q.rows.Columns = len(q.rows.Columns), append(q.rows.Columns, wanted)
			if n := slices.IndexFunc(q.rows.Relation.Columns, func(c *catalog.Column) bool { return c.Physical == wanted.Physical }); n >= 0 {
				q.rows.Columns[at].Num = q.rows.Relation.Columns[n].Num // The test of a domain has an entry of one column.
			}
		}
		return tree.NewVar(q.rows, at, -1)
	})
}

// testRows tests the rows that a table has in the tree with a name.
func (d *Planner) testRows(table *catalog.Relation, name string, test rowTest) {
	q := d.rowsOf(table, name)
	var fails tree.Expr = &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Not, Args: []tree.Expr{q.value(test.rowValue)}}
	if !test.uniform {
		q.Where, fails = fails, tree.NewInt(1, types.BoolOID)
	}
	q.Targets = []tree.Target{{X: fails}}
	d.addScan(Scan{Kind: Test, Table: table, Query: q.Query, Violation: test.violation, Lasts: test.lasts})
}

// addScan adds one over the rows of a table. PostgreSQL computes the calls of immutable functions without columns beforehand, and so also for a table without rows.
func (d *Planner) addScan(s Scan) {
	list := []tree.Expr{tree.NewInt(0, types.BoolOID)}
	for _, t := range append([]tree.Target{{X: s.Query.Where}}, s.Query.Targets...) {
		tree.WalkCalls(t.X, func(f *tree.Call) {
			if f.Fn.Called() && f.Fn.Volatility == 'i' && !slices.ContainsFunc(f.Args, func(x tree.Expr) bool { _, ok := x.(*tree.Const); return !ok }) {
				list = append(list, f)
			}
		})
	}
	if len(list) > 1 {
		d.work.Scans = append(d.work.Scans, Scan{Kind: Test, Table: s.Table, Query: selecting(list, nil), Lasts: true, Role: s.Role})
	}
	d.work.Scans = append(d.work.Scans, s)
}
