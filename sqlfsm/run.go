package sqlfsm

import (
	"bytes"
	"errors"
	"slices"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/legacy"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/treewriter"
	"polyreme/sqlfsm/violation"
)

// entrySavepoint is the savepoint around the operations of an entry.
const entrySavepoint = "entry"

// run executes the operations of an entry: all of them or none.
func (a *applier) run(e *raftlog.Entry) (raftlog.Result, error) {
	conn := a.writer.conn
	if err := a.use(e.Settings); err != nil {
		if sqlite.Classify(err) != sqlite.Deterministic {
			return raftlog.Result{}, err
		}
		return failed(0, pgerr.From(err)), nil
	}
	a.executor.begin(e.Moment)
	a.sequences.begin()
	a.notifications.begin()
	a.capture.Begin(e)
	a.remember(e)
	conn.LimitWork(share(e, a.format))
	defer conn.LimitWork(0)
	writesSequences := a.writesSequences(e)
	if writesSequences {
		if err := a.sequences.flush(); err != nil {
			return raftlog.Result{}, err
		}
	}
	guarded := a.needsSavepoint(e)
	if guarded {
		if err := conn.Savepoint(entrySavepoint); err != nil {
			return raftlog.Result{}, err
		}
	}
	moves := len(a.executor.footprint.moves)
	result, err := a.operations(e, writesSequences)
	if err != nil {
		return result, err
	}
	a.executor.footprint.settle(moves, a.movesAt(e, result))
	if result.Status != raftlog.Applied {
		a.notifications.drop()
	} else if a.owner != "" {
		a.released = append(a.released, Released{Owner: a.owner, Index: a.where.index})
	}
	if err := errors.Join(a.capture.End(result.Status == raftlog.Applied), a.executor.checkAgain()); err != nil {
		return result, err
	}
	if guarded {
		if err := a.endSavepoint(result.Status == raftlog.Applied); err != nil {
			return result, err
		}
	}
	// An entry that mends old orphans leaves a negative count of violations. SQLite would refuse the COMMIT of the
	// group for it, and the next entry of the group could violate a key unnoticed.
	conn.ForgiveForeignKeys()
	if writesSequences {
		a.sequences.forget()
		a.sequences.moves++
	}
	if e.ChangesSchema {
		a.deferred = a.deferred || slices.ContainsFunc(e.Operations, func(op raftlog.Operation) bool { return op.Defers })
		return result, a.schemaChanged(result.Status == raftlog.Applied)
	}
	return result, nil
}

// use makes the functions see an entry's settings. Entries mostly come with the
// same ones as the entry before.
func (a *applier) use(settings []raftlog.Setting) error {
	if a.settled && !a.executor.resettled && slices.Equal(a.settings, settings) {
		return nil
	}
	a.settled, a.executor.resettled = false, false
	if err := a.store.config.Settings(a.writer.env, settings); err != nil {
		return err
	}
	a.settings, a.settled = append(a.settings[:0], settings...), true
	return nil
}

// writesSequences tells whether operations may write the tables of sequences by
// themselves, so that what is in memory has to be written before and read after
// each of them.
func (a *applier) writesSequences(e *raftlog.Entry) bool {
	if e.ChangesSchema {
		return true
	}
	for i := range e.Operations {
		if e.Operations[i].Sequences {
			return true
		}
	}
	return false
}

// needsSavepoint tells whether more could have to be undone than the one
// statement that SQLite undoes by itself when it fails.
func (a *applier) needsSavepoint(e *raftlog.Entry) bool {
	if len(e.Operations) != 1 || e.ChangesSchema || a.deferred {
		return true
	}
	op := &e.Operations[0]
	return op.Kind != raftlog.OpExec && op.Kind != raftlog.OpDraw || op.Sets > 1 || op.Expect != nil
}

func (a *applier) endSavepoint(keep bool) error {
	conn := a.writer.conn
	if !keep {
		if err := conn.RollbackTo(entrySavepoint); err != nil {
			return err
		}
	}
	return conn.Release(entrySavepoint)
}

