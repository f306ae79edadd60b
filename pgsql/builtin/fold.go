package builtin

import (
	"slices"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Aggregates that schemas declare
//
// Such an aggregate is a state and functions that change it. The planner compiles the calls of these and gives them to FoldOf,
// so a function may be built in, in SQL or in PL/pgSQL, and means what it means in any statement. The arguments of fold are
//
//	flags      FoldFlags
//	step       the formula for the next state, of the state and the arguments of a row
//	inverse    the same for the state without that row, or NULL
//	same       for DISTINCT, else NULL: whether the arguments of two rows, one after the other, are equal
//	start      the first state
//	…          the arguments of the row
//
// In an entry of a released format each formula is the text of a query with parameters, which SQLite runs.
//
// Its value is the last state in a list, NULL without rows. fold_result makes the result of that.
// https://www.postgresql.org/docs/15/xaggr.html

// Fold is that aggregate. It is in no catalog.
var Fold = &Function{Name: "fold", SQL: "fold($*)", Kind: 'a', Volatility: 'i'}

// FoldResult is the template of the result, of the query for it or NULL, the value of Fold, and the first state.
const FoldResult = "fold_result($1,$2,$3)"

// FoldFlags say how the rows are taken.
type FoldFlags int64

// The flags.
const (
	FoldStrict FoldFlags = 1 << iota // rows with a NULL are left out, and the first of the others replaces a start of NULL
	FoldSlides                       // rows leave the frame of a window
)

// The places of the arguments.
const (
	foldFlags = iota
	foldStep
	foldInverse
	foldSame
	foldStart
	foldRow
)

// Formula computes a value of some arguments. The value's bytes belong to the caller.
type Formula func(e *Env, args []types.Value) (types.Value, error)

// FoldOf returns Fold with its three formulas, of which the last two may be nil. It does not look at their places among its arguments.
func FoldOf(step, inverse, same Formula) *AggregateRoutine {
	routine := *AggregateNamed(Fold.Name)
	routine.make = func() Aggregate { return &fold{step: step, inverse: inverse, same: same} }
	return &routine
}

// formulaOfText returns one that an entry has as a query, or nil for NULL.
func formulaOfText(text types.Value) Formula {
	if text.IsNull() {
		return nil
	}
	sql := string(text.Bytes)
	return func(e *Env, args []types.Value) (types.Value, error) { return e.compute(sql, args[0], args[1:]) }
}

// DeclareAggregate completes an aggregate that a schema declares. Nothing calls it: Fold takes its place.
func (f *Function) DeclareAggregate() { f.Language, f.Aggregate, f.SQL = 'i', 'n', Fold.SQL }

func registerFold(r *registry) {
	r.aggregates = append(r.aggregates, aggregateEntry{name: Fold.Name, invertible: true, make: func() Aggregate { return &fold{} }})
	r.supportVolatile("fold_result", false, func(e *Env, a []types.Value) (types.Value, error) {
		state := a[2]
		if list := types.ReadArray(a[1].Bytes); !a[1].IsNull() && list.Next() {
			state = list.Elem
		}
		if a[0].IsNull() {
			return state, nil
		}
		return e.compute(string(a[0].Bytes), state, nil)
	})
}

// compute runs a query for one value. first is its first parameter.
func (e *Env) compute(sql string, first types.Value, rest []types.Value) (types.Value, error) {
	stmt, err := e.conn.Prepare(sql)
	if err != nil {
		return types.Value{}, err
	}
	defer stmt.Release()
	if err := stmt.BindAll(append([]types.Value{first}, rest...)); err != nil {
		return types.Value{}, err
	}
	if found, err := stmt.Step(); !found {
		return types.Value{}, err
	}
	return stmt.Column(0).Clone(), nil
}

// fold is the state of Fold.
type fold struct {
	flags               FoldFlags
	step, inverse, same Formula
	begun               bool
	start               types.Value

	state types.Value
	count int           // of the rows that have made the state
	last  []types.Value // the row before, where same is set

	// Where rows leave the frame, they are taken in and out only when a result is asked for, in PostgreSQL's order.
	rows        [][]types.Value
	taken, gone int // how many of the first rows are in the state, and have left the frame
	size        int // of the rows
}

func (f *fold) Step(e *Env, a []types.Value) error {
	if f.step == nil {
		f.step, f.inverse, f.same = formulaOfText(a[foldStep]), formulaOfText(a[foldInverse]), formulaOfText(a[foldSame])
	}
	if !f.begun {
		f.flags, f.start, f.begun = FoldFlags(a[foldFlags].Int64()), a[foldStart].Clone(), true
		f.state = f.start
	}
	row := make([]types.Value, len(a)-foldRow)
	for i := range row {
		row[i] = a[foldRow+i].Clone()
	}
	if f.flags&FoldSlides != 0 {
		f.rows, f.size = append(f.rows, row), f.size+int(types.Footprint(row))
		return keptRows(f.size)
	}
	if last := f.last; f.same != nil {
		if f.last = row; last != nil {
			if same, err := f.same(e, slices.Concat(last, row)); err != nil || same.Bool() {
				return err
			}
		}
	}
	return f.advance(e, row)
}

// advance takes a row into the state. (advance_transition_function)
func (f *fold) advance(e *Env, row []types.Value) (err error) {
	strict := f.flags&FoldStrict != 0
	if strict && anyNull(row) {
		return nil
	}
	if f.count++; strict && f.count == 1 && f.start.IsNull() && len(row) > 0 {
		f.state = row[0]
		return nil
	}
	if f.state, err = f.step(e, f.withState(row)); err == nil && f.state.IsNull() && f.inverse != nil {
		return pgerr.New(pgerr.NullValueNotAllowed, "moving-aggregate transition function must not return null")
	}
	return err
}

func (f *fold) withState(row []types.Value) []types.Value {
	return append([]types.Value{f.state}, row...)
}

func (f *fold) Inverse(*Env, []types.Value) error {
	f.gone++
	return nil
}

// retreat takes the rows that have left the frame out of the state. It tells whether that could be done.
// (advance_windowaggregate_base)
func (f *fold) retreat(e *Env) (done bool, err error) {
	if f.inverse == nil || f.gone >= f.taken {
		return false, nil
	}
	for _, row := range f.rows[:f.gone] {
		if f.flags&FoldStrict != 0 && anyNull(row) {
			continue
		}
		if f.count--; f.count == 0 {
			f.state = f.start
		} else if f.state, err = f.inverse(e, f.withState(row)); err != nil || f.state.IsNull() {
			return false, err
		}
	}
	return true, nil
}

func (f *fold) Result(e *Env) (types.Value, error) {
	if !f.begun {
		return types.Value{}, nil
	}
	if f.gone > 0 {
		done, err := f.retreat(e)
		if err != nil {
			return types.Value{}, err
		}
		if f.taken -= f.gone; !done {
			f.state, f.count, f.taken = f.start, 0, 0
		}
		for _, row := range f.rows[:f.gone] {
			f.size -= int(types.Footprint(row))
		}
		f.rows, f.gone = f.rows[f.gone:], 0
	}
	for ; f.taken < len(f.rows); f.taken++ {
		if err := f.advance(e, f.rows[f.taken]); err != nil {
			return types.Value{}, err
		}
	}
	list := types.NewArray([]types.Value{f.state})
	return e.zeros(list.Value()), nil
}
