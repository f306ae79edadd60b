package catalog

import (
	"slices"

	"polyreme/pgsql/types"
)

// What format 1 has left in a database
//
// Format 1 recorded versions of relations only. Its schemas and comments have none, and neither has
// what it did to the schema public. The upgrade to format 5 left that as it was, and so it did
// with the OIDs of row types. Upgrade mends both, and until then the loader allows for them.

// allVersionedSince is the syscat.Version from which on every object of a database has a version.
const allVersionedSince = 6

const (
	// unversionedSQL finds the keys that polyreme_relation_version lacks. 2200 is the schema public.
	unversionedSQL = `SELECT oid AS relation FROM pg_namespace WHERE oid >= 16384
		UNION SELECT -objoid FROM pg_description WHERE objoid >= 16384
		UNION VALUES (2200), (-2200)
		EXCEPT SELECT relation FROM polyreme_relation_version`
	// withUnversionedSQL gives them the version 0, as the state machine does.
	withUnversionedSQL = `(SELECT relation, version FROM polyreme_relation_version UNION ALL SELECT relation, 0 FROM (` + unversionedSQL + `))`
)

// renumberRowTypes gives the row types of format 1's tables and views the OIDs by which a composite
// type is known. No value could have such a type before, so that only the catalog names it.
func (e *Edit) renumberRowTypes() {
	for oid, old := range e.base.relations.all() {
		if old.System || old.RowType == 0 || types.IsComposite(types.OID(old.RowType)) {
			continue
		}
		r := e.Relation(oid)
		r.RowType = uint32(types.CompositeOID(oid))
		r.ArrayType = r.RowType + 1
		for _, move := range [...]struct{ from, to uint32 }{{old.RowType, r.RowType}, {old.ArrayType, r.ArrayType}} {
			if comments := e.commentsOn(move.from); len(comments) > 0 {
				e.comments[move.from], e.comments[move.to] = nil, slices.Clone(comments)
			}
			if grants := e.grantsOn(move.from); len(grants) > 0 {
				e.grants[move.from], e.grants[move.to] = nil, slices.Clone(grants)
			}
		}
	}
}