// operations runs the operations in order until one fails or differs.
func (a *applier) operations(e *raftlog.Entry, writesSequences bool) (raftlog.Result, error) {
	x := &a.executor
	n := statementCount(e)
	if n > statementsMax {
		return failed(0, pgerr.New(pgerr.ProgramLimitExceeded, "transaction has more than %d statements", statementsMax)), nil
	}
	x.statements = make([]raftlog.StatementResult, n)
	for i := range e.Operations {
		op := &e.Operations[i]
		if e.ChangesSchema && a.applied.version.Has(raftlog.SchemaWithinEntry) {
			// The operations before this one may have made a type that its functions ask for.
			if err := a.store.config.LoadSchema(a.writer.conn, a.writer.env, true); err != nil {
				return raftlog.Result{}, err
			}
			a.capture.ForgetTables()
		}
		a.sequences.mark()
		x.next(op)
		matches, err := a.operation(e, op)
		if err == nil && matches && i == len(e.Operations)-1 {
			err = x.trees.End()
		}
		if err != nil || !matches {
			return a.refusal(e, op, err)
		}
		if writesSequences {
			if err := a.sequences.flush(); err != nil {
				return raftlog.Result{}, err
			}
			a.sequences.forget()
		}
	}
	if err := a.checkDeferred(e); err != nil {
		last := &e.Operations[len(e.Operations)-1]
		if sqlite.Classify(err) == sqlite.Deterministic && changesRows(e) {
			return conflict(last), nil // a parent has gone, or others have given it children
		}
		return a.failure(e, last, err)
	}
	result := raftlog.Result{Status: raftlog.Applied, Statements: x.statements}
	if len(a.sequences.given) > 0 {
		result.Draws, result.LastDrawn = a.sequences.draws()
	}
	return result, nil
}

// refusal is the result of an entry that has ended at an operation: with an error, or without one for another result than the expected.
func (a *applier) refusal(e *raftlog.Entry, op *raftlog.Operation, cause error) (result raftlog.Result, err error) {
	draws, last := a.sequences.draws()
	switch {
	case cause == nil:
		return conflict(op), nil
	case errors.Is(cause, errOutdated): // The number is that of no condition.
		return raftlog.Result{Status: raftlog.Outdated, Statement: len(e.Unchanged) + 1}, nil
	case errors.Is(cause, treewriter.ErrTaken):
		return raftlog.Result{Status: raftlog.SchemaChanged}, nil
	case errors.Is(cause, treewriter.ErrUnknownCollation):
		return result, notUnderstood(cause)
	case errors.Is(cause, treewriter.ErrRefused):
		result = conflict(op)
	default:
		result, err = a.failure(e, op, cause)
	}
	if a.format.Has(raftlog.DrawsOfFailures) { // currval knows what a statement drew that failed
		result.Draws, result.LastDrawn = draws, last
	}
	return result, err
}

// operation runs one operation and tells whether its result is the expected.
func (a *applier) operation(e *raftlog.Entry, op *raftlog.Operation) (bool, error) {
	x := &a.executor
	if most := a.store.config.stepsMax; op.StepsMax > 0 {
		a.writer.conn.SetVMStepLimit(min(op.StepsMax, most))
		defer a.writer.conn.SetVMStepLimit(most)
	}
	if err := x.settleFor(op); err != nil {
		return false, err
	}
	if op.Table != "" && op.Kind != raftlog.OpWrite {
		err := x.run(e.Request.Session, op, &x.statements[op.Statement], false)
		if legacy.IsConflict(err) {
			return false, nil
		}
		return true, err
	}
	switch op.Kind {
	case raftlog.OpStageAppend:
		return true, x.stageOf(e.Request.Session, op).Append(op, a.applied.clock)
	case raftlog.OpStagePart:
		return true, x.stageOf(e.Request.Session, op).Part(op, a.applied.clock)
	case raftlog.OpFillPatch, raftlog.OpApplyPatch:
		err := a.patch(op)
		if legacy.IsConflict(err) {
			return false, nil
		}
		return true, err
	case raftlog.OpAnnex:
		return true, a.annex(op)
	case raftlog.OpOrigin:
		return true, a.origin(op)
	case raftlog.OpDraw:
		return true, a.draw(op)
	case raftlog.OpSetValue:
		return true, a.setValue(op)
	case raftlog.OpNotify:
		return true, a.notifications.send(op.Params)
	case raftlog.OpCatchUpIndex, raftlog.OpCatchUpKeys:
		a.store.reclaimer.graft.Load().noteBuild(Build(op.Stage))
	case raftlog.OpDropBuild:
		a.store.reclaimer.takeGraft(Build(op.Stage))
	case raftlog.OpReturnValues:
		return true, a.sequences.giveBack(op.Params)
	case raftlog.OpStageDiscard:
		return true, x.stageOf(e.Request.Session, op).Discard()
	case raftlog.OpExec:
		err := x.run(e.Request.Session, op, &x.statements[op.Statement], op.Expect != nil)
		if err != nil || op.Expect == nil {
			return err == nil, err
		}
		return bytes.Equal(op.Expect, x.sql.Digest), nil
	}
	return true, x.run(e.Request.Session, op, &x.statements[op.Statement], false)
}

