package script

import (
	"testing"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
)

func TestFreeRowsKeepsWhatIsNeeded(t *testing.T) {
	const a, b = catalog.FirstUserOID, catalog.FirstUserOID + 1
	var script Script
	space := &spill.Space{Dir: t.TempDir(), LimitBytes: -1}
	for _, table := range []uint32{a, b} {
		st, row := new(Step), []types.Value{types.BlobValue(make([]byte, 100_000))}
		op := new(raftlog.RowChanges).Operation(raftlog.RowChange{Relation: table, Action: raftlog.Insert, New: []string{"c1"}})
		op.Params, op.Sets = row, 1
		if err := script.SpillRows(space, st, []raftlog.Operation{op}); err != nil {
			t.Fatal(err)
		}
		script.Push(st)
	}
	if script.FreeRows([]uint32{a}); space.Used() < 200_000 {
		t.Errorf("the rows of another table are gone: %d bytes are left", space.Used())
	}
	if script.FreeRows([]uint32{a, b}); space.Used() != 0 {
		t.Errorf("%d bytes are left", space.Used())
	}
	script.Close()
}
