package plan

import (
	"slices"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/emit"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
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
	i := analyze.Modifier{Analyzer: a.Analyzer}.Insert(s)
	a.ParamTypes()
	if a.hasSteps() {
		return a.insertSteps(i)
	}
	rel := i.Target.Relation
	st := writeOf(rel, "INSERT 0", i.Returning)
	a.callFirstInserted(st, i)
	st.Keys = insertedKeys(rel, i.Given)
	st.Parents = referenced(a.Catalog, rel, func(c *catalog.Column) bool { return slices.Contains(i.Given, c) })
	st.Bounded = i.Rows != nil && !slices.ContainsFunc(i.Rows, tree.HasVars) && !i.Conflict.AsksQuery()
	op := emit.Insert(&a.Common, i)
	if st.Bounded && (i.Conflict == nil || !i.Conflict.Update) && !a.Effects.Has(effect.AsksDrawn) {
		op.Whole = ""
	}
	st.Ops = append(st.Ops, op)
	if len(i.Rows) == 1 {
		st.insertion = keyValues(i)
	}
	return st
}

// update plans UPDATE.
func (a planner) update(s *ast.UpdateStmt) *Statement {
	c := analyze.Modifier{Analyzer: a.Analyzer}.Update(s)
	st := a.change(c, "UPDATE")
	if !a.hasSteps() {
		st.Keys, st.Parents = assignedKeys(c.Target.Relation, c.Sets), referenced(a.Catalog, c.Target.Relation, c.Sets)
	}
	return st
}

// delete plans DELETE.
func (a planner) delete(s *ast.DeleteStmt) *Statement {
	return a.change(analyze.Modifier{Analyzer: a.Analyzer}.Delete(s), "DELETE")
}

func (a planner) change(c *tree.Change, tag string) *Statement {
	a.ParamTypes()
	if a.hasSteps() {
		return a.changeSteps(c, tag)
	}
	a.checkReturning(c)
	st := writeOf(c.Target.Relation, tag, c.Returning)
	a.callFirstChanged(st, c)
	st.Ops = emit.Change(&a.Common, c)
	st.Searches = c.Where == nil || !emit.KeyAlone(c.Target, c.Where)
	if len(st.Ops) == 1 {
		st.Free = emit.FreeRows(&a.Common, c)
	}
	st.Bounded = len(c.From.From) == 0 && tree.UniqueMatch(c.Target, c.Where) && !c.AssignsByQuery()
	return st
}

// checkReturning refuses what RETURNING would compute at another time than the change, where
// it reads other tables.
func (a planner) checkReturning(c *tree.Change) {
	if !emit.ReturnsOthers(c) {
		return
	}
	if a.Volatile {
		a.Fail(-1, pgerr.Unsupported("RETURNING columns of other tables with volatile functions is not supported"))
	}
	for _, t := range c.Returning {
		if tree.HasQuery(t.X) {
			a.Fail(t.X.Position(), pgerr.Unsupported("RETURNING columns of other tables with a sub-query is not supported"))
		}
	}
}
