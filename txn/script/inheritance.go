package script

import (
	"polyreme/locks"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// Inheritance says that an UPDATE has run on values of its row that were not committed yet (locks.Inheritance). The step after the one
// that has it is the change of that row. All copies of a step share it.
type Inheritance struct {
	locks.Inheritance
	Row       locks.Key
	Params    []types.Value // of the UPDATE
	Ended     raftlog.Index // a state after the end of the transaction that has offered the values, or 0 while none is known
	Confirmed bool          // That state has the values.
}

// Disinherit empties the step with a number, which has an Inheritance, and the step after it. It does nothing, and returns false, where
// that one has been spilled.
func (t *Script) Disinherit(at int) bool {
	if at+1 == len(t.Steps) || t.Steps[at+1].Several || !t.Steps[at+1].Spilled.Empty() {
		return false
	}
	for i := at; i <= at+1; i++ {
		empty := *t.Steps[i]
		empty.Inherits, empty.Operations = nil, nil
		t.Steps[i] = &empty
	}
	return true
}
