package sqlfsm

import "polyreme/raftlog"

// The share of work that the functions of an entry have, in units of about a nanosecond
// (sqlite.Conn.LimitWork). Nobody can cancel what is applied, and all wait for it. So an
// entry that has not run before, as releases up to 0.3 send it, may do what simple writes do;
// what costs more
// is refused, runs on its client's node, where it can be canceled, and comes again as the rows that it
// changed. Only checks and keys of indexes are computed for these, and from version 6 on without a
// bound. The shares are the same on every node: they are part of the log's meaning.
const (
	directWork    = 1 << 24
	rehearsedWork = 1 << 28
)

// share returns the work that the functions of an entry may do, 0 for any.
func share(e *raftlog.Entry, format raftlog.Version) int64 {
	if e.Rehearsed && format.Has(raftlog.UnboundedRehearsals) {
		return 0
	}
	if e.ChangesSchema || e.Rehearsed {
		return rehearsedWork
	}
	for i := range e.Operations {
		if e.Operations[i].Stage != 0 { // a COPY, which has many rows
			return rehearsedWork
		}
	}
	return directWork
}
