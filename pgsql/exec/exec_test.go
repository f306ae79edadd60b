package exec

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/spill"
	"polyreme/sqlfsm/sqlite"
)

// numbers is an input of so many rows, which have their number from 1 and a key.
type numbers struct {
	count       int64
	number, key expr.Slot
	keyOf       func(number int64) types.Value
	read        int64 // how many rows all its runs have given
}

type numbersIterator struct {
	*numbers
	r  *Run
	at int64
}

func (n *numbers) open(r *Run) iterator { return &numbersIterator{numbers: n, r: r} }

func (it *numbersIterator) rewind() { it.at = 0 }

func (it *numbersIterator) next() bool {
	if it.at++; it.at > it.count {
		return false
	}
	it.read++
	it.r.Charge(rowWork)
	it.r.Slots[it.number], it.r.Slots[it.key] = types.IntValue(it.at), it.keyOf(it.at)
	return true
}

// bench makes the parts of one plan.
type bench struct {
	expr.Compiler
	t     *testing.T
	conn  *sqlite.Conn
	env   *builtin.Env
	space *spill.Space
}

const (
	ampleMemory  = 1 << 30
	scarceMemory = 4 << 10
)

func newBench(t *testing.T, memory int64) *bench {
	dir := t.TempDir()
	conn, err := sqlite.Open(sqlite.Config{Path: filepath.Join(dir, "db")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	b := &bench{t: t, conn: conn, env: builtin.NewEnv(), space: &spill.Space{Dir: dir, SortBytes: memory, HashBytes: memory, LimitBytes: -1}}
	if err := builtin.Register(conn, b.env); err != nil {
		t.Fatal(err)
	}
	conn.SpillTo(b.space)
	return b
}

// numbers returns an input whose keys are the remainders of its numbers, with NULL in the place of 0.
func (b *bench) numbers(count, modulus int64) *numbers {
	return &numbers{count: count, number: b.NewSlots(1), key: b.NewSlots(1), keyOf: func(number int64) types.Value {
		if number%modulus == 0 {
			return types.Value{}
		}
		return types.IntValue(number % modulus)
	}}
}

func column(slot expr.Slot) *expr.Expr { return expr.ColumnAt(slot, types.Int8OID) }

func (b *bench) integer(n int64) expr.Eval {
	return b.Eval(expr.Constant(types.IntValue(n), types.Int8OID))
}

func (b *bench) start(root Node, columns ...expr.Slot) *Run {
	r := (&Plan{Root: root, Columns: columns, Layout: b.Layout}).Start(nil, b.env, nil)
	b.t.Cleanup(r.Close)
	return r
}

// rows runs a plan, and returns each row as its integers with "-" for NULL.
func (b *bench) rows(root Node, columns ...expr.Slot) (rows []string) {
	b.t.Helper()
	for r := b.start(root, columns...); ; {
		if more, err := r.Next(); err != nil {
			b.t.Fatal(err)
		} else if !more {
			return rows
		}
		fields := make([]string, len(columns))
		for i := range fields {
			if fields[i] = "-"; !r.Column(i).IsNull() {
				fields[i] = fmt.Sprint(r.Column(i).Int64())
			}
		}
		rows = append(rows, strings.Join(fields, ":"))
	}
}

func (b *bench) wantSpilled(want bool) {
	b.t.Helper()
	if spilled := b.space.Made > 0; spilled != want {
		b.t.Errorf("temporary files are used: %v, want %v", spilled, want)
	}
}

// joinOf joins two inputs by their keys, and returns the numbers of the rows that the kind of join shows.
func (b *bench) joinOf(kind JoinKind, hashed bool, outer, inner *numbers) []string {
	join, columns := Join{Kind: kind, Outer: outer, Inner: inner, InnerSlots: []expr.Slot{inner.number}}, []expr.Slot{outer.number, inner.number}
	if kind >= RightSemiJoin {
		columns = columns[1:]
	} else if kind >= SemiJoin {
		columns = columns[:1]
	}
	if !hashed {
		join.On = b.Filter([]*expr.Expr{expr.Compared(column(outer.key), expr.Equal, column(inner.key), expr.Order{})})
		return b.rows(&NestedLoop{join}, columns...)
	}
	keys := []HashKey{{Outer: b.Eval(column(outer.key)), Inner: b.Eval(column(inner.key))}}
	return b.rows(&HashJoin{Join: join, Keys: keys, OuterSlots: []expr.Slot{outer.number}}, columns...)
}

func TestJoins(t *testing.T) {
	for kind, want := range map[JoinKind]string{
		InnerJoin: "1:1 1:4 2:2", LeftJoin: "1:1 1:4 2:2 3:- 4:-", RightJoin: "1:1 1:4 2:2 -:3", FullJoin: "1:1 1:4 2:2 3:- 4:- -:3", SemiJoin: "1 2", AntiJoin: "3 4",
		RightSemiJoin: "1 2 4", RightAntiJoin: "3",
	} {
		for _, hashed := range []bool{true, false} {
			if b := newBench(t, ampleMemory); hashed || !kind.MarksInner() {
				if got := strings.Join(b.joinOf(kind, hashed, b.numbers(4, 4), b.numbers(4, 3)), " "); got != want {
					t.Errorf("%v join, hashed %v: %s, want %s", kind, hashed, got, want)
				}
			}
		}
	}
}

// A merge join gives the rows of a nested loop, also where the rows with one key go through a temporary file.
func TestMergeJoins(t *testing.T) {
	// ascending has keys that each come so many times, with gaps between them and NULL at the end.
	ascending := func(b *bench, count, times, step int64) *numbers {
		in := b.numbers(count, 1)
		in.keyOf = func(number int64) types.Value {
			if number > count-3 {
				return types.Value{}
			}
			return types.IntValue(number / times * step)
		}
		return in
	}
	for _, kind := range []JoinKind{InnerJoin, LeftJoin, SemiJoin, AntiJoin} {
		b := newBench(t, scarceMemory)
		outer, inner := ascending(b, 40, 2, 2), ascending(b, 30_000, 6000, 3)
		columns := []expr.Slot{outer.number, inner.number}[:2-kind/SemiJoin]
		join := Join{Kind: kind, Outer: outer, Inner: inner, InnerSlots: []expr.Slot{inner.number, inner.key}}
		got := b.rows(&MergeJoin{Join: join, Keys: []MergeKey{{Outer: outer.key, Inner: inner.key}}}, columns...)
		if b.wantSpilled(true); inner.read != inner.count {
			t.Errorf("%v join: %d inner rows were read", kind, inner.read)
		}
		if want := b.joinOf(kind, false, outer, inner); len(got) == 0 || !slices.Equal(got, want) {
			t.Errorf("%v join: %d rows differ from the %d of a nested loop", kind, len(got), len(want))
		}
	}
}

func TestHashJoinsSpill(t *testing.T) {
	for _, kind := range []JoinKind{InnerJoin, LeftJoin, RightJoin, FullJoin, SemiJoin, AntiJoin, RightSemiJoin, RightAntiJoin} {
		var results [][]string
		for _, memory := range []int64{ampleMemory, scarceMemory} {
			b := newBench(t, memory)
			results = append(results, b.joinOf(kind, true, b.numbers(700, 600), b.numbers(2000, 500)))
			b.wantSpilled(memory == scarceMemory)
		}
		if len(results[0]) == 0 || !slices.Equal(results[0], results[1]) {
			t.Errorf("%v join: %d rows in memory differ from %d with files", kind, len(results[0]), len(results[1]))
		}
	}
}

// A group has the values of its first row, also if its rows have gone through a temporary file.
func TestHashAggregateSpills(t *testing.T) {
	const groups = 1000
	b := newBench(t, scarceMemory)
	in, count, serial := b.numbers(5*groups, groups), b.NewSlots(1), b.NewSlots(1)
	got := b.rows(&HashAggregate{
		Aggregate: Aggregate{Input: in, Keys: []GroupKey{{Slot: in.key}}, Kept: []expr.Slot{in.key, in.number}, Calls: []AggregateCall{{Slot: count}}},
		Overflow:  rowstore.NewSorting([]rowstore.Key{{Slot: in.key}, {Slot: serial}}, expr.SlotsOf(in.key, in.number)), Serial: serial,
	}, in.number, count)
	var want []string
	for first := range groups {
		want = append(want, fmt.Sprintf("%d:5", first+1))
	}
	if b.wantSpilled(true); !slices.Equal(got, want) {
		t.Errorf("%d groups: %.200v", len(got), fmt.Sprint(got))
	}
}

func TestNothingIsReadBeforeItIsWanted(t *testing.T) {
	b := newBench(t, ampleMemory)
	outer, inner := b.numbers(1000, 10), b.numbers(1000, 10)
	limit := &Limit{Input: &NestedLoop{Join{Outer: outer, Inner: inner}}, Count: b.integer(2), Offset: b.integer(1), Bound: b.NewSlots(1)}
	if b.start(limit); outer.read != 0 {
		t.Errorf("Start reads %d rows", outer.read)
	}
	if got := fmt.Sprint(b.rows(limit, outer.number, inner.number), outer.read, inner.read); got != "[1:2 1:3] 1 3" {
		t.Errorf("rows, and how many each side has read: %s", got)
	}
	if empty, unread := b.numbers(0, 1), b.numbers(9, 9); b.joinOf(InnerJoin, true, empty, unread) != nil || unread.read != 0 {
		t.Errorf("a hash join without outer rows reads %d inner ones", unread.read)
	}
}

// Materialize reads its input again only for another value of a slot that the input depends on.
func TestMaterializeFollowsItsDependence(t *testing.T) {
	for depends, want := range map[bool]int64{false: 3, true: 6} {
		b := newBench(t, ampleMemory)
		outer, inner := b.numbers(6, 1), b.numbers(3, 3)
		outer.keyOf = func(number int64) types.Value { return types.IntValue(number / 4) }
		kept := &Materialize{Input: inner, Slots: []expr.Slot{inner.number}}
		if depends {
			kept.Dependence.Slots = []expr.Slot{outer.key}
		}
		if rows := b.rows(&NestedLoop{Join{Outer: outer, Inner: kept}}, inner.number); len(rows) != 18 || inner.read != want {
			t.Errorf("depends %v: %d rows, of which %d were read", depends, len(rows), inner.read)
		}
	}
}

func TestInterruptEndsARun(t *testing.T) {
	b := newBench(t, scarceMemory)
	endless := b.numbers(1<<62, 7)
	keyOf := endless.keyOf
	endless.keyOf = func(number int64) types.Value {
		if number == 1000 {
			b.conn.Interrupt()
		}
		return keyOf(number)
	}
	r := b.start(&Sort{Input: endless, Sorting: rowstore.NewSorting([]rowstore.Key{{Slot: endless.key}}, expr.SlotsOf(endless.number))})
	if more, err := r.Next(); more || !errors.Is(err, sqlite.ErrInterrupted) || endless.read > 100_000 {
		t.Errorf("after %d rows: %v, %v", endless.read, more, err)
	}
}

func TestPanicEndsOnlyItsRun(t *testing.T) {
	b := newBench(t, ampleMemory)
	faulty := b.numbers(1, 0) // it divides by zero
	if _, err := b.start(faulty).Next(); err == nil || !strings.Contains(err.Error(), "panic in the executor") {
		t.Error(err)
	}
}
