package planner

import (
	"slices"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// JSON_TABLE runs as a sub-query over a function. This file has EXPLAIN show it as it was written.

// noteJSONTable has the columns of the sub-query printed as those of the entry.
func (p *planner) noteJSONTable(r *tree.Entry, f *functions, columns []*expr.Expr) {
	f.jsonTable, f.label.entry.Alias = r.JSONTable, r.Alias
	p.showing.entries-- // the sub-query and its function count as one
	shown, first := f.label.entry, len(f.label.entry.Columns)
	shown.Columns = append(shown.Columns, r.Columns...)
	for i, x := range columns[:min(len(columns), len(r.Columns))] {
		column := &tree.Var{Base: tree.Typed(r.Columns[i].OID, r.Columns[i].Typmod, -1), Entry: shown, Col: first + i}
		if columns[i] = p.withSource(x, column); x.Kind == expr.Column {
			p.showing.columns[x.Slot] = column
		}
	}
}

// showJSONTable makes the step a Table Function Scan.
func (s *step) showJSONTable(t tree.JSONTable) {
	if s.shown.Type = "Table Function Scan"; !s.p.Explain.Verbose {
		return
	}
	planned := func(x tree.Expr) tree.Expr {
		if bound := s.p.showing.bound[x]; bound != nil && !isLiteral(x) {
			x = s.p.printable(bound, expr.Slots{})
		}
		if c, is := x.(*tree.Const); is && c.OID == types.JSONOID && !c.Val.IsNull() { // a path reads it as jsonb
			if v, err := types.ParseText(types.JSONBOID, -1, c.Val.Bytes, s.p.Facts.Env); err == nil {
				return &tree.Const{Base: tree.Typed(types.JSONBOID, -1, -1), Val: v}
			}
		}
		return x
	}
	t.Document, t.Passing = planned(t.Document), slices.Clone(t.Passing)
	for i := range t.Passing {
		t.Passing[i].X = planned(t.Passing[i].X)
	}
	s.notes().keys["Table Function Call"] = []shownKey{{x: &tree.JSONTableCall{Table: t}}}
}
