package raftlog

import (
	"cmp"
	"slices"
	"strings"
)

// inFormat7 returns an operation as release 0.3 understands it.
func (o *Operation) inFormat7() *Operation {
	old := Operation{Kind: OpExec, Statement: o.Statement, Params: o.Params, Sets: o.Sets, Counts: o.Counts, Returns: o.Returns, Sequences: o.Sequences, Defers: o.Defers}
	switch o.Kind {
	case OpDraw:
		old.SQL, old.Sets = "SELECT nextval_oid(?1)", int(o.Params[1].Int64())
		old.Params = slices.Repeat(o.Params[:1], old.Sets)
	case OpSetValue:
		old.SQL = "SELECT setval3_oid(?1, ?2, ?3)"
	case OpNotify:
		old.SQL = "SELECT pg_notify(?1, ?2)"
	case OpEdit:
		if old.SQL = o.Edit.SQL(); o.Returns {
			old.SQL += " RETURNING " + o.Edit.Set[0]
		}
	case OpDefine:
		old.SQL = o.SQL
	case OpDropTrigger:
		old.SQL, old.Params = "DROP TRIGGER IF EXISTS "+string(o.Params[0].Bytes), nil
	case OpFillColumn:
		old = *o
		old.SQL = cmp.Or(o.SQL, "SELECT ?")
	default:
		return o
	}
	return &old
}

// inFormat7 returns a query that runs once for each value of the first term with several. It leaves other such terms out, and so may find more rows.
func (s *Search) inFormat7() Operation {
	op := Operation{Kind: OpExec, SQL: "SELECT " + strings.Join(append(slices.Clip(s.Fields), "1"), ", ") + " FROM " + s.Table + " WHERE 1", Sets: 1, Read: true}
	var terms []Comparison
	for _, t := range s.Terms {
		if len(t.Values) == 1 || len(t.Values) > 1 && op.Sets == 1 {
			op.SQL += " AND " + t.Field + " COLLATE " + cmp.Or(t.Collation, "BINARY") + " " + t.Operator + " ?"
			op.Sets, terms = max(op.Sets, len(t.Values)), append(terms, t)
		}
	}
	for set := range op.Sets {
		for _, t := range terms {
			op.Params = append(op.Params, t.Values[set%len(t.Values)])
		}
	}
	return op
}
