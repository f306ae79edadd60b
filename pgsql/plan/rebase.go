package plan

import (
	"cmp"
	"slices"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
)

// Rebase returns a statement that has run, for the catalog that others have made since. It looks up no name and checks no privilege again.
// lately has the objects that they have changed since the last call. The error is catalog.ErrConflict if the two do not go together.
func (st *Statement) Rebase(newer *catalog.Catalog, lately catalog.Others) (_ *Statement, err error) {
	defer lookup.Recover(&err)
	// What an earlier call has added for the objects of others is under no lock, so each call begins with the statement as it ran.
	others := slices.Compact(slices.Sorted(slices.Values(slices.Concat(st.others, lately.OIDs))))
	st = cmp.Or(st.asRun, st)
	next := *st
	next.Depends, next.asRun, next.others = nil, st, others
	for _, d := range st.Depends {
		if s := newer.SchemaByOID(d.Relation); s != nil {
			next.rely(s.OID, s.Version)
		} else if version := newer.VersionOf(d.Relation); version != 0 { // What the statement has only used may be gone by now.
			next.rely(d.Relation, version)
		}
	}
	if st.edit == nil {
		return &next, nil
	}
	a := newPlanner("", lookup.Options{Catalog: newer, SearchPath: st.path}, analyze.CatalogText)
	if next.edit, next.Ops, err = a.ddl().Rebase(st.edit, st.Ops, others); err != nil {
		return nil, err
	}
	if err := next.edit.CheckBeside(lately); err != nil {
		return nil, err
	}
	next.NewCatalog, next.Changes = next.edit.Catalog().With(st.NewCatalog.Local()), next.edit.Changed()
	next.edit.ReliesOn(next.rely)
	return &next, nil
}

// AddTo adds what the statement has touched to the footprint of its transaction.
func (st *Statement) AddTo(f *catalog.Footprint) { f.Add(st.edit, st.ReadsRelations) }
