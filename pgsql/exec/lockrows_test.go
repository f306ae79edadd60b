package exec

import (
	"fmt"
	"slices"
	"testing"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// rival is a Locker for which other transactions have changed some rows.
type rival struct {
	newest   map[int64]*Version // by rowid
	requests []int              // how many candidates each has had
}

func (l *rival) Stride() int { return 0 }

func (l *rival) Lock(b *Batch) error {
	l.requests = append(l.requests, len(b.Candidates))
	for i := range b.Candidates {
		c := &b.Candidates[i]
		if v := l.newest[c.Rows[0].RowID]; v != nil {
			if err := b.Revise(c, []*Version{v}); err != nil {
				return err
			}
		}
		if c.Verdict == Pending {
			c.Verdict = Locked
		}
	}
	return nil
}

// qualifies has a row while the slots of an input have a rowid and a key.
type qualifies struct {
	of   *numbers
	r    *Run
	done bool
}

func (q *qualifies) open(r *Run) iterator { return &qualifies{of: q.of, r: r} }

func (q *qualifies) rewind() { q.done = false }

func (q *qualifies) next() bool {
	was := q.done
	q.done = true
	return !was && !q.r.Slots[q.of.number].IsNull() && !q.r.Slots[q.of.key].IsNull()
}

const someTable = 16384

// locking locks the rows of an input, whose numbers are their rowids.
func (b *bench) locking(in *numbers) *LockRows {
	mark := RowMark{
		Table: b.integer(someTable), RowID: in.number, Strength: b.integer(int64(ast.ForUpdate)), Columns: map[uint32][]expr.Slot{someTable: {in.key}},
	}
	return &LockRows{Input: in, Marks: []RowMark{mark}, Slots: []expr.Slot{in.number, in.key}, Recheck: &qualifies{of: in}, Bound: expr.Discard}
}

// take runs a plan for a host until it has so many rows, and returns two columns of them.
func (b *bench) take(root Node, host Host, wanted int, first, second expr.Slot) (rows []string) {
	r := b.start(root, first, second)
	r.Host, r.Wanted = host, int64(wanted)
	for wanted == 0 || len(rows) < wanted {
		if more, err := r.Next(); err != nil {
			b.t.Fatal(err)
		} else if !more {
			break
		}
		rows = append(rows, fmt.Sprint(r.Column(0).Int64(), ":", r.Column(1).Int64()))
	}
	return rows
}

func TestLockRowsComputesChangedRowsAgain(t *testing.T) {
	b := newBench(t, ampleMemory)
	in := b.numbers(5, 100)
	locker := &rival{newest: map[int64]*Version{
		2: {RowID: 20, Values: []types.Value{types.IntValue(7)}},
		3: {RowID: 3, Values: []types.Value{{}}}, // it no longer qualifies
		4: {},                                    // it is deleted
	}}
	if got, want := b.take(b.locking(in), Host{Locker: locker}, 0, in.number, in.key), []string{"1:1", "20:7", "5:5"}; !slices.Equal(got, want) {
		t.Errorf("the rows are %v, want %v", got, want)
	}
}

func TestLockRowsLocksWhatIsWanted(t *testing.T) {
	for _, c := range []struct {
		name     string
		adjust   func(*LockRows)
		wanted   int
		requests []int
	}{
		{"all rows", func(*LockRows) {}, 0, []int{batchRowsMax, 10}},
		{"a portal's limit", func(n *LockRows) { n.Outermost = true }, 3, []int{3}},
		{"below an operator that may stop", func(n *LockRows) { n.Sparing = true }, 3, []int{1, 1, 1}},
		{"a volatile input", func(n *LockRows) { n.Outermost, n.Volatile = true, true }, 2, []int{1, 1}},
	} {
		b, locker := newBench(t, ampleMemory), &rival{}
		in := b.numbers(batchRowsMax+10, 1<<20)
		node := b.locking(in)
		c.adjust(node)
		if rows := b.take(node, Host{Locker: locker}, c.wanted, in.number, in.key); !slices.Equal(locker.requests, c.requests) || in.read != int64(len(rows)) {
			t.Errorf("%s: %d rows were read for %d, and the requests had %v, want %v", c.name, in.read, len(rows), locker.requests, c.requests)
		}
	}
}
