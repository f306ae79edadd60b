package catalog

import (
	"fmt"
	"strings"
	"sync"

	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// systemNamed are the objects of the classes of Entry that every database has.
type systemNamed struct {
	once   sync.Once
	byOID  map[uint32]*Entry
	byName map[objectName]*Entry // the class is in the place of the schema
}

// systemNamed returns them. They are read when the first is asked for.
func (c *Catalog) systemNamed() *systemNamed {
	s := &loadSystem().named
	s.once.Do(func() {
		s.byOID, s.byName = map[uint32]*Entry{}, map[objectName]*Entry{}
		for i := range namedClasses {
			k := &namedClasses[i]
			for values := range c.systemRows(k.table) {
				o, err := k.readRow(nil, values)
				if err != nil {
					panic(fmt.Sprintf("catalog: %s %s: %v", k.word, o.Name, err))
				}
				s.byOID[o.OID], s.byName[objectName{k.oid, o.Name}] = o, o
			}
		}
	})
	return s
}

// systemRows yields those that a database is born with in one of its catalogs.
func (c *Catalog) systemRows(t *table) func(yield func([]types.Value) bool) {
	return func(yield func([]types.Value) bool) {
		r := c.Relation(PgCatalogOID, t.name)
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
