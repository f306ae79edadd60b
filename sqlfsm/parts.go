package sqlfsm

import (
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// A record of a Replacement or a Patch may be longer than a short entry. All but its end then goes ahead in parts, which wait in a table of the build.

func (b Build) parts() string { return b.keys() + "_parts" }

func (b Build) beginParts() raftlog.Operation {
	return raftlog.Operation{Kind: raftlog.OpExec, SQL: "CREATE TABLE " + b.parts() + " (part)"}
}

// Part returns the operation that keeps the next bytes of the first record that the next Fill stores.
func (b Build) Part(bytes []byte) raftlog.Operation {
	return raftlog.Operation{Kind: raftlog.OpKeepPart, Stage: uint64(b), Params: []types.Value{types.BlobValue(bytes)}}
}

// keepPart is OpKeepPart.
func (x *executor) keepPart(b Build, part types.Value) error {
	return runWith(x.conn, "INSERT INTO "+b.parts()+" VALUES (?1)", part)
}

// afterParts returns the parts that wait, followed by an end, and drops them.
func (x *executor) afterParts(b Build, end []byte) (whole []byte, err error) {
	parts, err := x.conn.Prepare("SELECT part FROM " + b.parts() + " ORDER BY rowid")
	if err != nil {
		return nil, err
	}
	defer parts.Release()
	for {
		switch more, err := parts.Step(); {
		case err != nil:
			return nil, err
		case more:
			whole = append(whole, parts.ColumnBytes(0)...)
		case whole == nil:
			return end, nil
		default:
			return append(whole, end...), runWith(x.conn, "DELETE FROM "+b.parts())
		}
	}
}
