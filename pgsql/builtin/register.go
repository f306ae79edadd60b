package builtin

import (
	"fmt"
	"slices"
	"sync"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm/sqlite"
)

// Register makes every function, aggregate, table-valued function and collation
// of the table known to conn. They read env, which belongs to the connection
// from now on.
func Register(conn *sqlite.Conn, env *Env) error {
	t := Builtins()
	env.conn, env.meter = conn, conn.Meter()
	env.Types.Meter = env.meter
	conn.ExpectFunctions(len(t.scalars) + len(t.aggregates))
	if err := registerCollations(conn); err != nil {
		return err
	}
	if err := conn.CreateFunctions(scalarDeclarations(), func(i int) sqlite.Function { return t.scalars[i].function(env) }); err != nil {
		return err
	}
	for i := range t.aggregates {
		if err := registerAggregate(conn, env, &t.aggregates[i]); err != nil {
			return fmt.Errorf("register aggregate %s: %w", t.aggregates[i].name, err)
		}
	}
	if err := registerSets(conn, env, t.sets); err != nil {
		return err
	}
	return registerOverrides(conn, env)
}

type typeCollation struct {
	name    string
	compare func(a, b []byte) int
}

// typeCollations are the collations that types have of their own. Extensions add theirs while the program is initialized.
var typeCollations = []typeCollation{
	{types.NumericCollation, types.CompareNumericText},
	{types.IntervalCollation, types.CompareIntervalText},
	{types.JSONBCollation, types.CompareJSONB},
	{types.RecordCollation, types.CompareRecords},
	{types.RangeCollation, types.CompareRanges},
	{types.TSQueryCollation, types.CompareTSQueries},
}

func registerCollations(conn *sqlite.Conn) error {
	for _, c := range typeCollations {
		if err := conn.CreateCollation(c.name, c.compare); err != nil {
			return fmt.Errorf("register collation %s: %w", c.name, err)
		}
	}
	return conn.FindCollations(types.CollationNamed)
}

// caller is one registered scalar function: the place for its arguments and the
// conversion of its result.
type caller struct {
	env     *Env
	run     Scalar
	strict  bool
	numeric bool
	args    []types.Value // of its last call
}

// argsKeptMax is the most arguments whose place a caller keeps for its next call.
const argsKeptMax = 4

// scalarDeclarations are those of the table's scalar functions, in their order.
var scalarDeclarations = sync.OnceValue(func() (list []sqlite.Declaration) {
	for _, s := range Builtins().scalars {
		d := sqlite.Declaration{Name: s.name, Args: -1, Flags: sqlite.Innocuous}
		if !s.volatile {
			d.Flags |= sqlite.DeterministicFunction
		}
		if s.ofTwoIntegers() {
			d.Args = 2
		}
		list = append(list, d)
	}
	return list
})

func (s *scalarEntry) ofTwoIntegers() bool { return s.integer2 != nil && s.strict }

// function returns what SQLite calls on the connection of env.
func (s *scalarEntry) function(env *Env) sqlite.Function {
	if op := s.integer2; s.ofTwoIntegers() {
		return func(ctx *sqlite.Context, args *sqlite.Args) { callInteger2(ctx, args, op) }
	}
	return (&caller{env: env, run: s.run, strict: s.strict, numeric: s.numeric}).call
}

// callInteger2 is the call of a function of two integers.
func callInteger2(ctx *sqlite.Context, args *sqlite.Args, op func(x, y int64) (int64, error)) {
	if args.IsNull(0) || args.IsNull(1) {
		return
	}
	n, err := op(args.Int64(0), args.Int64(1))
	if err != nil {
		ctx.ResultError(err)
		return
	}
	ctx.ResultInt64(n)
}

func (c *caller) call(ctx *sqlite.Context, args *sqlite.Args) {
	n := args.Len()
	values := c.args
	if n > len(values) {
		if values = make([]types.Value, n); n <= argsKeptMax {
			c.args = values
		}
	}
	values = values[:n]
	size, null := args.Values(values)
	if null && c.strict {
		return
	}
	if c.numeric {
		size += digitsWork(values)
	}
	// That it reads its arguments and makes its result is charged here; a function charges only what it does beyond.
	if err := c.env.meter.Charge(size); err != nil {
		ctx.ResultError(err)
		return
	}
	v, err := c.run(c.env, values)
	if err == nil {
		err = c.env.made(&v)
	}
	if err != nil {
		ctx.ResultError(err)
		return
	}
	switch v.Kind {
	case types.Int:
		ctx.ResultInt64(v.Int64())
	case types.Text:
		ctx.ResultText(v.Bytes)
	case types.Null:
	default:
		ctx.ResultValue(v)
	}
}

// made checks and charges a result.
func (e *Env) made(v *types.Value) error {
	if cap(e.scratch) > scratchKept {
		e.scratch = nil // v has it, if it is needed
	}
	return e.meter.Room(len(v.Bytes))
}

// group adapts an Aggregate to SQLite.
type group struct {
	entry *aggregateEntry
	env   *Env
	state Aggregate
	err   error
	args  []types.Value
}

// windowGroup is a group that can also slide.
type windowGroup struct{ group }

func registerAggregate(conn *sqlite.Conn, env *Env, a *aggregateEntry) error {
	start := func() sqlite.Aggregate { return &group{entry: a, env: env, state: a.make()} }
	if a.over {
		start = func() sqlite.Aggregate {
			return &windowGroup{group{entry: a, env: env, state: &replayed{start: a.make, state: a.make()}}}
		}
	} else if a.invertible {
		start = func() sqlite.Aggregate {
			return &windowGroup{group{entry: a, env: env, state: a.make()}}
		}
	}
	return conn.CreateAggregate(a.name, -1, sqlite.DeterministicFunction|sqlite.Innocuous, start)
}

// load reads the arguments; it answers false for a row to be left out.
func (g *group) load(args *sqlite.Args) bool {
	g.args = slices.Grow(g.args[:0], args.Len())[:args.Len()]
	size, null := args.Values(g.args)
	if null && g.entry.skipNulls {
		return false
	}
	if g.entry.numeric {
		size += digitsWork(g.args)
	}
	g.err = g.env.meter.Charge(size)
	return true
}

// Step implements sqlite.Aggregate.
func (g *group) Step(ctx *sqlite.Context, args *sqlite.Args) {
	if g.err == nil && g.load(args) {
		if g.err == nil {
			g.err = g.state.Step(g.env, g.args)
		}
		if g.err != nil {
			ctx.ResultError(g.err)
		}
	}
}

// Final implements sqlite.Aggregate.
func (g *group) Final(ctx *sqlite.Context) {
	v, err := types.Value{}, g.err
	if err == nil {
		v, err = g.state.Result(g.env)
	}
	if err == nil {
		err = g.env.made(&v)
	}
	if err != nil {
		ctx.ResultError(err)
		return
	}
	ctx.ResultValue(v)
}

// Inverse implements sqlite.WindowAggregate.
func (g *windowGroup) Inverse(ctx *sqlite.Context, args *sqlite.Args) {
	if g.err == nil && g.load(args) {
		if g.err == nil {
			g.err = g.state.(Inverter).Inverse(g.env, g.args)
		}
		if g.err != nil {
			ctx.ResultError(g.err)
		}
	}
}

// Value implements sqlite.WindowAggregate.
func (g *windowGroup) Value(ctx *sqlite.Context) { g.Final(ctx) }

func unsupportedFunction(name string) error {
	return pgerr.Unsupported("function %s is not supported here", name)
}
