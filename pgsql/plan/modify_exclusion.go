package plan

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Exclusion is an EXCLUDE constraint or a deferrable key that new rows must meet.
type Exclusion struct {
	Constraint *catalog.Constraint
	Index      *descriptor.Index
	Key        *Formula // has the key of the new row, if the index has that row
	Arbiter    bool     // ON CONFLICT DO NOTHING skips the rows that would violate it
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
		by := ddl.NewExclusion(c.analyzer, c.Relation, i)
		x := Exclusion{
			Constraint: c.Relation.ConstraintByOID(i.Constraint), Key: c.formula("key "+i.Name, by.Key(c.newRow()), nil),
			Arbiter: slices.Contains(c.arbiters, i), path: c.names.Options.SearchPath, Index: c.describeIndex(c.Relation, i),
		}
		c.Exclusions = append(c.Exclusions, x)
	}
}

func (c *changing) newRow() *ddl.NewRow { return &ddl.NewRow{Column: c.newColumn, Hidden: c.newHidden} }

// newColumn is column number i of the new row.
func (c *changing) newColumn(i int) tree.Expr { return inSlot(c.New(i), c.Columns[i]) }

// Violation is the error for a new row that conflicts with another.
func (x *Exclusion) Violation(cat *catalog.Catalog, c *descriptor.Conflict, env *types.Env) error {
	return (&translation{cat: cat, env: env, path: x.path}).conflict(x.Index.Definition, c)
}

// Conflicting is the error for two rows that an index cannot have together. With DDL that index is a new one.
func (st *Statement) Conflicting(cat *catalog.Catalog, index *catalog.Index, c *descriptor.Conflict, env *types.Env) error {
	return st.Discreet(cat, (&translation{cat: cat, env: env, path: st.path, building: st.Kind == Schema}).conflict(index, c))
}

func (t *translation) conflict(index *catalog.Index, c *descriptor.Conflict) (e *pgerr.Error) {
	t.rel = t.cat.RelationByOID(index.Table)
	key := func(values []types.Value) string {
		t.values = values
		text, _ := t.indexKeyText(index)
		return text
	}
	switch own, other := key(c.Keys[0]), key(c.Keys[1]); {
	case index.Unique && t.building:
		e = t.base(pgerr.UniqueViolation, "could not create unique index \"%s\"", index.Name).WithDetail("Key %s is duplicated.", own)
	case index.Unique:
		e = t.base(pgerr.UniqueViolation, "duplicate key value violates unique constraint \"%s\"", index.Name).WithDetail("Key %s already exists.", own)
	case t.building:
		e = t.base(pgerr.ExclusionViolation, "could not create exclusion constraint \"%s\"", index.Name).WithDetail("Key %s conflicts with key %s.", own, other)
	default:
		e = t.base(pgerr.ExclusionViolation, "conflicting key value violates exclusion constraint \"%s\"", index.Name).
			WithDetail("Key %s conflicts with existing key %s.", own, other)
	}
	e.Constraint = index.Name
	return e
}
