package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// Adoption is a relation of an old snapshot that is to get the definition which it has now.
type Adoption struct {
	// Was is nil where the snapshot does not have it, and it is empty then. Else no column may have changed how it is
	// stored, and the new ones must know their missing values.
	Was, Is *catalog.Relation
	Emptied bool // it loses its rows, whatever Was is
	Use     Use
}

// Use is what statements do with such a relation. Each needs more of its indexes.
type Use uint8

// The uses.
const (
	Reads Use = iota + 1
	Writes
	Alters
)

// Needs tells whether statements cannot do without an index. SQLite finds rows also without the others.
func (u Use) Needs(i *catalog.Index) bool {
	return i.Physical != "" && (i.Inverted || i.Computed || u == Writes && (i.Unique || i.Excludes != nil) || u == Alters)
}

// Adopt returns the operations for some adoptions.
func (d *Planner) Adopt(list []Adoption) []emit.Op {
	if slices.ContainsFunc(list, func(a Adoption) bool { return a.Use == Alters }) {
		d.freeNames()
	}
	for _, a := range list {
		switch {
		case a.Is == nil || !a.Is.Stored() && a.Is.Sequence == nil:
		case a.Is.Sequence != nil: // its values come through the log
			for _, op := range catalog.SequenceOperations(a.Is) {
				if a.Was == nil {
					d.add(emit.Op{SQL: op.SQL, Params: op.Params, Sets: op.Sets})
				}
			}
		case a.Was == nil || a.Emptied:
			if a.Was != nil {
				d.dropTables(a.Was.StoredTables())
			}
			d.AddSQL(d.tableSQL(a.Is, a.Is.Physical))
			d.createIndexes(a.Is)
		case a.Was.Version != a.Is.Version:
			d.redefine(a)
		}
	}
	return d.ops
}

// freeNames lets DDL use names that the system catalogs of the snapshot still have for objects which are gone.
func (d *Planner) freeNames() {
	for _, name := range [...]string{"pg_class", "pg_type", "pg_attribute", "pg_constraint", "pg_namespace", "pg_proc", "pg_trigger"} {
		for _, i := range d.names.Catalog.Relation(catalog.PgCatalogOID, name).Indexes {
			if i.Unique && !i.Primary && i.Physical != "" {
				d.AddSQL(`DROP INDEX IF EXISTS "` + i.Physical + `"`)
			}
		}
	}
}

// redefine adopts a table that keeps its rows.
func (d *Planner) redefine(a Adoption) {
	was, is := a.Was, a.Is
	has := func(r *catalog.Relation, i *catalog.Index) bool {
		return slices.ContainsFunc(r.Indexes, func(other *catalog.Index) bool { return other.Physical == i.Physical })
	}
	for _, i := range was.Indexes {
		if !has(is, i) {
			d.ops = append(d.ops, d.dropEntriesOps(i)...)
		}
	}
	var dropped []string
	for _, c := range was.LiveColumns() {
		if is.ColumnByNum(c.Num).Dropped {
			dropped = append(dropped, c.Physical)
		}
	}
	d.add(withoutColumns(d.defineOp(is, is.Physical), textValues(dropped...)))
	for _, c := range is.Columns[len(was.Columns):] {
		if c.Missing != "" && !c.Dropped {
			d.add(fillOp(is, c, "?", d.missingValue(c)))
		}
	}
	for _, i := range is.Indexes {
		if a.Use.Needs(i) && !has(was, i) {
			d.ops = append(d.ops, d.indexOps(is, i)...)
		}
	}
}

// missingText is catalog.Column.Missing for a new column that the rows get a value in.
func (d *Planner) missingText(c *catalog.Column, value tree.Expr) string {
	k, constant := value.(*tree.Const)
	if !constant || k.Val.IsNull() || types.IsDeclared(c.Type) || types.IsDeclared(types.ElemOf(c.Type)) { // their texts may change
		return catalog.MissingUnknown
	}
	env := types.DefaultEnv()
	array := types.NewArray([]types.Value{types.TextBytes(types.AppendText(nil, c.Type, c.Typmod, k.Val, env))})
	return string(array.Value().Bytes)
}

// missingValue is the inverse of missingText.
func (d *Planner) missingValue(c *catalog.Column) types.Value {
	env := types.DefaultEnv()
	texts := types.ReadArray([]byte(c.Missing))
	texts.Next()
	value, err := types.ParseText(c.Type, c.Typmod, texts.Elem.Bytes, env)
	d.names.Check(-1, err)
	return value
}
