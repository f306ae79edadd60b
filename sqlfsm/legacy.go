package sqlfsm

import (
	"slices"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/legacy"
	"polyreme/sqlfsm/sqlite"
)

// The way from the executor to package legacy

// execOld implements legacy.Exec.
func (x *executor) execOld(op *raftlog.Operation, result *raftlog.StatementResult) error {
	if op.Kind == raftlog.OpChangeRow {
		return x.changeRows(op, result)
	}
	return x.exec(op, result, false)
}

func (x *executor) stageOf(session uint64, op *raftlog.Operation) legacy.Stage {
	return legacy.Stage{Conn: x.conn, Session: session, Number: op.Stage}
}

func (x *executor) oldBuild(b Build) legacy.IndexBuild {
	return legacy.IndexBuild{
		Conn: x.conn, Exec: x.execOld, Name: b.name(), Keys: b.tree(0), Parts: b.parts(), Changed: b.changed(), Untracked: x.marksRowIDs, Lost: ErrBuildLost,
	}
}

// trackedIn returns the builds that have triggers on some tables.
func trackedIn(conn *sqlite.Conn, tables ...string) (builds []Build, err error) {
	for _, table := range tables {
		names, err := legacy.Tracking(conn, table)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if b, ok := buildNamed(name); ok && name == b.name() {
				builds = append(builds, b)
			}
		}
	}
	return builds, nil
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

// rehearseByHook is rehearse up to format 7.
func (t *twoPhase) rehearseByHook(e *raftlog.Entry) (result raftlog.Result, kept []types.Value, err error) {
	log := &legacy.RowLog{Digest: rowSHA.of, Room: preparedBytesMax}
	if t.format.Has(raftlog.PreparedLocks) {
		log.Refusal = ErrTooLargeToPrepare
	}
	t.executor.log = log
	result, err = t.try(e)
	if t.executor.log = nil; err != nil || result.Status != raftlog.Applied {
		return result, nil, err
	}
	ok := log.IsWhole()
	rows, err := log.Operations(t.executor.conn, 0)
	changes := raftlog.Entry{Moment: e.Moment, Settings: e.Settings, Dependencies: e.Dependencies, Rehearsed: true, Operations: rows}
	format := raftlog.Version5
	if t.format.Has(raftlog.Slots) { // the change stream has to know which rows only move
		format = raftlog.Version6
	}
	kept = []types.Value{types.BlobValue(raftlog.EncodeEntryAs(format, &changes)), {}}
	var steps int64
	for i := range e.Operations {
		steps += e.Operations[i].StepsMax
	}
	if slices.ContainsFunc(e.Operations, func(op raftlog.Operation) bool { return op.Read }) {
		kept[1] = types.BlobValue(raftlog.EncodeEntryAs(raftlog.Version5, e))
		ok = ok && steps <= preparedStepsMax && len(kept[1].Bytes) <= preparedBytesMax
	}
	if !ok {
		result = failed(0, ErrTooLargeToPrepare)
	}
	return result, kept, err
}
