package sqlite

import (
	"slices"
	"testing"
)

func TestTreesAreAdopted(t *testing.T) {
	from, to := openFile(t, tempPath(t)), openFile(t, tempPath(t))
	const more = "CREATE INDEX big_v ON big(v DESC, k) WHERE id % 10 = 0; CREATE INDEX big_none ON big(k) WHERE false;"
	mustExec(t, from, fillSQL+more+"BEGIN; SELECT count(*) FROM big")
	mustExec(t, to, fillSQL+more+"DELETE FROM big WHERE id > 500; BEGIN IMMEDIATE")
	trees, err := from.Trees([]string{"big"})
	must(t, err)
	var names []string
	var first []byte
	for _, tree := range trees {
		name, shape := "new_"+tree.Name, map[bool]string{false: "(r)", true: "(r PRIMARY KEY) WITHOUT ROWID"}[tree.Keyed]
		mustExec(t, to, "CREATE TABLE "+name+shape)
		names = append(names, name)
		must(t, from.ReadRecords(tree, func(bytes, _ int) bool { return bytes > 50_000 }, func(list []byte) error {
			if first == nil {
				first = slices.Clone(list)
			}
			return to.AppendRecords(name, list)
		}))
	}
	for _, list := range [][]byte{first, {200}, {5, 0xff, 0xff, 0x7f, 1}} {
		if err := to.AppendRecords("new_big", list); Classify(err) != Deterministic {
			t.Errorf("a list of %d bytes that does not fit: %v", len(list), err)
		}
	}
	if fits, err := to.AdoptTrees([]string{"big"}, trees[:3], names); fits || err != nil {
		t.Errorf("an index is missing: %v, %v", fits, err)
	}
	if fits, err := to.AdoptTrees([]string{"big"}, trees, names); !fits || err != nil {
		t.Fatalf("%v, %v", fits, err)
	}
	must(t, to.FreeUnlinked(1<<20))
	mustExec(t, to, "COMMIT")
	wantRows(t, to, "ok", "PRAGMA integrity_check")
	wantSums(t, to, from)
}
