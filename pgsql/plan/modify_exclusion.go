package plan

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/ddl"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Exclusion is an EXCLUDE constraint or a deferrable key that new rows must meet.
type Exclusion struct {
	Constraint *catalog.Constraint
	Pair       *Formula // has a row, of both keys, where one with the key of the new row conflicts with another
	Key        *Formula // has the key of the new row, if the index has that row
	// Conflicts has a row where two keys conflict that are equal in the columns with =. Its frame is these keys, one
	// after the other. It is nil where all columns have =.
	Conflicts *Formula
	Arbiter   bool     // ON CONFLICT DO NOTHING skips the rows that would violate it
	path      []string // by which its error names functions
}

// excluding returns the indexes of such constraints that an event may violate.
func excluding(rel *catalog.Relation, event catalog.TriggerType, sets func(*catalog.Column) bool) (list []*catalog.Index) {
	changes := func(key catalog.IndexColumn) bool {
		return key.Num == 0 || sets(rel.ColumnByNum(key.Num)) || rel.ColumnByNum(key.Num).Generated != 0
	}
	for _, i := range rel.Indexes {
		if i.Asserted() && (event == catalog.OnInsert || event == catalog.OnUpdate && (i.Where != "" || slices.ContainsFunc(i.Columns, changes))) {
			list = append(list, i)
		}
	}
	return list
}

// exclusions plans them.
func (c *changing) exclusions(changes func(*catalog.Column) bool) {
	for _, i := range excluding(c.Relation, c.Event, changes) {
		by := ddl.NewExclusion(c.analyzer, c.Relation, i)
		x := Exclusion{
			Constraint: c.Relation.ConstraintByOID(i.Constraint), Pair: c.constraintQuery(by.Pair(c.newRow())), Key: c.formula("key "+i.Name, by.Key(c.newRow()), nil),
			Arbiter: slices.Contains(c.arbiters, i), path: c.names.Options.SearchPath,
		}
		if q := by.Conflicts(func(n int, of types.OID) tree.Expr { return inSlot(n, &catalog.Column{Type: of, Typmod: -1}) }); q != nil {
			x.Conflicts = c.constraintQuery(q)
		}
		c.Exclusions = append(c.Exclusions, x)
	}
}

func (c *changing) newRow() *ddl.NewRow { return &ddl.NewRow{Column: c.newColumn, Hidden: c.newHidden} }

// newColumn is column number i of the new row.
func (c *changing) newColumn(i int) tree.Expr { return inSlot(c.New(i), c.Columns[i]) }

// Rows returns the rowids in a row of Pair.
func (x *Exclusion) Rows(pair []types.Value) [2]int64 {
	return [2]int64{pair[len(pair)-2].Int64(), pair[len(pair)-1].Int64()}
}

// Violation is the error for a row of Pair.
func (x *Exclusion) Violation(cat *catalog.Catalog, pair []types.Value, env *types.Env) error {
	index, name := cat.Index(x.Constraint.Index), x.Constraint.Name
	t := &translation{cat: cat, env: env, path: x.path, rel: cat.RelationByOID(index.Table)}
	key := func(values []types.Value) string {
		t.values = values
		text, _ := t.indexKeyText(index)
		return text
	}
	n := len(index.Columns)
	own, other := key(pair[:n]), key(pair[n:2*n])
	e := t.base(pgerr.ExclusionViolation, "conflicting key value violates exclusion constraint \"%s\"", name).
		WithDetail("Key %s conflicts with existing key %s.", own, other)
	if index.Unique {
		e = t.base(pgerr.UniqueViolation, "duplicate key value violates unique constraint \"%s\"", name).WithDetail("Key %s already exists.", own)
	}
	e.Constraint = name
	return e
}
