package script

import (
	"bytes"
	"slices"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
)

// Confirms tells whether an operation that ran again gave what the client was shown.
// The digest that it had then may be from before it covered whole rows.
func (st *Step) Confirms(op *raftlog.Operation, got *raftlog.StatementResult) bool {
	if bytes.Equal(op.Expect, got.Digest) {
		return true
	}
	if !st.Whole {
		return false
	}
	digester, columns := raftlog.NewDigester(), 0
	if op.Returns {
		columns = len(st.Plan.Result)
		rows := resultset.NewValues(got.Rows)
		for more, _ := rows.Next(); more; more, _ = rows.Next() {
			digester.Row(rows.Row()[:min(columns, len(rows.Row()))])
		}
	}
	return bytes.Equal(op.Expect, digester.Sum(nil, columns, got.Changed))
}

// WriteAnew makes the operations of a write as its plan has them. Their results must be
// those of the old operations.
func (st *Step) WriteAnew(old []raftlog.Operation) error {
	st.Operations = plans.AppendOperations(nil, st.Plan.Statement, st.Params, st.Number)
	if st.Whole {
		st.CoverRows()
	}
	shown := make([][]byte, 0, len(old))
	for i := range old {
		if old[i].Expect != nil {
			shown = append(shown, old[i].Expect)
		}
	}
	if len(shown) == 0 {
		return nil
	}
	for i := range st.Operations {
		if op := &st.Operations[i]; op.Counts || op.Returns {
			if len(shown) == 0 {
				return Conflict(st)
			}
			op.Expect, shown = shown[0], shown[1:]
		}
	}
	if len(shown) > 0 {
		return Conflict(st)
	}
	return nil
}

// Translated returns the operations of a query or of COPY in the words of its next plan; nil
// where these have none.
func (st *Step) Translated(next *plans.Plan) []raftlog.Operation {
	operations := slices.Clone(st.Operations)
	before, after := statementTexts(st.Plan), statementTexts(next)
	for i := range operations {
		at := slices.Index(before, operations[i].SQL)
		if at < 0 || at >= len(after) {
			return nil
		}
		operations[i].SQL = after[at]
	}
	return operations
}

// statementTexts are the texts that the operations of a query or COPY may have.
func statementTexts(p *plans.Plan) []string {
	texts := []string{p.Query()}
	for _, l := range p.Locks {
		texts = append(texts, l.Check)
	}
	return texts
}

// Conflict is the error of a transaction one of whose statements, if st is known, would
// have another result now than its client was shown.
func Conflict(st *Step) error {
	e := pgerr.New(pgerr.SerializationFailure, sqlfsm.ConcurrentUpdate).
		WithHint("The transaction might succeed if retried.")
	if st == nil {
		return e
	}
	if text := st.Plan.Source(); text != "" {
		return e.WithDetail("The result of a statement has changed since: %s", text)
	}
	return e
}
