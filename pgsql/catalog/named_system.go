package catalog

import (
	"iter"
	"strings"
	"sync"

	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// systemNamed are the entities with names that every database has.
type systemNamed struct {
	once   sync.Once
	byOID  map[uint32]*Entity
	byName map[objectName]*Entity // the class is in the place of the schema
	later  map[objectName]*Entity // the same for the collations that only level 18 has
}

// systemNamed returns them. They are read when the first is asked for.
func (c *Catalog) systemNamed() *systemNamed {
	s := &loadSystem().named
	s.once.Do(func() {
		s.byOID, s.byName = map[uint32]*Entity{}, map[objectName]*Entity{}
		for _, k := range entityKinds {
			if !k.bornWith() {
				continue
			}
			for values := range systemRows(k.table, syscat.Select) {
				o := k.readRow(values)
				s.byOID[o.OID], s.byName[objectName{k.class, o.Name}] = o, o
			}
		}
		s.later = map[objectName]*Entity{}
		for values := range systemRows(pgCollation, syscat.Select18) {
			o := kindOf(PgCollationOID).readRow(values)
			s.byOID[o.OID], s.later[objectName{o.Class, o.Name}] = o, o
		}
	})
	return s
}

// systemRows yields those that a database is born with in one of its catalogs.
func systemRows(t *table, from func(catalog, columns string) iter.Seq[[]string]) func(yield func([]types.Value) bool) {
	return func(yield func([]types.Value) bool) {
		r := systemTable(t.name)
		for fields := range from(t.name, strings.Join(t.columns, " ")) {
			values := make([]types.Value, len(fields))
			for i := range values {
				values[i] = fieldValue(r.Column(t.columns[i]), fields[i])
			}
			if !yield(values) {
				return
			}
		}
	}
}
