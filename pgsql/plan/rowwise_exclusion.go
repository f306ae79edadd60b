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
	path       []string // by which its error names functions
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
		pair := ddl.NewExclusion(c.analyzer, c.Relation, i).Pair(c.newRow())
		c.Exclusions = append(c.Exclusions, Exclusion{c.Relation.ConstraintByOID(i.Constraint), c.formula(pair, nil), c.names.Options.SearchPath})
	}
}

func (c *changing) newRow() *ddl.NewRow { return &ddl.NewRow{Column: c.newColumn, Hidden: c.newHidden} }

// newColumn is column number i of the new row.
func (c *changing) newColumn(i int) tree.Expr { return inSlot(c.New(i), c.Columns[i]) }

// Violation is the error for a row of Pair.
func (x *Exclusion) Violation(cat *catalog.Catalog, pair []types.Value, env *types.Env) error {
	index, name := cat.Index(x.Constraint.Index), x.Constraint.Name
	t := &translation{cat: cat, env: env, path: x.path, rel: cat.RelationByOID(index.Table)}
	key := func(values []types.Value) string {
		t.values = values
		text, _ := t.indexKeyText(index)
		return text
	}
	own, other := key(pair[:len(pair)/2]), key(pair[len(pair)/2:])
	e := t.base(pgerr.ExclusionViolation, "conflicting key value violates exclusion constraint \"%s\"", name).
		WithDetail("Key %s conflicts with existing key %s.", own, other)
	if index.Unique {
		e = t.base(pgerr.UniqueViolation, "duplicate key value violates unique constraint \"%s\"", name).WithDetail("Key %s already exists.", own)
	}
	e.Constraint = name
	return e
}
