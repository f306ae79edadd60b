package plan

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/level"
	queryplanner "polyreme/pgsql/planner"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/tree"
)

// planQuery has the executor run a query. The plan waits for Options.Facts, unless no facts could change it.
func (a planner) planQuery(st *Statement, q *tree.Query) {
	st.Executable, st.Locks = true, a.markLocks(q)
	a.notePrunings(q)
	st.NeedsConstants = tree.QueryContains(q, mayHaveCommonKeys) || a.names.Catalog.Level.Has(level.RangeComparisons) && tree.QueryContains(q, mayHaveConstantRange)
	facts := a.names.Options.Facts
	if facts != nil && facts.Searches {
		st.Searches = a.searches(q)
		return
	}
	config := a.plannerConfig(facts)
	config.WithFormula = a.names.Options.Variables != nil
	config.Parallel = q.Write == nil && st.Modify == nil && (st.Effects|a.names.Found.Effects)&^effect.Reads == 0
	switch always := a.hasOnePlan(st); {
	case facts == nil && !always:
		return
	case facts != nil && always: // EXPLAIN shows the plan that runs
		config.Facts = &distribution.Facts{Tables: facts.Tables, Lacks: facts.Lacks}
	}
	if a.explained != nil && facts != nil {
		config.Explain = a.explaining(facts)
	}
	st.Planned = queryplanner.Plan(q, config)
}

func (a planner) plannerConfig(facts *distribution.Facts) queryplanner.Config {
	return queryplanner.Config{
		Common: &a.names.Common, Facts: facts, Hashed: a.analyzer.InlinedHash,
		Presorts: a.names.Catalog.Level.Has(level.PresortedAggregates), ComparesBounds: a.names.Catalog.Level.Has(level.RangeComparisons),
		Calls: func(oid uint32) bool {
			return slices.ContainsFunc(a.names.Found.Functions, func(f *catalog.Function) bool { return uint32(f.OID) == oid })
		},
	}
}

// mayHaveCommonKeys tells whether x is an OR whose first arm joins two tables by an equality with a parameter in it. The planner
// takes that out of the OR if all arms have it, which it cannot tell of different parameters.
func mayHaveCommonKeys(x tree.Expr) bool {
	or, ok := x.(*tree.Bool)
	return ok && or.Kind == tree.Or && slices.ContainsFunc(tree.Conjuncts(or.Args[0]), func(y tree.Expr) bool {
		op, ok := y.(*tree.Op)
		return ok && op.Op.Name == "=" && !slices.ContainsFunc(op.Args, func(arg tree.Expr) bool { return !tree.ContainsVar(arg) }) &&
			tree.Contains(op, func(z tree.Expr) bool { _, param := z.(*tree.Param); return param })
	})
}

// mayHaveConstantRange tells whether x asks if a value is in a range that only parameters and constants make.
func mayHaveConstantRange(x tree.Expr) bool {
	_, within := queryplanner.Containment(x)
	return within != nil && !tree.ContainsVar(within)
}

// hasOnePlan tells whether no facts can make a better plan of a query: it finds one row by a key, or reads no table that is ever analyzed.
func (a planner) hasOnePlan(st *Statement) bool {
	return st.Bounded || !slices.ContainsFunc(a.names.Found.Relations, func(r *catalog.Relation) bool { return !r.System && r.Kind != catalog.KindView })
}

// operatorBytes is about the memory of an operator with its expressions.
const operatorBytes = 1 << 10

// Bytes is about the memory of the statement's texts and plans.
func (st *Statement) Bytes() int {
	bytes := 0
	for _, op := range st.Ops {
		bytes += len(op.SQL)
	}
	if st.Planned != nil {
		bytes += st.Planned.Operators * operatorBytes
	}
	for i := 0; st.Modify != nil && i < len(st.Modify.Parts); i++ {
		bytes += operatorBytes + st.Modify.Parts[i].Bytes()
	}
	return bytes
}
