package plans

import (
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/raftlog"
)

// steps are the log's kinds of a plan's steps.
var steps = [...]raftlog.OpKind{
	ddl.Define: raftlog.OpDefine, ddl.EditRows: raftlog.OpEdit, ddl.DropTrigger: raftlog.OpDropTrigger, ddl.CopyRows: raftlog.OpExec,
	ddl.DefineTable: raftlog.OpDefineTable, ddl.DropTables: raftlog.OpDropTables, ddl.MakeUniqueIndex: raftlog.OpUniqueIndex,
	ddl.StoreRows: raftlog.OpChangeRow, ddl.DropColumns: raftlog.OpDropColumns, ddl.FillColumn: raftlog.OpFillColumn,
	ddl.ClearTables: raftlog.OpClearTables, ddl.DropIndex: raftlog.OpDropIndex, ddl.AddIndex: raftlog.OpAddIndex,
}

// AppendOperations appends the operations of DDL or TRUNCATE, as the log has them. number is the statement's in the entry.
func AppendOperations(dst []raftlog.Operation, st *plan.Statement, number int) []raftlog.Operation {
	sequences, defers := st.Kind == plan.Schema || st.Effects.Has(effect.SequenceRows), st.Effects.Has(effect.Defers)
	for i := range st.Ops {
		op := &st.Ops[i]
		dst = append(dst, raftlog.Operation{
			Kind: steps[op.Step], Statement: number, SQL: op.SQL, Verb: op.Verb, Params: op.Params, Edit: op.Rows, Table: op.Table,
			Sequences: sequences, Defers: defers, Builds: op.Builds,
		})
		if op.Rows != nil {
			dst[len(dst)-1].Sets = len(op.Params) / op.Rows.Width()
		}
		if op.Bare {
			dst[len(dst)-1].Needs = raftlog.TreeWrites
		}
	}
	return dst
}