// statementCount is the number of client statements of an entry.
func statementCount(e *raftlog.Entry) int {
	n := 0
	for i := range e.Operations {
		n = max(n, e.Operations[i].Statement+1)
	}
	return n
}

// statementsMax bounds the client statements of an entry.
const statementsMax = 1 << 16

// failure turns the error of an operation into the entry's result, or into a
// local fault.
func (a *applier) failure(e *raftlog.Entry, op *raftlog.Operation, err error) (raftlog.Result, error) {
	switch sqlite.Classify(err) {
	case sqlite.Deterministic, sqlite.Schema:
	default:
		return raftlog.Result{}, err
	}
	if err := a.understandSchema(err); err != nil {
		return raftlog.Result{}, err
	}
	conn := a.writer.conn
	client := violation.ClientError(err)
	if errors.Is(err, sqlite.ErrStaleKey) { // the entry may have no savepoint, and SQLite has not undone its statement
		if err := conn.Rollback(); err != nil {
			return raftlog.Result{}, err
		}
	}
	if conn.InTransaction() {
		var fault error
		if client, fault = a.explain(e, op, err); fault != nil {
			return raftlog.Result{}, fault
		}
	}
	result := failed(op.Statement, client)
	if a.format.Has(raftlog.TooCostlyStatus) && (errors.Is(err, sqlite.ErrStepLimit) || errors.Is(err, sqlite.ErrWorkLimit)) {
		result.Status = raftlog.TooCostly
	}
	if !conn.InTransaction() {
		a.broken[a.where] = result
		a.undone = true
		return raftlog.Result{}, errors.Join(errUndone, err)
	}
	return result, nil
}

// explain completes the error of an operation by running it again, with the
// same values of sequences. A deferred constraint fails because of the entry as
// a whole, which is undone first and then run again.
func (a *applier) explain(e *raftlog.Entry, op *raftlog.Operation, err error) (*pgerr.Error, error) {
	defer a.capture.Suspend()()
	operations := []raftlog.Operation{*op}
	whole := errors.Is(err, violation.ErrDeferred)
	if whole {
		if err := a.writer.conn.RollbackTo(entrySavepoint); err != nil {
			return violation.ErrDeferred, err
		}
		operations = e.Operations
		a.executor.restart()
		if err := a.use(a.settings); err != nil {
			return violation.ErrDeferred, err
		}
	}
	return violation.Explain(a.writer.conn, a.format, err, op, func(how violation.Manner, enough func() bool) error {
		restore := a.sequences.rewind()
		a.executor.sql.Rerun(how, enough)
		defer func() {
			a.executor.sql.Rerun(violation.AsItIs, nil)
			restore()
		}()
		for i := range operations {
			if whole {
				a.executor.next(&operations[i])
			} else {
				a.executor.again()
			}
			if _, err := a.operation(e, &operations[i]); err != nil {
				return err
			}
		}
		return nil
	})
}

func failed(statement int, err *pgerr.Error) raftlog.Result {
	return raftlog.Result{Status: raftlog.Failed, Statement: statement, Err: err}
}

// ConcurrentUpdate is the message of a validation that failed.
const ConcurrentUpdate = "could not serialize access due to concurrent update"

// ConcurrentDelete is PostgreSQL's message for a row that others have deleted since the snapshot.
const ConcurrentDelete = "could not serialize access due to concurrent delete"

// conflict is the result of an entry whose transaction would not see what its
// client was shown.
func conflict(op *raftlog.Operation) raftlog.Result {
	err := pgerr.New(pgerr.SerializationFailure, ConcurrentUpdate).
		WithHint("The transaction might succeed if retried.")
	return raftlog.Result{Status: raftlog.Conflict, Statement: op.Statement, Err: err}
}
