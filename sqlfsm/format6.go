package sqlfsm

import (
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// The builds of format 6
//
// That format has a kind of operation of its own for the records of a patch, and one for the keys of an index. These keys are values, and
// their table has the bare name of its build.

// fillValuesMax is how many values one statement of fillIndex stores.
const fillValuesMax = 200

// fillIndex stores keys that are in order, of so many values each. A statement takes several: within it SQLite stays at the end of the tree,
// and does not search that for each.
func (x *executor) fillIndex(table string, keys []types.Value, width int, result *raftlog.StatementResult) error {
	for _, rows := range []int{max(1, fillValuesMax/width), 1} {
		sets := len(keys) / (rows * width)
		if sets == 0 {
			continue
		}
		sql := "INSERT INTO " + table + " VALUES " + repeated("("+repeated("?", width, ", ")+")", rows, ", ")
		if err := x.exec(&raftlog.Operation{Kind: raftlog.OpExec, SQL: sql, Params: keys[:sets*rows*width], Sets: sets}, result, false); err != nil {
			return err
		}
		keys = keys[sets*rows*width:]
	}
	if len(keys) > 0 {
		return pgerr.New(pgerr.ProtocolViolation, "an operation of an index build is malformed")
	}
	return nil
}

// fillPatch is OpFillPatch. The beginning of the first record may have come as parts.
func (x *executor) fillPatch(b Build, records []types.Value) error {
	if len(records) == 0 {
		return errMalformedPatch
	}
	first, err := x.afterParts(b, records[0].Bytes)
	if err != nil {
		return err
	}
	records = append([]types.Value{types.BlobValue(first)}, records[1:]...)
	fill := raftlog.Operation{Kind: raftlog.OpExec, SQL: "INSERT INTO " + b.tree(0) + " VALUES (?1)", Params: records, Sets: len(records)}
	return x.exec(&fill, new(raftlog.StatementResult), false)
}
