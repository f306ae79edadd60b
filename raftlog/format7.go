package raftlog

import "slices"

// inFormat7 returns an operation as release 0.3 understands it.
func (o *Operation) inFormat7() *Operation {
	old := Operation{Kind: OpExec, Statement: o.Statement, Params: o.Params, Sets: o.Sets, Returns: o.Returns}
	switch o.Kind {
	case OpDraw:
		old.SQL, old.Sets = "SELECT nextval_oid(?1)", int(o.Params[1].Int64())
		old.Params = slices.Repeat(o.Params[:1], old.Sets)
	case OpSetValue:
		old.SQL = "SELECT setval3_oid(?1, ?2, ?3)"
	case OpNotify:
		old.SQL = "SELECT pg_notify(?1, ?2)"
	default:
		return o
	}
	return &old
}
