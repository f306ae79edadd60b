package sqlfsm

import (
	"cmp"
	"errors"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// Many changes to a few rows of large tables (docs/decisions/0076)
//
// The row changes go ahead of their entry, into a table of a build. For the log, the entry then runs them all. But a node that has
// been asked to has done that beforehand, and only switches to the pages that came of it (graft.go). Both ways must give the same
// rows and cannot fail apart, so neither tests CHECK constraints or foreign keys: the transaction's workspace has.

// Patch is a build for that.
type Patch struct {
	Build  Build
	Tables []string // with those of inverted indexes
	Before []byte   // for a graft: an encoded Entry with the DDL that comes before it in its own; nil for none
}

// Begin returns the operations that make its tables.
func (p Patch) Begin() []raftlog.Operation {
	return []raftlog.Operation{p.Build.beginParts(), {Kind: raftlog.OpExec, SQL: "CREATE TABLE " + p.Build.tree(0) + " (record)"}}
}

// PatchRecord is how a patch keeps an OpChangeRow that runs under some settings.
func PatchRecord(op raftlog.Operation, settings []raftlog.Setting) types.Value {
	op.Statement, op.Expect = 0, nil
	return types.BlobValue(raftlog.EncodeEntryAs(raftlog.Version6, &raftlog.Entry{Settings: settings, Operations: []raftlog.Operation{op}}))
}

// Fill returns the operation that stores the next records. The beginning of the first may have come as parts.
func (p Patch) Fill(records []types.Value) raftlog.Operation {
	return raftlog.Operation{Kind: raftlog.OpFillPatch, Stage: uint64(p.Build), Params: records}
}

// Apply returns the operation that changes the tables. It follows Vacate, and leaves any settings in force.
func (p Patch) Apply() raftlog.Operation {
	op := raftlog.Operation{Kind: raftlog.OpApplyPatch, Stage: uint64(p.Build)}
	for _, table := range p.Tables {
		op.Params = append(op.Params, types.TextValue(table))
	}
	return op
}

// patch is OpFillPatch and OpApplyPatch.
func (a *applier) patch(op *raftlog.Operation) error {
	x, b := &a.executor, Build(op.Stage)
	if there, err := x.conn.HasTable(b.tree(0)); err != nil || !there {
		return cmp.Or(err, error(errBuildLost))
	}
	if op.Kind == raftlog.OpFillPatch {
		return x.fillPatch(b, op.Params)
	}
	switched, err := a.switchTo(b)
	if !switched && err == nil {
		ran := x.ran
		x.ran = nil
		err = x.runPatch(b, func() {})
		x.ran = ran
	}
	for _, table := range textsOf(op.Params) { // whoever has to know of a write learns of it in the same way on all nodes
		if err == nil {
			err = x.exec(&raftlog.Operation{Kind: raftlog.OpExec, SQL: "DELETE FROM " + quote(table) + " WHERE 0"}, new(raftlog.StatementResult), false)
		}
	}
	if err != nil {
		return err
	}
	return x.dropTrees(b)
}

// fillPatch stores records.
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

var errMalformedPatch = pgerr.New(pgerr.ProtocolViolation, "a record of a patch is malformed")

// runPatch runs the row changes that a build has, and calls after when each is done. Foreign keys are switched off.
func (x *executor) runPatch(b Build, after func()) (err error) {
	if err := x.conn.Exec("PRAGMA ignore_check_constraints=ON"); err != nil {
		return err
	}
	defer func() {
		if failure := x.conn.Exec("PRAGMA ignore_check_constraints=OFF"); failure != nil {
			err = errors.Join(failure, err)
		}
	}()
	records, err := x.conn.Prepare("SELECT record FROM " + b.tree(0) + " ORDER BY rowid")
	if err != nil {
		return err
	}
	defer records.Release()
	var (
		decoder  raftlog.Decoder
		e        raftlog.Entry
		settings []raftlog.Setting
	)
	for first := true; ; first = false {
		if more, err := records.Step(); err != nil || !more {
			return err
		}
		if decoder.Entry(records.ColumnBytes(0), &e) != nil || len(e.Operations) != 1 || e.Operations[0].Kind != raftlog.OpChangeRow {
			return errMalformedPatch
		}
		if first || !slices.Equal(settings, e.Settings) {
			settings, x.resettled = slices.Clone(e.Settings), true
			if err := x.settings(x.env, settings); err != nil {
				return err
			}
		}
		if err := x.changeRows(&e.Operations[0], new(raftlog.StatementResult)); err != nil {
			return err
		}
		after()
	}
}
