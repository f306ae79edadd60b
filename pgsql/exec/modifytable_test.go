package exec

import (
	"fmt"
	"slices"
	"testing"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/types"
)

// scribe is a Writer that notes its calls. It returns each row at once, or with holds all of them at the end.
type scribe struct {
	calls []string
	holds bool
	held  []func()
}

func (w *scribe) Begin([]Action) error {
	w.calls = append(w.calls, "begin")
	return nil
}

func (w *scribe) Write(t Turn, old Row, new []types.Value) error {
	w.calls = append(w.calls, fmt.Sprintf("change %d of row %d to %d", t.Change, old.RowID, new[0].Int64()))
	row := Row{Values: slices.Clone(new), RowID: old.RowID}
	if w.holds {
		w.held = append(w.held, func() { t.Return(row, old) })
	} else {
		t.Return(row, old)
	}
	return nil
}

func (w *scribe) End([]Action) error {
	for _, give := range w.held {
		give()
	}
	w.calls = append(w.calls, "end")
	return nil
}

// merging has a clause for each key of its input: none for NULL, an UPDATE that keeps the value for 1, and an INSERT for 2.
func (b *bench) merging(in *numbers) *ModifyTable {
	return &ModifyTable{
		Input: in, Clause: b.Eval(column(in.key)), Returns: true,
		Actions: []Action{{}, {Change: 1}, {Change: 2, Inserts: true, Values: []ColumnValue{{0, b.integer(9)}}}},
		Old:     []expr.Eval{b.Eval(column(in.number))}, Table: b.integer(someTable), RowID: b.Eval(column(in.number)),
		Row: RowSlots{Columns: []expr.Slot{b.NewSlots(1)}, Table: b.NewSlots(1), RowID: b.NewSlots(1), Found: b.NewSlots(1)},
	}
}

func TestModifyTable(t *testing.T) {
	for _, holds := range []bool{false, true} {
		b, writer := newBench(t, ampleMemory), &scribe{holds: holds}
		node := b.merging(b.numbers(4, 3))
		if got, want := b.take(node, Host{Writer: writer}, 0, node.Row.RowID, node.Row.Columns[0]), []string{"1:1", "0:9", "4:4"}; !slices.Equal(got, want) {
			t.Errorf("it returns %v, want %v", got, want)
		}
		if want := []string{"begin", "change 1 of row 1 to 1", "change 2 of row 0 to 9", "change 1 of row 4 to 4", "end"}; !slices.Equal(writer.calls, want) {
			t.Errorf("the calls are %q, want %q", writer.calls, want)
		}
	}
}

func TestModifyTableWritesAsItsRowsAreRead(t *testing.T) {
	b, writer := newBench(t, ampleMemory), &scribe{}
	in := b.numbers(4, 3)
	node := b.merging(in)
	if b.take(node, Host{Writer: writer}, 1, node.Row.RowID, node.Row.Columns[0]); in.read != 1 || len(writer.calls) != 2 {
		t.Errorf("for one row it has read %d, and called %q", in.read, writer.calls)
	}
}
