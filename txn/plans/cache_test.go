package plans

import (
	"fmt"
	"strings"
	"testing"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
)

// tableAdded returns the next version of the schema, with one more table.
func tableAdded(c *catalog.Catalog) (next *catalog.Catalog, oid uint32) {
	e := c.Edit()
	r := e.NewTable(e.Schema("public"), fmt.Sprint("table_", c.Version), catalog.BootstrapUserOID)
	return e.Catalog(), r.OID
}

// TestPlansKeepFewVersions makes a plan for each of many versions of the Catalog: each
// would keep its version for as long as it is in the cache.
func TestPlansKeepFewVersions(t *testing.T) {
	cache := NewCache()
	cat := catalog.Empty()
	for i := range 1000 {
		next, oid := tableAdded(cat)
		p := &Plan{Statement: &plan.Statement{}, Circumstances: Circumstances{Version: next.Version, Catalog: next}, Touches: []uint32{oid}}
		cat = next
		cache.Put(Key{Text: fmt.Sprint(i)}, p)
	}
	versions := map[*catalog.Catalog]bool{}
	for _, p := range cache.entries {
		versions[p.Catalog] = true
	}
	if len(cache.entries) != 1000 || len(versions) > versionsMax+1 {
		t.Errorf("%d plans for %d versions, want 1000 for at most %d", len(cache.entries), len(versions), versionsMax+1)
	}
	first := cache.Get(Key{Text: "0"}, cat)
	if first == nil || first.Catalog != cat {
		t.Errorf("the first plan is %v, want one for the newest version", first)
	}
}

// TestPlansTakeBoundedMemory puts long and short texts into the cache.
func TestPlansTakeBoundedMemory(t *testing.T) {
	cache := NewCache()
	cat := catalog.Empty()
	for i := range 20000 {
		sql := fmt.Sprint(i, strings.Repeat(" ", i%2*5000))
		cache.Put(Key{Text: sql}, &Plan{Statement: &plan.Statement{}, Text: sql, Circumstances: Circumstances{Version: cat.Version, Catalog: cat}})
		if cache.bytes > bytesMax {
			t.Fatalf("%d bytes after %d plans", cache.bytes, i+1)
		}
	}
	bytes := 0
	for _, p := range cache.entries {
		bytes += p.bytes()
	}
	if bytes != cache.bytes || bytes < bytesMax/2 {
		t.Errorf("%d plans take %d bytes, counted %d", len(cache.entries), bytes, cache.bytes)
	}
}
