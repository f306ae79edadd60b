package script

import (
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// What a transaction may cost in the log
//
// Nobody can cancel what is applied, and all writes wait for it. So an operation that runs a client's
// query may take about as many steps of SQLite's machine there as it took in a workspace, and few
// where it has run in none. What took much for the rows that it changed does not run there at all.
// docs/decisions/0040 has the reasons.

const (
	// The steps that the operations of an entry have between them, beyond those that they took.
	directSteps    = 1 << 21
	rehearsedSteps = 1 << 24

	// Work is in units of about a nanosecond.
	workPerRow = 16_000  // what is in proportion for a row that changes
	LightWork  = 1 << 28 // beyond that: more, and the rows are to travel
	workMax    = 1 << 31 // beyond that, of a transaction whose rows cannot
)

// Surplus is the work that operations took beyond what is in proportion to the rows that they changed.
func Surplus(operations []raftlog.Operation) (work int64) {
	for i := range operations {
		if op := &operations[i]; op.StepsMax > 0 {
			work += op.Took.Work - workPerRow*op.Took.Rows
		}
	}
	return max(work, 0)
}

// CheckWork refuses a transaction that would hold up all others for what it reads or computes. A write
// by key does neither, however long its foreign keys search.
func (t *Script) CheckWork() error {
	var work int64
	for _, st := range t.Steps {
		if p := st.Plan; !p.Bounded || p.Searches || p.Target == 0 {
			if work += Surplus(st.Operations); work > workMax {
				return pgerr.New(pgerr.ProgramLimitExceeded, "transaction does more work than every node may repeat").
					WithDetail("The limit is reached by: %s", p.Source()).
					WithHint("Give the statement an index, or compute its result in a transaction of its own. The queries of a SERIALIZABLE block that writes count, too.")
			}
		}
	}
	return nil
}

// AllowSteps raises the limits of the operations of an entry, which so far are for their texts.
func AllowSteps(e *raftlog.Entry) {
	share := int64(directSteps)
	if e.Rehearsed {
		share = rehearsedSteps
	}
	for i := range e.Operations {
		if op := &e.Operations[i]; op.StepsMax > 0 {
			op.StepsMax += 2*op.Took.Steps + share/int64(len(e.Operations))
		}
	}
}

// Fill has the rows that a change of the schema has put into a table take the place of its last
// operation, which was the query.
func (st *Step) Fill(rows *[]raftlog.Operation) {
	if st.Filling = rows; rows != nil {
		st.Operations = append(st.Operations[:len(st.Operations)-1], *rows...)
	}
}
