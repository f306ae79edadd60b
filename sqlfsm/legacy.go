package sqlfsm

import (
	"slices"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/legacy"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/violation"
)

// The way from the executor to package legacy

// runOld is run for the kinds that have SQLite's statements.
func (x *executor) runOld(session uint64, op *raftlog.Operation, result *raftlog.StatementResult, digest bool) error {
	switch {
	case op.Kind == raftlog.OpChangeRow:
		return x.sql.ChangeRows(op, result)
	case op.Kind == raftlog.OpExec && op.Sets <= 1:
		return x.sql.Exec(op, result, digest)
	case op.Kind == raftlog.OpExec:
		return x.atomically(func() error { return x.sql.Exec(op, result, digest) })
	case op.Kind == raftlog.OpStageExec:
		return x.atomically(func() error { return x.stageOf(session, op).Exec(&x.sql, op, result) })
	}
	return x.atomically(func() error { return x.oldBuild(Build(op.Stage)).Apply(op, result) })
}

// watchStatement implements legacy.Executor.Watch.
func (x *executor) watchStatement(stmt *sqlite.Stmt, op *raftlog.Operation) (done func()) {
	before := x.conn.TotalChanges()
	if x.footprint != nil {
		x.footprint.watch(x.conn, stmt, op)
	}
	return func() {
		if x.footprint != nil {
			x.footprint.end(x.conn, stmt)
		}
		if x.used != nil {
			x.ran(stmt, x.conn.TotalChanges()-before)
		}
	}
}

// ran follows a statement that has changed so many rows. One that has no parameters and changes no row stands for a table that was emptied,
// patched or replaced.
func (x *executor) ran(stmt *sqlite.Stmt, rows int64) {
	if rows == 0 && stmt.ParameterCount() == 0 {
		rows = wholeTable
	}
	for _, a := range stmt.Accesses() {
		if a.Table != "" {
			x.used(a, rows)
		}
	}
}

func (x *executor) stageOf(session uint64, op *raftlog.Operation) legacy.Stage {
	return legacy.Stage{Conn: x.conn, Session: session, Number: op.Stage}
}

func (x *executor) oldBuild(b Build) legacy.IndexBuild {
	return legacy.IndexBuild{
		Executor: &x.sql, Name: b.name(), Keys: b.tree(0), Parts: b.parts(), Changed: b.changed(), Untracked: x.marksRowIDs, Lost: ErrBuildLost,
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
	return x.sql.Exec(&fill, new(raftlog.StatementResult), false)
}

// rehearseByHook is rehearse up to format 7.
func (t *twoPhase) rehearseByHook(e *raftlog.Entry) (result raftlog.Result, kept []types.Value, err error) {
	log := &legacy.RowLog{Digest: rowSHA.of, Room: preparedBytesMax}
	if t.format.Has(raftlog.PreparedLocks) {
		log.Refusal = ErrTooLargeToPrepare
	}
	t.executor.sql.Log = log
	result, err = t.try(e)
	if t.executor.sql.Log = nil; err != nil || result.Status != raftlog.Applied {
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

// checkDeferred checks, at the end of an entry, the foreign keys declared
// INITIALLY DEFERRED, and those that the entry had deferred itself. SQLite would do
// so at COMMIT, which here is that of a whole group.
func (a *applier) checkDeferred(e *raftlog.Entry) error {
	if !a.writer.conn.DeferredForeignKeys() {
		return nil
	}
	if e.ChangesSchema {
		violated, err := violation.Remaining(a.writer.conn)
		if err != nil || violated == nil {
			return err
		}
	}
	return violation.ErrDeferred
}

// changesRows tells whether a step of the entry travels as row changes.
func changesRows(e *raftlog.Entry) bool {
	return slices.ContainsFunc(e.Operations, func(op raftlog.Operation) bool { return op.Table != "" })
}
