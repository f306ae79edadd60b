package plan

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
)

// writeOf begins the plan of a statement that changes rows of a table.
func writeOf(rel *catalog.Relation, tag string, returning []tree.Target) *Statement {
	st := &Statement{Kind: Write, Tag: tag, TagCount: true, Writing: Writing{Target: rel.OID, target: rel}}
	for i := range returning {
		st.Columns = append(st.Columns, resultColumn(&returning[i]))
	}
	return st
}

// write plans INSERT, UPDATE or DELETE.
func (a planner) write(s ast.Stmt, tag string) *Statement {
	own, steps, kind := a.analyzer.Rewritten(s)
	a.analyzer.ParamTypes()
	q := own.AsQuery(&a.names.Common)
	st := writeOf(own.Table(), tag, q.Targets)
	if steps != nil {
		return a.ruled(st, steps, kind)
	}
	if i := own.Insert; i != nil && len(i.Rows) == 1 && a.names.Found.Effects.Has(effect.Draws) {
		st.conversions = conversionsOf(i.Rows[0])
	}
	st.Bounded = isBounded(&own, q)
	return a.modify(st, q)
}

// isBounded tells whether the text of a write bounds its work: it has a list of rows, or names one row by a key. q is the step as a query.
func isBounded(s *tree.Step, q *tree.Query) bool {
	if len(q.CTEs) > 0 || tree.SubLinks(q) != nil {
		return false
	} else if s.Insert != nil {
		return s.Insert.Source == nil
	}
	return len(s.Change.From.From) == 0 && tree.UniqueMatch(s.Change.Target, s.Change.Where)
}

// merge plans MERGE.
func (a planner) merge(s *ast.MergeStmt) *Statement {
	q := a.analyzer.Modifier().Merge(s)
	a.analyzer.ParamTypes()
	return a.modify(writeOf(q.Write.Target.Relation, "MERGE", q.Targets), q)
}

// ruled plans the statements that rules have made of a write. kind says which rules, unless these are one change.
func (a planner) ruled(st *Statement, steps []tree.Step, kind string) *Statement {
	p := a.beginModify(st)
	st.Modify.rules = kind
	for i := range steps {
		st.Modify.Stages = append(st.Modify.Stages, p.partStage(&steps[i]))
	}
	for i := len(steps) - 1; i >= 0 && st.Columns == nil && st.Unasked == nil; i-- {
		if steps[i].Shows {
			for _, t := range steps[i].Query.Visible() {
				st.Unasked = append(st.Unasked, resultColumn(t))
			}
			st.Modify.Stages[i].Shows = st.Unasked != nil
		}
	}
	return st
}
