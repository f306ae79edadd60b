package txn

import (
	"context"
	"slices"
	"strings"
	"time"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/script"
)

// Entries without conditions
//
// Until all members know version 6 of the log an entry cannot say that a table is unchanged. Nor can a
// prepared transaction, which has to stay valid for long. Then the log runs again all that a SERIALIZABLE
// transaction has read, and compares the digests.

// readsInLog tells whether the entry of the transaction is such a one.
func (t *Transaction) readsInLog() bool {
	return t.node.Store.Version() < raftlog.Version6 || t.script.Ending != nil
}

// withReadsInLog returns the script in which every step that has read is a statement or a check of the log.
func withReadsInLog(s *script.Script) (*script.Script, error) {
	all := *s
	all.Steps = slices.Clone(s.Steps)
	for i, was := range s.Steps {
		if len(was.Reads) == 0 {
			continue
		}
		if was.Recheck == nil || was.Form == script.Rows && !was.Numbered() {
			return nil, pgerr.Unsupported("this SERIALIZABLE transaction cannot be prepared, nor committed while the cluster is upgraded").
				WithDetail("It has a statement that cannot run twice: %s", was.Plan.Source()).WithHint("Use REPEATABLE READ for it.")
		}
		st := *was
		if st.Operations = slices.Concat(was.Recheck, was.Operations); was.Form == script.Rows {
			st.Form, st.Spilled, st.Operations, st.Notified, st.Sequences = script.Statement, script.Spilled{}, was.Recheck, nil, nil
		}
		all.Steps[i] = &st
	}
	return &all, nil
}

// awaitRowChanges waits for a cluster that has just been started from format 1 to take row changes.
func (t *Transaction) awaitRowChanges(ctx context.Context) error {
	const pause, limit = 20 * time.Millisecond, 5 * time.Second
	for waited := time.Duration(0); t.node.Store.Version() < raftlog.Version3; waited += pause {
		if waited > limit {
			return pgerr.Unsupported("this transaction is not supported while nodes of an older release are in the cluster").WithHint("Upgrade all nodes.")
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

// statusOf gives the status that a result has from version 6 on. Earlier ones say it in their errors.
func statusOf(result *raftlog.Result) raftlog.Status {
	e := result.Err
	switch {
	case result.Status == raftlog.ResultLost:
		return raftlog.Applied
	case result.Status != raftlog.Failed || e == nil:
	case e.Message == sqlfsm.TooMuchWork || e.Message == sqlfsm.TooManySteps:
		return raftlog.TooCostly
	case e.Code == pgerr.UniqueViolation && e.Schema == sqlfsm.RawSchema && strings.HasPrefix(e.Table, "pg_"):
		return raftlog.SchemaChanged // others have given the same name: planned again, the statement says so
	}
	return result.Status
}
