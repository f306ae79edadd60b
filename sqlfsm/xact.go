package sqlfsm

import (
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/xacts"
)

// The entries about transaction ids (package xacts)

// AnyRunningXact tells whether the last committed state has a transaction id that may still commit. It is false up to format 7.
func (s *Store) AnyRunningXact() bool { return s.runningXacts.Load() }

var errNoXactNode = pgerr.New(pgerr.ProtocolViolation, "transaction ids are drawn for no node")

// beginXact is OpBeginXact.
func (a *applier) beginXact(e *raftlog.Entry) (raftlog.Result, error) {
	params := e.Operations[0].Params
	if len(params) != 1 || params[0].Kind != types.Text || !a.applied.version.Has(raftlog.XactCounter) {
		return failed(0, errNoXactNode), nil
	}
	id, err := a.xacts.Begin(string(params[0].Bytes), a.applied.clock)
	return raftlog.Result{Status: raftlog.Applied, Number: uint64(id)}, err
}

// drawXacts is OpDrawXacts.
func (a *applier) drawXacts(e *raftlog.Entry) (raftlog.Result, error) {
	params := e.Operations[0].Params
	settles := len(params) >= 3 && a.applied.version.Has(raftlog.Slots)
	switch {
	case len(params) != 1 && !settles || params[0].Kind != types.Text:
		return failed(0, errNoXactNode), nil
	case a.applied.version.Has(raftlog.XactCounter):
		return raftlog.Result{Status: raftlog.SchemaChanged}, nil
	case settles:
		if err := a.xacts.Settle(params, a.prepared.ids()); err != nil || !params[1].Bool() {
			return raftlog.Result{Status: raftlog.Applied}, err
		}
	}
	first, err := a.xacts.DrawRange(string(params[0].Bytes), a.applied.clock)
	return raftlog.Result{Status: raftlog.Applied, Number: uint64(first)}, err
}

// settleXacts is OpSettleXact.
func (a *applier) settleXacts(e *raftlog.Entry) (raftlog.Result, error) {
	ids := e.Operations[0].Params
	if len(ids) == 0 || len(ids) > 1 && !a.applied.version.Has(raftlog.XactCounter) || ids[0].Kind != types.Int {
		return failed(0, pgerr.New(pgerr.ProtocolViolation, "no transaction id to settle")), nil
	}
	for _, id := range ids {
		fate, _, err := xacts.LookUp(a.writer.conn, id.Int64())
		if err == nil && fate == xacts.Undecided && !a.prepared.has(id.Int64()) {
			err = a.recordXact(id.Int64(), false)
		}
		if err != nil {
			return raftlog.Result{}, err
		}
	}
	return raftlog.Result{Status: raftlog.Applied}, nil
}

func (a *applier) recordXact(id int64, committed bool) error {
	return a.xacts.End(id, committed, a.applied.clock)
}

// executeXact runs an entry whose transaction has an id, unless that is decided,
// and records its outcome. An entry that is only to be planned again decides
// nothing.
func (a *applier) executeXact(id int64, e *raftlog.Entry) (raftlog.Result, error) {
	fate, _, err := xacts.LookUp(a.writer.conn, id)
	if err != nil {
		return raftlog.Result{}, err
	}
	switch fate {
	case xacts.Undecided:
	case xacts.Committed:
		return raftlog.Result{Status: raftlog.ResultLost}, nil
	case xacts.Aborted:
		return refusedXact("transaction %d was given up", id), nil
	default:
		return refusedXact("transaction %d is too old to be committed", id), nil
	}
	a.writer.env.Transactions = entryXact(id)
	result, err := a.executeEntry(e)
	a.writer.env.Transactions = entryXact(0)
	if err != nil || a.prepared.has(id) {
		return result, err
	}
	switch result.Status {
	case raftlog.Applied:
		err = a.recordXact(id, true)
	case raftlog.Failed, raftlog.Conflict:
		err = a.recordXact(id, false)
	}
	return result, err
}

func refusedXact(format string, id int64) raftlog.Result {
	return raftlog.Result{Status: raftlog.Conflict, Err: pgerr.New(pgerr.SerializationFailure, format, id).
		WithHint("The transaction might succeed if retried.")}
}

// entryXact serves an applied write: its id is the entry's.
type entryXact int64

var _ builtin.Transactions = entryXact(0)

func (x entryXact) CurrentID() (int64, error) {
	if x == 0 {
		return 0, pgerr.Unsupported("pg_current_xact_id() in this place is not supported")
	}
	return int64(x), nil
}

func (x entryXact) AssignedID() (int64, error) { return x.CurrentID() }

func (x entryXact) Status(id int64) (string, error) {
	return "", pgerr.Unsupported("pg_xact_status(%s) in a statement that writes is not supported", strconv.FormatUint(uint64(id), 10))
}
