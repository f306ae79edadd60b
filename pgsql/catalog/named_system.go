package catalog

import (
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
			for values := range c.systemRows(k.table) {
				o := k.readRow(values)
				s.byOID[o.OID], s.byName[objectName{k.class, o.Name}] = o, o
			}
		}
	})
	return s
}

// systemRows yields those that a database is born with in one of its catalogs.
func (c *Catalog) systemRows(t *table) func(yield func([]types.Value) bool) {
	return func(yield func([]types.Value) bool) {
		r := systemTable(t.name)
		for fields := range syscat.Select(t.name, strings.Join(t.columns, " ")) {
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
