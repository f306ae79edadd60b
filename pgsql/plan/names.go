package plan

import (
	"slices"

	"polyreme/pgsql/catalog"
)

// rely notes that the plan is for the relation at that version.
func (st *Statement) rely(relation uint32, version uint64) {
	if d := (Dependency{relation, version}); !slices.Contains(st.Depends, d) {
		st.Depends = append(st.Depends, d)
	}
}

// relyOn is rely for what others may change. An index changes with its table.
func (st *Statement) relyOn(r *catalog.Relation) {
	if r != nil && !r.System && r.Index == nil {
		st.rely(r.OID, r.Version)
	}
}

// Holds tells whether the plan is right for another catalog as well: its names mean the
// same relations, and these have not changed.
func (st *Statement) Holds(cat *catalog.Catalog) bool {
	switch st.Kind {
	case Read, Write, Copy:
	default:
		return false
	}
	for _, d := range st.Depends {
		if d.Relation == 0 {
			return d.Version == cat.Version
		}
		if cat.VersionOf(d.Relation) != d.Version {
			return false
		}
	}
	for i := range st.names {
		if !st.names[i].Holds(cat) {
			return false
		}
	}
	return cat.Overloads <= st.overloads
}
