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
	if !isBounded(&own, q) {
		return a.modify(st, q)
	}
	if st.Bounded = true; !a.isSimple(st, q) {
		return a.modify(st, q)
	}
	if a.callFirstWritten(st, &own); a.names.Found.Effects.Has(effect.Calls) || a.explained != nil {
		return a.modify(st, own.AsQuery(&a.names.Common))
	}
	a.callUUIDsFirst(st, &own)
	st.SelfContained, st.ByRowID = true, own.Change != nil && rowIDOf(own.Change.Target, own.Change.Where).Known()
	if c := own.Change; c != nil {
		st.Conditional = len(tree.Conjuncts(c.Where)) > tree.FixedKeyWidth(c.Target, c.Where)
	}
	switch {
	case a.names.Options.ByExecutor:
		q = own.AsQuery(&a.names.Common)
		q.Write.SetsFirst = own.Change != nil && a.names.Found.Volatile
		return a.modify(st, q)
	case own.Insert != nil:
		a.simpleInsert(st, own.Insert)
	default:
		a.simpleChange(st, own.Change)
	}
	return st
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

// isSimple tells whether SQLite can do all that follows from such a write. Its text may go straight to the log then.
func (a planner) isSimple(st *Statement, q *tree.Query) bool {
	action := q.Write.Actions[0]
	return !a.analyzer.NeedsExecutor && !tree.ShowsOwnBlanks(q) && !tree.QueryContains(q, tree.IsVirtual) && !a.needsWriter(st.target, action.Event, action.Gives) &&
		(action.Conflict == nil || !action.Conflict.Update || !hasEffects(action.Conflict) && !a.needsWriter(st.target, catalog.OnUpdate, action.Conflict.AsUpdate().Gives))
}

// hasEffects tells whether DO UPDATE calls a function that must not run before its row is locked.
func hasEffects(k *tree.Conflict) (has bool) {
	k.AsUpdate().Walk(func(x tree.Expr) bool {
		has = has || tree.IsEffect(x)
		return !has
	})
	return has
}

// needsWriter tells whether an event has consequences that only session/modify knows. sets tells the columns of an UPDATE.
func (a planner) needsWriter(rel *catalog.Relation, event catalog.TriggerType, sets func(*catalog.Column) bool) bool {
	return len(fired(rel, event, sets))+len(excluding(rel, event, sets))+len(a.referring(rel, event, sets)) > 0 || rel.Key != nil ||
		slices.ContainsFunc(a.ownKeys(rel, event, sets), a.asserted) || a.testsOnClient(rel, event, sets) || a.fillsHidden(rel, event, sets)
}

func (a planner) simpleInsert(st *Statement, i *tree.Insert) {
	st.insertsAs(a.names.Catalog, i)
	st.Ops = []emit.Op{emit.Insert(&a.names.Common, i)}
	if len(i.Rows) == 1 {
		st.insertion = keyValues(i)
	}
}

func (a planner) simpleChange(st *Statement, c *tree.Change) {
	if !c.Deletes {
		st.updates(a.names.Catalog, c.Sets)
	}
	st.Ops = emit.Change(&a.names.Common, c)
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
