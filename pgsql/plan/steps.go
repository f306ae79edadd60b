package plan

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/plan/tree"
)

// merge plans MERGE.
func (a planner) merge(s *ast.MergeStmt) *Statement {
	target, source := a.analyzer.Modifier().Merge(s)
	a.analyzer.ParamTypes()
	if len(tree.Leaves(source.From...)) == 1 { // a join is not the same to all clauses, each of which has its conditions
		a.adviseStep(source)
	}
	st := writeOf(target.Relation, "MERGE", nil)
	if a.analyzer.Steps.Rowwise {
		a.rowwise(st, nil).Rowwise.Merges = true
		return st
	}
	a.first(st)
	a.last(st)
	return st
}

// hasSteps tells whether the statement changes rows in its WITH clause.
func (a planner) hasSteps() bool { return len(a.analyzer.Steps.First) > 0 }

// first appends the operations that keep rows.
func (a planner) first(st *Statement) {
	a.analyzer.Steps.Written, st.InSteps = true, true
	for i := range a.analyzer.Steps.First {
		st.Ops = append(st.Ops, a.step(st, &a.analyzer.Steps.First[i]))
	}
}

// last appends the operations that change the rows that were kept.
func (a planner) last(st *Statement) {
	var changed []*catalog.Relation
	for _, s := range a.analyzer.Steps.Ordered(a.names.Catalog) {
		if s.Change != nil && st.Tag != "MERGE" {
			if slices.Contains(changed, s.Table()) { // a row that both want changes only once
				a.analyzer.Steps.DemandRows()
			}
			changed = append(changed, s.Table())
		}
		st.Ops = append(st.Ops, a.step(st, &s))
	}
}

func (a planner) step(st *Statement, s *tree.Step) emit.Op {
	if s.Insert != nil || s.Change != nil {
		a.demandRowsOf(st, s)
		rel := s.Table()
		if st.Target == 0 {
			st.Target, st.target = rel.OID, rel
		}
		if rel.OID == st.Target {
			a.keysOf(st, s)
		} else if !slices.Contains(st.OtherTargets, rel.OID) {
			st.OtherTargets = append(st.OtherTargets, rel.OID)
		}
	} else if s.Query != nil && st.Tag == "MERGE" {
		defer a.adviseShared(s.Query)()
	} else if s.Query != nil {
		a.adviseStep(s.Query)
	}
	return emit.StepOf(&a.names.Common, s)
}

// keysOf adds the keys that a step gives rows of the target.
func (a planner) keysOf(st *Statement, s *tree.Step) {
	switch {
	case s.Insert != nil:
		st.insertsAs(a.names.Catalog, s.Insert)
	case !s.Change.Deletes:
		st.updates(a.names.Catalog, s.Change.Sets)
	}
}

// selectSteps plans a query whose WITH clause changes rows.
func (a planner) selectSteps(st *Statement, q *tree.Query) *Statement {
	if a.analyzer.Steps.Rowwise {
		return a.rowwise(st, q)
	}
	st.Kind = Write
	a.first(st)
	undo := a.adviseResult(q)
	st.Ops = append(st.Ops, emit.Op{SQL: emit.Query(&a.names.Common, q), Returns: true})
	undo()
	a.last(st)
	return st
}

// insertSteps plans an INSERT whose WITH clause changes rows as well.
func (a planner) insertSteps(st *Statement, i *tree.Insert) *Statement {
	returning := i.Returning
	if asksQuery(returning) {
		a.analyzer.Steps.DemandRows()
	}
	i.Returning = nil
	next, _, _ := a.analyzer.Modifier().InsertLater(i)
	next.Returning = returning
	a.analyzer.Steps.Last = append(a.analyzer.Steps.Last, tree.Step{Insert: next, Counts: true})
	a.first(st)
	a.last(st)
	return st
}

// changeSteps plans an UPDATE or DELETE whose WITH clause changes rows as well.
func (a planner) changeSteps(st *Statement, c *tree.Change) *Statement {
	next, returning, kept := a.analyzer.Modifier().ChangeLater(c)
	a.first(st)
	if len(returning) > 0 {
		q := kept.Rows()
		q.Targets = returning
		st.Ops = append(st.Ops, emit.Op{SQL: emit.Query(&a.names.Common, q), Returns: true})
	}
	a.analyzer.Steps.Last = append(a.analyzer.Steps.Last, tree.Step{Change: next, Counts: true})
	a.last(st)
	return st
}
