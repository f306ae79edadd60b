package planner

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/planner/explain"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// Config is what a query is planned with.
type Config struct {
	Common *tree.Common
	// Facts is nil for a query whose plan does not depend on them.
	Facts *distribution.Facts
	// Calls tells whether the statement calls a function of the schema. An index over another cannot serve it.
	Calls func(function uint32) bool
	// Hashed returns the call by which a user-defined operator class hashes a value of a column of a partition key. It returns nil
	// unless the body of the function can stand in the place of the call.
	Hashed func(key *catalog.PartitionKey, column int, value tree.Expr) tree.Expr
	// Binding, unless it is nil, makes parameters of the columns that the query has from outside.
	Binding tree.Binding
	// Parallel tells that the statement does nothing but read, so that workers may run parts of it.
	Parallel bool
	// Presorts and ComparesBounds allow what level.PresortedAggregates and level.RangeComparisons describe.
	Presorts, ComparesBounds bool
	// WithFormula asks for Query.Formula, and WithFunction for Query.Function.
	WithFormula, WithFunction bool
	// Explain is nil unless the plan is made to be shown.
	Explain *Explaining
}

// Explaining is what EXPLAIN wants of a plan.
type Explaining struct {
	// Analyze has the operators count their rows, and Timing their time, too.
	Analyze, Timing bool
	// Verbose asks for the lists of outputs, and for the schemas of tables.
	Verbose bool
	// Detailed asks for the text of PostgreSQL 18: see level.ExplainDetails.
	Detailed bool
	// Facts has the parameters and the settings of the statement, also if the plan does not depend on them.
	Facts *distribution.Facts
	// Show prints an expression. qualifier returns what the columns of an entry are qualified with, or "".
	Show func(x tree.Expr, qualifier func(*tree.Entry) string) string
}

// Query is a planned query. It is immutable, unless it was planned for EXPLAIN ANALYZE.
type Query struct {
	*exec.Plan
	// Stored tells that it reads the database, and Indexes are those that it searches there.
	Stored  bool
	Indexes []*storage.Tree
	// ReadsCatalogs tells that it reads a system catalog which DDL changes.
	ReadsCatalogs bool
	// Parallel tells that it has a Gather.
	Parallel bool
	// Formula, unless it is nil, computes the only value of a query that reads nothing and calls no volatile function.
	Formula *expr.Formula
	// Function computes the first value of a query that has one row and reads no table. Its arguments are the parameters.
	Function builtin.Formula
	// Cost is what the planner expects a run to cost, in the units of EXPLAIN.
	Cost float64
	// Operators counts them, as a measure of its size.
	Operators int
	// Shown is the plan for EXPLAIN, or nil.
	Shown *explain.Node

	assumptions []func(*distribution.Facts) bool
}

// firstValue is Function by a run of the executor.
func (q *Query) firstValue(env *builtin.Env, args []types.Value) (types.Value, error) {
	run := q.Start(nil, env, args)
	defer run.Close()
	if more, err := run.Next(); !more {
		return types.Value{}, err
	}
	return run.Column(0).Clone(), nil
}

// Fits tells whether the plan is right, and about the best, for some facts.
func (q *Query) Fits(facts *distribution.Facts) bool {
	return !slices.ContainsFunc(q.assumptions, func(holds func(*distribution.Facts) bool) bool { return !holds(facts) })
}

// planner has the state of all three passes.
type planner struct {
	Config
	binder
	compiler expr.Compiler
	query    *Query

	// ofFormula gives the parameters of the tree.Formula that is being bound. It is nil at other times.
	ofFormula func(number int, oid types.OID) *expr.Expr

	tables  []*tableEntry // in the order of their slots
	scanned *scan         // whose paths are being made, or nil
	known   map[uint32]*distribution.Table
	shares  map[shareKey]float64
	simpler map[*expr.Expr][]*expr.Expr // what simplified has made of a condition
	effort  int                         // how many paths have been asked for

	computed map[expr.Slot]*expr.Expr // what projections put into their slots
	extends  bool                     // one of the known tables has extended statistics
	objects  map[sampledTable][]*extended
	combined []combinedEstimate
	plain    bool // an estimate is being made without common combinations

	// While the plan is built: nested tells that a sub-query is, and seldom that the expressions are computed for a row or two.
	nested, seldom bool
	scans          []uint32 // the tables that have been built so far, but for those of exec.Plan.First

	showing  *showing        // nil unless the plan is explained
	subPlans []*explain.Node // that no operator shows yet
}

// cursorRows is how many rows of a cursor are taken to be fetched.
const cursorRows = 100

// Plan plans a query. Like the analysis it raises errors by panics.
func Plan(q *tree.Query, config Config) *Query {
	p := &planner{Config: config, query: &Query{Plan: &exec.Plan{}}}
	p.compiler.Interrupt = config.Common.Check
	if p.assumeSettings(); config.Explain != nil {
		p.showing = newShowing(config.Explain)
	}
	rows, columns := p.bindQuery(q)
	plain := isOneRow(rows) && len(columns) == 1 && columns[0].Invariant() && !columns[0].Costly()
	switch {
	case p.WithFormula && plain:
		p.query.Formula = p.compiler.Formula(columns[0])
	case p.WithFunction && plain:
		p.query.Function = p.compiler.Function(columns[0])
	case p.WithFunction:
		p.query.Function = p.query.firstValue
	}
	rows, columns = p.inSlots(rows, columns[:len(q.Visible())])
	for _, c := range columns {
		p.query.Columns = append(p.query.Columns, c.Slot)
	}
	var req request
	if p.Facts.Cursor {
		req.rows = cursorRows
	}
	best := p.gathered(p.best(rows, req), req)
	p.query.Cost = best.total
	top := best.build(expr.SlotsOf(p.query.Columns...))
	p.query.Root, p.query.Shown, p.query.Layout = top.finish(), top.shown, p.compiler.Layout
	p.query.Tables = slices.Compact(slices.Sorted(slices.Values(p.scans)))
	if p.showing != nil {
		p.showing.complete(top.shown, p.query.Columns)
	}
	return p.query
}

// assume notes something that has to be true of the facts for which the plan is used again.
func (p *planner) assume(holds func(*distribution.Facts) bool) {
	p.query.assumptions = append(p.query.assumptions, holds)
}

func (p *planner) assumeSettings() {
	if p.Facts == nil {
		p.Facts = &distribution.Facts{}
	}
	off, cursor, generic, lacks, parallel := p.Facts.Off, p.Facts.Cursor, len(p.Facts.Params) == 0, p.Facts.Lacks, p.Facts.Parallel
	p.assume(func(f *distribution.Facts) bool {
		return f.Off == off && f.Cursor == cursor && (len(f.Params) == 0) == generic && f.Lacks.Equal(lacks) && f.Parallel == parallel
	})
}

func (p *planner) newSlot() expr.Slot { return p.compiler.NewSlots(1) }
