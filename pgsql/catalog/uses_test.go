package catalog

import (
	"testing"
)

// TestSideBySide: two changes that began with the same schema, with OIDs of their own.
func TestSideBySide(t *testing.T) {
	db := newTestDatabase(t)
	base := Empty()
	a, b := base.Edit(), base.Edit()
	a.Take(&OIDs{Next: 20000, End: 20100})
	b.Take(&OIDs{Next: 30000, End: 30100})
	addTable(a, a.Schema("public"), "a")
	addTable(b, b.Schema("public"), "b")
	db.run(a.Operations())
	db.run(b.Operations())
	c := db.load()
	for name, version := range map[string]uint64{"a": base.Version + 1, "b": base.Version + 2} {
		if r := c.Resolve([]string{"public"}, name); r == nil || r.Version != version {
			t.Errorf("%s is %+v, want version %d", name, r, version)
		}
	}
	if c.Version != base.Version+2 {
		t.Errorf("version %d after two changes of %d", c.Version, base.Version)
	}
}

// TestReliesOn: who changes a relation, or comes to refer to one, relies on its version and
// gives it another.
func TestReliesOn(t *testing.T) {
	e := Empty().Edit()
	public := e.Schema("public")
	used := e.NewTable(public, "used", BootstrapUserOID)
	c := e.Catalog()

	e = c.Edit()
	view := e.NewView(public, "v", BootstrapUserOID, &View{Depends: []ViewDependency{{Relation: used.OID}}})
	next := e.Catalog()
	got := map[uint32]uint64{}
	e.ReliesOn(func(oid uint32, version uint64) { got[oid] = version })
	if delete(got, AuthorityRelation); len(got) != 2 || got[used.OID] != c.Version || got[PublicOID] != 0 {
		t.Errorf("a new view relies on %v, want its table at %d and its schema at 0", got, c.Version)
	}
	if v := next.RelationByOID(used.OID).Version; v != next.Version {
		t.Errorf("the table that view %d reads is at version %d of %d", view.OID, v, next.Version)
	}

	e = next.Edit()
	e.NewSchema("s", BootstrapUserOID)
	e.ReliesOn(func(oid uint32, version uint64) {
		if oid != AuthorityRelation {
			t.Errorf("a new schema relies on %d at %d", oid, version)
		}
	})
}
