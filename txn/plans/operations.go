package plans

import (
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// steps are the log's kinds of a plan's steps.
var steps = [...]raftlog.OpKind{
	emit.RunSQL: raftlog.OpExec, emit.CheckNoKeys: raftlog.OpUncheck, emit.CheckKeys: raftlog.OpCheck,
	emit.DefineTable: raftlog.OpDefineTable, emit.DropTables: raftlog.OpDropTables, emit.MakeUniqueIndex: raftlog.OpUniqueIndex,
	emit.StoreRows: raftlog.OpChangeRow, emit.DropColumns: raftlog.OpDropColumns, emit.FillColumn: raftlog.OpFillColumn,
	emit.ClearTables: raftlog.OpClearTables, emit.DropIndex: raftlog.OpDropIndex, emit.AddIndex: raftlog.OpAddIndex,
}

// AppendOperations appends the operations of DDL or TRUNCATE, as the log has them. given are the
// parameters of its client, number is the statement's in the entry.
func AppendOperations(dst []raftlog.Operation, st *plan.Statement, given []types.Value, number int) []raftlog.Operation {
	sequences, defers := st.Kind == plan.Schema || st.Effects.Has(effect.SequenceRows), st.Effects.Has(effect.Defers)
	for i := range st.Ops {
		op := &st.Ops[i]
		params := op.Params
		switch {
		case params != nil || op.Step != emit.RunSQL:
		case st.Fill != nil: // the results of calls are not for the log
			params = given[:len(st.Params)]
		default:
			params = given
		}
		dst = append(dst, raftlog.Operation{
			Kind: steps[op.Step], Statement: number, SQL: op.SQL, Verb: op.Verb, Params: params, Sets: op.Sets, Table: op.Table,
			Sequences: sequences, Defers: defers, Builds: op.Builds,
		})
		if op.Bare {
			dst[len(dst)-1].Needs = raftlog.TreeWrites
		}
		if st.Kind == plan.Write {
			dst[len(dst)-1].StepsMax = stepsFor(op.SQL)
		}
	}
	return dst
}

// Validated is a query of the statement that the log makes again: what it gives must be what
// the client was shown.
func (p *Plan) Validated(sql string, params []types.Value) raftlog.Operation {
	return raftlog.Operation{
		Kind: raftlog.OpExec, SQL: sql, Params: params, Read: true,
		Sequences: p.Effects.Has(effect.SequenceRows), StepsMax: stepsFor(sql),
	}
}

// stepsFor is how many steps of SQLite's machine a text may take by its length alone.
func stepsFor(sql string) int64 { return 2000 + 8*int64(len(sql)) }
