package writebuffer

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
)

// model makes random changes in a buffer and in a copy of the rows, and compares what is read of the two.
type model struct {
	*testing.T
	*rand.Rand
	buffer       *Buffer
	table, other *Table
	rowIDs       int64
	stored, now  rows
	// changed are the rowids of all changes that were not rolled back.
	changed []int64
	moments []*moment
}

// moment is an open view, with cursors that stay open beside all later changes.
type moment struct {
	view    View
	rows    rows
	changes int
	pairs   map[*storage.Tree]*pair
}

// pair is a cursor of the buffer, and one of a sorted slice.
type pair struct {
	got    *cursor
	fields storage.Reader
	want   *sliceCursor
	prefix []types.Value
	placed bool
}

func must(t testing.TB, err error) {
	if err != nil {
		t.Helper()
		t.Fatal(err)
	}
}

func newBuffer(t testing.TB, budget int64) (*Buffer, *spill.Space) {
	space := &spill.Space{Dir: t.TempDir(), LimitBytes: -1}
	b := New(space, budget)
	t.Cleanup(b.Close)
	return b, space
}

func newTable(t testing.TB, b *Buffer, name string, created bool) *Table {
	table, err := b.addTable(name, created)
	must(t, err)
	table.Fields(fieldNames)
	return table
}

// changeOf gives a row some values, from its first field on.
func changeOf(rowid int64, values []types.Value) *Change {
	return &Change{RowID: rowid, Fields: []int{0, 1, 2}[:len(values)], Values: values}
}

func same(a, b []types.Value) bool { return slices.EqualFunc(a, b, types.Value.Identical) }

func hashOf(row []types.Value) int64 {
	return int64(crc32.ChecksumIEEE(raftlog.AppendValues(nil, row)))
}

func TestAgainstSortedSlices(t *testing.T) {
	for seed := range uint64(36) {
		budget, rowIDs, created := []int64{2 << 10, 64 << 10, 1 << 30}[seed%3], []int64{5, 80, 1500}[seed/3%3], seed%4 == 3
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			m := &model{T: t, Rand: rand.New(rand.NewPCG(seed, 0)), rowIDs: rowIDs, stored: rows{}}
			for i := int64(0); i < rowIDs && !created; i++ {
				m.stored[m.rowID()] = m.row()
			}
			var space *spill.Space
			m.buffer, space = newBuffer(t, budget)
			m.other = newTable(t, m.buffer, "other", true)
			m.now, m.table = maps.Clone(m.stored), newTable(t, m.buffer, tableTree.Name, created)
			if seed%4 == 1 { // The index is a new one, on rows that have changed before.
				for range rowIDs {
					m.change()
				}
				must(t, m.table.AddIndex(indexTree.Name))
			}
			for step := range int64(8000) {
				m.act(step)
			}
			if m.commit(); (space.Made == 0) != (budget == 1<<30) || space.Made > 3 {
				t.Errorf("a buffer of %d bytes has made %d files", budget, space.Made)
			}
		})
	}
}

func (m *model) rowID() int64 { return m.Int64N(m.rowIDs) - 2 }

func (m *model) row() []types.Value {
	row := []types.Value{types.IntValue(m.Int64N(m.rowIDs/8 + 3)), types.TextValue(string("aAbBc"[m.IntN(5)])), types.TextValue(strings.Repeat("x", m.IntN(99)))}
	if at := m.IntN(20); at < len(row) {
		row[at] = types.Value{}
	} else if at == len(row) {
		row[2] = types.TextValue(strings.Repeat("y", longBytes+m.IntN(99)))
	}
	return row
}

func (m *model) act(step int64) {
	at := m.IntN(max(len(m.moments), 1))
	switch n := m.IntN(1000); {
	case n < 10 || len(m.moments) == 0:
		m.moments = append(m.moments, &moment{m.buffer.View(), maps.Clone(m.now), len(m.changed), map[*storage.Tree]*pair{}})
	case n < 18:
		m.moments[at].view.Release()
		m.moments = slices.Delete(m.moments, at, at+1)
	case n < 21:
		for _, later := range m.moments[at+1:] {
			later.view.Release()
		}
		to := m.moments[at]
		m.buffer.RollbackTo(to.view)
		m.now, m.changed, m.moments = maps.Clone(to.rows), m.changed[:to.changes], m.moments[:at+1]
	case n < 50:
		must(m, m.other.Insert(changeOf(step, nil)))
	case n < 500:
		m.change()
	default:
		m.read(m.moments[at], []*storage.Tree{tableTree, indexTree}[m.IntN(2)])
	}
}

