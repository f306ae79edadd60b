package plan

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/plan/tree"
)

// writeOf begins the plan of a statement that changes rows of a table.
func writeOf(rel *catalog.Relation, tag string, returning []tree.Target) *Statement {
	st := &Statement{Kind: Write, Tag: tag, TagCount: true, Writing: Writing{Target: rel.OID, target: rel}}
	for i := range returning {
		st.Columns = append(st.Columns, resultColumn(&returning[i]))
	}
	return st
}

// insert plans INSERT.
func (a planner) insert(s *ast.InsertStmt) *Statement {
	if a.analyzer.MayHaveRules(s.Rel) {
		return a.rewritten(s, "INSERT 0")
	}
	i := a.analyzer.Modifier().Insert(s)
	a.analyzer.ParamTypes()
	rel := i.Target.Relation
	st, step := writeOf(rel, "INSERT 0", i.Returning), tree.Step{Insert: i, Counts: true}
	if len(i.Rows) == 1 && a.names.Found.Effects.Has(effect.Draws) {
		st.conversions = conversionsOf(i.Rows[0])
	}
	switch {
	case a.analyzer.Steps.Rowwise:
		return a.rowwise(st, nil, step)
	case a.hasSteps():
		return a.insertSteps(st, i)
	}
	a.demandRowsOf(st, &step)
	a.callFirstInserted(st, i)
	st.insertsAs(a.names.Catalog, i)
	st.Bounded = i.Rows != nil && !slices.ContainsFunc(i.Rows, tree.HasVars) && !i.Conflict.AsksQuery() && !asksQuery(i.Returning)
	if a.adviseInsert(i); i.Source != nil {
		a.names.Common.Top = i.Source.Query
	}
	st.Ops = append(st.Ops, emit.Insert(&a.names.Common, i))
	st.NotingRivals, st.LocksRivals = emit.NotingRivals(&a.names.Common, i), i.Conflict != nil && i.Conflict.Update
	if len(i.Rows) == 1 {
		st.insertion = keyValues(i)
	}
	return st
}

// update plans UPDATE.
func (a planner) update(s *ast.UpdateStmt) *Statement {
	if a.analyzer.MayHaveRules(s.Rel) {
		return a.rewritten(s, "UPDATE")
	}
	c := a.analyzer.Modifier().Update(s)
	st := a.change(c, "UPDATE")
	if !a.hasSteps() {
		st.updates(a.names.Catalog, c.Sets)
	}
	return st
}

// delete plans DELETE.
func (a planner) delete(s *ast.DeleteStmt) *Statement {
	if a.analyzer.MayHaveRules(s.Rel) {
		return a.rewritten(s, "DELETE")
	}
	return a.change(a.analyzer.Modifier().Delete(s), "DELETE")
}

func (a planner) change(c *tree.Change, tag string) *Statement {
	a.analyzer.ParamTypes()
	st, step := writeOf(c.Target.Relation, tag, c.Returning), tree.Step{Change: c, Counts: true}
	a.names.Common.Top = c.Rows()
	if !a.hasSteps() {
		a.callFirstChanged(st, c)
	}
	switch {
	case a.analyzer.Steps.Rowwise:
		return a.rowwise(st, nil, step)
	case a.hasSteps():
		return a.changeSteps(st, c)
	case emit.ReturnsOthers(c) && (a.names.Found.Volatile || asksQuery(c.Returning)): // it would be computed before the change
		a.analyzer.Steps.DemandRows()
	}
	a.demandRowsOf(st, &step)
	st.Bounded = len(c.From.From) == 0 && tree.UniqueMatch(c.Target, c.Where) && !c.AssignsByQuery() && !asksQuery(c.Returning)
	a.names.Common.Top = a.adviseChange(c)
	st.Ops, st.ByRowID = emit.Change(&a.names.Common, c), st.Bounded && rowIDOf(c.Target, c.Where).Known()
	if !st.ByRowID {
		st.Among = emit.Among(&a.names.Common, c)
	}
	if !st.Bounded {
		st.LooksAround = len(c.From.From) > 0 || tree.HasQuery(c.Where) || c.AssignsByQuery() || asksQuery(c.Returning) || byPlace(c.Where, c.Target)
	}
	return st
}

// asksQuery tells whether RETURNING has a sub-query.
func asksQuery(returning []tree.Target) bool {
	return slices.ContainsFunc(returning, func(t tree.Target) bool { return tree.HasQuery(t.X) })
}

// rewritten plans a statement that goes row by row, with what its rules make of it.
func (a planner) rewritten(s ast.Stmt, tag string) *Statement {
	own, steps, kind := a.analyzer.Rewritten(s)
	a.analyzer.ParamTypes()
	var returning []tree.Target
	if own.Insert != nil {
		returning = own.Insert.Returning
	} else {
		returning = own.Change.Returning
	}
	st := writeOf(own.Table(), tag, returning)
	if steps == nil {
		if own.Change != nil {
			a.names.Common.Top = own.Change.Rows()
		}
		return a.rowwise(st, nil, own)
	}
	a.rowwise(st, nil, steps...)
	st.Rowwise.Apart, st.Rowwise.rules = !a.hasSteps(), kind
	for i := len(steps) - 1; i >= 0 && st.Columns == nil && st.Unasked == nil; i-- {
		if steps[i].Shows {
			for _, t := range steps[i].Query.Visible() {
				st.Unasked = append(st.Unasked, resultColumn(t))
			}
			st.Rowwise.Stages[len(a.analyzer.Steps.First)+i].Shows = st.Unasked != nil
		}
	}
	return st
}
