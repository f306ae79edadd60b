package catalog

import (
	"fmt"
	"slices"

	"polyreme/pgsql/types"
)

// UniqueName is the key that an object has in the unique index of names of its system catalog.
// As in PostgreSQL, a transaction that wants the same key has to wait.
type UniqueName struct{ Table, Index, Key string }

// RelationName returns that of a relation.
func RelationName(schema uint32, name string) UniqueName {
	return UniqueName{"pg_class", "pg_class_relname_nsp_index", string(appendKey(appendKey(nil, text(name)), number(schema)))}
}

// appendKey appends one value of a key.
func appendKey(key []byte, v types.Value) []byte {
	if v.Kind == types.Int {
		return fmt.Appendf(key, "%d\x00", v.Int64())
	}
	return append(append(key, v.Bytes...), 0)
}

// namedByParent are the catalogs whose names count within one relation or type, which is locked anyway.
var namedByParent = []string{"pg_attrdef", "pg_constraint", "pg_enum", "pg_policy", "pg_rewrite", "pg_trigger"}

// uniqueName returns that of a row, if the row is that of an object.
func (c *Catalog) uniqueName(r *row) (name UniqueName, named bool) {
	table := c.Relation(PgCatalogOID, r.table.name)
	if table == nil || r.table.columns[0] != "oid" || slices.Contains(namedByParent, table.Name) {
		return name, false
	}
	at := slices.IndexFunc(table.Indexes, func(i *Index) bool { return i.Unique && i.Columns[0].Name != "oid" })
	if at < 0 {
		return name, false
	}
	var key []byte
	for _, column := range table.Indexes[at].Columns {
		key = appendKey(key, r.value(column.Name))
	}
	return UniqueName{table.Name, table.Indexes[at].Name, string(key)}, true
}

// noteName takes down the name of a row, unless it had that name before. old is nil for a new row.
func (e *Edit) noteName(r, old *row) {
	name, named := e.base.uniqueName(r)
	if named && old != nil {
		was, _ := e.base.uniqueName(old)
		named = was != name
	}
	if named {
		e.names = append(e.names, name)
	}
}

// NewNames returns the names that an Edit gives. Operations must have been called.
func (e *Edit) NewNames() []UniqueName { return e.names }
