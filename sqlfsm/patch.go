package sqlfsm

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// Row changes that go ahead of their entry (docs/decisions/0076)
//
// They come into the one tree of a build, and the entry runs them. A patch has many changes to a few rows of large tables. A node
// that has been asked to runs these beforehand, and its entry only switches to the pages that came of it (graft.go). Both ways must give
// the same rows and cannot fail apart, so neither tests CHECK constraints or foreign keys: the table writer has.
//
// A patch also takes the row changes for which an entry has no room. That entry runs ranges of it between its other operations, and checks
// foreign keys as any other does.

// Patch is a build for that, or a range of its records.
type Patch struct {
	Build  Build
	Tables []string // with those of inverted indexes
	Before []byte   // for a graft: an encoded Entry with the DDL that comes before it in its own; nil for none
	// First and Last number the records of a range, from 1 on. They are 0 for the whole build.
	First, Last int64
}

// PatchRecord is the one value of the record in which a patch keeps an OpWrite, or an OpChangeRow that runs under some settings.
func PatchRecord(format raftlog.Version, op raftlog.Operation, settings []raftlog.Setting) types.Value {
	op.Statement, op.Expect = 0, nil
	return types.BlobValue(raftlog.EncodeEntryAs(format, &raftlog.Entry{Settings: settings, Operations: []raftlog.Operation{op}}))
}

// Apply returns the operation that changes the tables. It leaves the settings of the last record in force, and drops the build
// unless the patch is a range. It has to follow Vacate if nodes may have a graft.
func (p Patch) Apply() raftlog.Operation {
	op := raftlog.Operation{Kind: raftlog.OpApplyPatch, Stage: uint64(p.Build)}
	if p.Last != 0 {
		op.Params = []types.Value{types.IntValue(p.First), types.IntValue(p.Last)}
	}
	for _, table := range p.Tables {
		op.Params = append(op.Params, types.TextValue(table))
	}
	return op
}

// patchOf is the inverse of Apply.
func patchOf(op *raftlog.Operation) Patch {
	if p := op.Params; len(p) >= 2 && p[0].Kind == types.Int {
		return Patch{Build: Build(op.Stage), First: p[0].Int64(), Last: p[1].Int64(), Tables: textsOf(p[2:])}
	}
	return Patch{Build: Build(op.Stage), Tables: textsOf(op.Params)}
}

// patch is OpFillPatch and OpApplyPatch.
func (a *applier) patch(op *raftlog.Operation) error {
	x := &a.executor
	if err := x.requireBuild(Build(op.Stage)); err != nil {
		return err
	} else if op.Kind == raftlog.OpFillPatch {
		return x.fillPatch(Build(op.Stage), op.Params)
	}
	p := patchOf(op)
	switched, err := a.switchTo(p.Build)
	if !switched && err == nil {
		used := x.used
		x.used = nil
		err = x.runPatch(p, func() error { return nil })
		x.used = used
	}
	for _, table := range p.Tables { // whoever has to know of a write learns of it in the same way on all nodes
		if err == nil {
			err = x.changedWhole(table, " WHERE 0")
		}
	}
	if err != nil || p.Last != 0 {
		return err
	}
	return x.dropTrees(p.Build)
}

var errMalformedPatch = pgerr.New(pgerr.ProtocolViolation, "a record of a patch is malformed")

// runPatch runs the row changes of a patch, and calls after when each is done.
func (x *executor) runPatch(p Patch, after func() error) (err error) {
	if err := x.conn.Exec("PRAGMA ignore_check_constraints=ON"); err != nil {
		return err
	}
	defer func() {
		if failure := x.conn.Exec("PRAGMA ignore_check_constraints=OFF"); failure != nil {
			err = errors.Join(failure, err)
		}
	}()
	records, err := x.conn.Prepare("SELECT record FROM " + p.Build.tree(0) + " WHERE rowid BETWEEN ?1 AND ?2 ORDER BY rowid")
	if err != nil {
		return err
	}
	defer records.Release()
	if err := records.BindAll([]types.Value{types.IntValue(p.First), types.IntValue(cmp.Or(p.Last, math.MaxInt64))}); err != nil {
		return err
	}
	var (
		decoder  raftlog.Decoder
		e        raftlog.Entry
		settings []raftlog.Setting
	)
	for first := true; ; first = false {
		if more, err := records.Step(); err != nil {
			return err
		} else if !more {
			return x.trees.Settle()
		}
		if decoder.Entry(records.ColumnBytes(0), &e) != nil || len(e.Operations) != 1 || !e.Operations[0].ChangesRows() {
			return errMalformedPatch
		}
		if first || !slices.Equal(settings, e.Settings) {
			settings, x.resettled = slices.Clone(e.Settings), true
			if err := x.settings(x.env, settings); err != nil {
				return err
			}
		}
		if err := x.run(0, &e.Operations[0], new(raftlog.StatementResult), false); err != nil {
			return err
		}
		if err := after(); err != nil {
			return err
		}
	}
}