func (m *model) change() {
	rowid, row := m.rowID(), m.row()
	m.changed = append(m.changed, rowid)
	switch old := m.now[rowid]; {
	case old == nil:
		must(m, m.table.Insert(changeOf(rowid, row)))
	case m.IntN(3) == 0:
		must(m, m.table.Delete(&Change{RowID: rowid, Hash: hashOf(old)}))
		delete(m.now, rowid)
		return
	default:
		c := &Change{RowID: rowid, Hash: hashOf(old)}
		for i := range row {
			if m.IntN(2) == 0 {
				row[i] = old[i]
			} else {
				c.Fields, c.Values = append(c.Fields, i), append(c.Values, row[i])
			}
		}
		must(m, m.table.Update(c))
	}
	m.now[rowid] = row
}

var allColumns = []storage.Column{{Name: "number"}, {Name: "word", Slot: 1}, {Name: "note", Slot: 2}, {Name: storage.RowID, Slot: 3}}

// read moves both cursors of a pair in the same way, and compares where they are.
func (m *model) read(at *moment, tree *storage.Tree) {
	if at.pairs[tree] == nil {
		c, err := at.view.Over(m.stored, schema{}).Open(tree, storage.ByKey)
		must(m, err)
		fields, err := c.Select(allColumns)
		must(m, err)
		at.pairs[tree] = &pair{got: c.(*cursor), fields: fields, want: at.rows.sorted(tree)}
	}
	p, key := at.pairs[tree], append(m.row()[:len(tree.Keys)], types.IntValue(m.rowID()))
	if !m.move(p, key[:m.IntN(len(key)+1)]) {
		return
	}
	want, row, keys := p.want.keys[p.want.at], make([]types.Value, len(allColumns)), make([]types.Value, len(tree.Keys))
	order, err := p.got.Compare(key)
	must(m, cmp.Or(err, p.fields.Read(row), p.got.Keys(keys)))
	if !same(append(keys, types.IntValue(p.got.RowID())), want) || order != p.want.compare(want, key) ||
		!same(row, slices.Concat(at.rows[p.want.RowID()], want[len(keys):])) {
		m.Fatalf("the cursor of the %s is on the row %v with the key %v, want %v with %v", tree.Name, row, keys, at.rows[p.want.RowID()], want)
	}
}

func (m *model) move(p *pair, key []types.Value) (found bool) {
	var err error
	switch n := m.IntN(10); {
	case p.placed && n < 7:
		backward := p.got.own.backward != (n == 0)
		if n == 0 {
			p.prefix = nil
		}
		found, err = p.got.Step(backward)
		p.placed, _ = p.want.Step(backward)
	case n%3 == 0:
		p.prefix = key
		found, err = storage.Find(p.got, key)
		p.placed, _ = p.want.Seek(key, false, false)
	default:
		p.prefix = nil
		beyond, backward := m.IntN(2) == 0, m.IntN(2) == 0
		found, err = p.got.Seek(key, beyond, backward)
		p.placed, _ = p.want.Seek(key, beyond, backward)
	}
	if p.placed = p.placed && p.want.compare(p.want.keys[p.want.at], p.prefix) == 0; err != nil || found != p.placed {
		m.Fatalf("the cursor has an entry: %v, want %v: %v", found, p.placed, err)
	}
	return found
}

// commit applies the log of the buffer to the stored rows, which must then be those that the transaction has seen.
func (m *model) commit() {
	var logged []int64
	must(m, m.table.Scan(0, m.buffer.End(), func(v *Version) error {
		old, row := m.stored[v.RowID], make([]types.Value, len(fieldNames))
		if v.Found() != (old != nil) || v.Found() && v.Hash != hashOf(old) || v.First() == slices.Contains(logged, v.RowID) {
			return fmt.Errorf("the version %+v does not fit the row %v", v, old)
		}
		copy(row, old)
		for i := range row {
			if v.has(i) {
				value, err := v.Value(i)
				must(m, err)
				row[i] = value.Clone()
			}
		}
		if m.stored[v.RowID], logged = row, append(logged, v.RowID); v.Deleted() {
			delete(m.stored, v.RowID)
		}
		return nil
	}))
	if !maps.EqualFunc(m.stored, m.now, same) || !slices.Equal(logged, m.changed) {
		m.Errorf("COMMIT stores %d rows by %d changes, which differ from the %d rows by %d changes that were seen", len(m.stored), len(logged), len(m.now), len(m.changed))
	}
	var last []int64
	must(m, m.buffer.View().Rows(m.table, func(v *Version) error {
		last = append(last, v.RowID)
		return nil
	}))
	if slices.Sort(logged); !slices.Equal(last, slices.Compact(logged)) {
		m.Errorf("Rows gives %v", last)
	}
}
