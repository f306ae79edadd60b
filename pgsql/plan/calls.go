package plan

import (
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	queryplanner "polyreme/pgsql/planner"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// Call is a call of a function that a schema declares, or a query with such calls, which runs
// before the statement. The statement has its result as a parameter, after those of the client
// and of the calls before.
type Call struct {
	Function  uint32 // 0: the result is a list of all rows of Query
	Set       bool   // the function gives rows
	Collation uint32 // of its arguments, see builtin.Function
	Defined   []byte // their columns, see builtin.Function
	Args      []Argument
	Query     *Statement      // has the arguments in its first row, where Args do not say them
	Write     *ast.SelectStmt // in the place of Query, one with writes in WITH, which the session plans
	Outs      []int           // of a procedure: which of its arguments the columns of the result are
	Columns   int             // of that list
	Role      uint32          // that it runs as, 0 for the client's
}

// Argument is a parameter of the statement, counted from 1, or a value.
type Argument struct {
	Param int
	Value types.Value
}

// call plans CALL: its last call is that of the procedure.
func (a planner) call(s *ast.CallStmt) *Statement {
	f := a.analyzer.Procedure(s.Call)
	st := &Statement{Kind: Utility, Tag: "CALL", Params: a.analyzer.ParamTypes(), ParamDomains: a.analyzer.ParamDomains()}
	c := caller{planner: a, whole: true}
	c.add(f, false)
	last := &c.calls[len(c.calls)-1]
	for i, oid := range f.Fn.AllArgs {
		if mode := f.Fn.ArgModes[i]; mode != 'o' && mode != 'b' {
			continue
		}
		name := ""
		if i < len(f.Fn.ArgNames) {
			name = f.Fn.ArgNames[i]
		}
		if name == "" {
			name = "column" + strconv.Itoa(len(last.Outs)+1)
		}
		last.Outs = append(last.Outs, i)
		st.Columns = append(st.Columns, Column{Name: name, Type: oid, Typmod: -1})
	}
	st.Calls = c.calls
	st.finishCalls()
	return st
}

// caller finds the calls of a statement that can run before it, so that no query is open while they run. They
// depend on no row. A volatile function goes first only if it is sure to be called once, and a STABLE one never does: it reads on the
// snapshot of its statement.
type caller struct {
	planner
	calls []Call
	level *tree.Level // whose rows a call may depend on
	whole bool        // sub-queries in arguments read nothing but tables
}

// callFirst takes the calls out of a query that reads no table, which would show what they have written.
func (a planner) callFirst(st *Statement, q *tree.Query) {
	if !a.names.Found.Effects.Has(effect.Calls) || len(a.names.Found.Relations) > 0 || a.names.Found.Effects.Has(effect.ReadsByCalls) {
		return
	}
	c := caller{planner: a, level: q.Level, whole: len(q.CTEs) == 0}
	c.query(q)
	c.done(st, tree.QueryContains(q, isDeclared))
}

func mustNotBeOvertaken(x tree.Expr) bool {
	return tree.IsVolatile(x) && tree.EffectsOf(x).Has(effect.Calls|effect.Draws)
}

// done completes what a statement says of its calls. left tells that some are left in it.
func (c *caller) done(st *Statement, left bool) {
	st.Calls = c.calls
	if !left {
		c.names.DoesNot(effect.Calls)
	}
}

// finishCalls gives the queries of arguments what the statement is made for.
func (st *Statement) finishCalls() {
	for i := range st.Calls {
		if q := st.Calls[i].Query; q != nil {
			q.Basis, q.Params, q.Tag, q.SystemColumns = st.Basis, st.Params, st.Tag, st.SystemColumns
		}
	}
}

func isDeclared(x tree.Expr) bool {
	if cast, ok := x.(*tree.Checked); ok {
		return slices.ContainsFunc(cast.Tests, func(t tree.Test) bool { return tree.Contains(t.Condition, isDeclared) })
	}
	f, ok := x.(*tree.Call)
	return ok && (f.Fn.Called() || f.Fn.Effects.Has(effect.Calls)) || tree.CallsUnseen(x)
}

func (c *caller) query(q *tree.Query) {
	if q.Op != 0 {
		return
	}
	gated := q.Where != nil && slices.ContainsFunc(tree.Conjuncts(q.Where), func(x tree.Expr) bool { return !tree.ContainsVar(x) })
	if !gated && q.Limit == nil && len(q.From) == 1 { // Else the query may end before it comes to a function.
		if item, ok := q.From[0].(*tree.FromEntry); ok && item.Entry.Kind == tree.FunctionEntry {
			c.function(item.Entry)
		}
	}
	once := len(q.From) == 0 && q.Where == nil && q.Sets == nil && q.Limit == nil && q.Offset == nil
	for i := range q.Targets {
		q.Targets[i].X = c.expr(q.Targets[i].X, once)
		once = once && !mustNotBeOvertaken(q.Targets[i].X)
	}
	for _, row := range q.Values {
		c.row(row)
	}
	q.Where = c.expr(q.Where, false)
}

func (c *caller) row(row []tree.Expr) {
	for i := range row {
		row[i] = c.expr(row[i], true)
	}
}

// function takes the calls of an item of FROM.
func (c *caller) function(r *tree.Entry) {
	f, ok := tree.SoleSetCall(r)
	if !ok {
		for i, x := range r.Function.Calls {
			r.Function.Calls[i] = c.expr(x, true)
		}
		return
	}
	if !f.Fn.Called() || !c.free(f) {
		return
	}
	r.Kind, r.Function, r.Param = tree.KeptEntry, nil, c.add(f, true)
	for i := range r.Columns {
		if r.Columns[i].Physical != "rowid" { // of WITH ORDINALITY
			r.Columns[i].Physical = ""
		}
	}
}

// callsOfChange plans what the client's node computes before a change of the schema.
func (a planner) callsOfChange(st *Statement, c *ddl.Change) {
	if c.Fill != nil && a.analyzer.WritesInWith > 0 {
		st.Calls = []Call{{Write: c.Fill.Source, Columns: len(c.Fill.Query.Targets)}}
		st.Fill = &Fill{a.describe(c.Fill.Table, canRefuse), c.Counts}
	} else if c.Fill != nil {
		st.Calls = []Call{{Query: a.callQuery(c.Fill.Query), Columns: len(c.Fill.Query.Targets), Role: c.Role}}
		st.Fill, st.Locks = &Fill{a.describe(c.Fill.Table, canRefuse), c.Counts}, st.Calls[0].Query.Locks
	}
	for _, s := range c.Work.Scans {
		st.Scans = append(st.Scans, a.scanQuery(s.Query))
	}
}

// scanQuery is the plan of the query of a ddl.Scan, or nil for nil. No facts could make a better one.
func (a planner) scanQuery(q *tree.Query) *Statement {
	if q == nil {
		return nil
	}
	return &Statement{Effects: a.effectsOf(q), Executable: true, Planned: queryplanner.Plan(q, a.plannerConfig(&distribution.Facts{}))}
}

// callQuery is the plan of a Call's query.
func (a planner) callQuery(q *tree.Query) *Statement {
	st := &Statement{Effects: a.effectsOf(q)}
	st.Kind = kindOfQuery(st.Effects)
	a.planQuery(st, q)
	return st
}

// kindOfQuery tells whether a query is a write, as one is that draws from sequences or notifies.
func kindOfQuery(effects effect.Set) Kind {
	return either(effects.Has(effect.Draws|effect.Notifies), Write, Read)
}

// effectsOf returns the effects of a query that is a part of the statement.
func (a planner) effectsOf(q *tree.Query) effect.Set {
	effects := a.names.Found.Effects & (effect.SequenceRows | effect.AsksSettings | effect.AsksLocks | effect.ReadsByCalls)
	tree.WalkQuery(q, func(x tree.Expr) bool {
		effects |= tree.EffectsOf(x)
		return false
	})
	return effects
}

// expr takes the calls out of an expression. once tells that it is computed once; else only
// functions without effects go first.
func (c *caller) expr(x tree.Expr, once bool) tree.Expr {
	if x == nil || !tree.Contains(x, isDeclared) {
		return x
	}
	return tree.Rewrite(x, func(y tree.Expr) tree.Expr {
		switch y := y.(type) {
		case *tree.Case, *tree.Choice: // may compute only some of what they have
			return y
		case *tree.Bool:
			if y.Kind != tree.And || once {
				return y
			}
		case *tree.Call:
			if !y.Fn.Called() || y.Fn.ReturnsSet || !once && tree.IsVolatile(y) || !c.free(y) {
				return nil
			}
			return &tree.Param{Base: y.Base, Num: c.add(y, false)}
		}
		return nil
	})
}

// free tells whether a call depends on nothing but parameters, and its arguments have no effects.
func (c *caller) free(f *tree.Call) bool {
	return !tree.Contains(f, func(x tree.Expr) bool {
		switch x := x.(type) {
		case *tree.Var:
			return !c.whole || x.Entry.Owner == c.level
		case *tree.Aggregate:
			return !c.whole || x.Owner == c.level
		case *tree.WindowCall, *tree.SubVar, *tree.CaseTest:
			return true
		case *tree.SubLink:
			return !c.whole
		case *tree.Call:
			return x.Fn.Effects.Has(effect.Draws | effect.Notifies | effect.TakesAdvisory)
		}
		return false
	})
}

// add has a function called before the statement, and returns the number of the parameter with
// its result.
func (c *caller) add(f *tree.Call, set bool) int {
	call := Call{Function: uint32(f.Fn.OID), Set: set, Defined: f.Fn.Defined, Collation: f.Fn.Collation}
	for i := range f.Args {
		f.Args[i] = c.expr(f.Args[i], true)
	}
	args := f.Args
	if strings.Contains(f.Fn.SQL, "@*") { // each comes after its type
		args = nil
		for _, x := range f.Args {
			args = append(args, tree.NewInt(int64(x.Type()), types.OidOID), x)
		}
	}
	q := &tree.Query{Level: &tree.Level{}}
	for _, x := range args {
		if x.Type() == types.BpcharOID && x.Mod() >= 0 { // the function does not know the length, so the value has to know its blanks
			x = &tree.Cast{Base: tree.Typed(types.BpcharOID, -1, -1), X: x}
		}
		a, ok := argument(x)
		if !ok {
			call.Query = &Statement{Kind: Read}
		}
		call.Args = append(call.Args, a)
		q.Targets = append(q.Targets, tree.Target{X: x})
	}
	if call.Query != nil {
		q.Level.Query = q
		call.Query = c.callQuery(q)
	}
	c.calls = append(c.calls, call)
	c.names.Common.Params++
	return c.names.Common.Params
}

// argument returns an argument that needs no query.
func argument(x tree.Expr) (a Argument, ok bool) {
	switch x := x.(type) {
	case *tree.Const:
		return Argument{Value: x.Val}, true
	case *tree.Param:
		return Argument{Param: x.Num}, true
	case *tree.Cast:
		if !x.Run && !x.Length && !tree.IsFilled(x) {
			return argument(x.X)
		}
	}
	return a, false
}

// Callee is the function as it is called.
func (c Call) Callee() builtin.Callee { return builtin.Callee{OID: c.Function, Collation: c.Collation} }
