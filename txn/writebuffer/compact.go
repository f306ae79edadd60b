package writebuffer

import (
	"maps"
	"slices"

	"polyreme/pgsql/types"
)

// A buffer that outlives its transactions
//
// A session keeps the rows of its temporary tables in one buffer, whose log would grow for ever. So between two transactions the rows that
// are left move to a new buffer, once that is worth its cost.

// garbageMin is the garbage that any buffer may have, in bytes.
const garbageMin = 256 << 10

// Bloated tells whether most of the log is of no use to a new view. It takes nil.
func (b *Buffer) Bloated() bool {
	return b != nil && b.garbage > garbageMin+b.Bytes()/2
}

// Compacted returns a new buffer with the present rows of all tables, which must be created ones.
func (b *Buffer) Compacted() (*Buffer, error) {
	next := New(b.space, 2*b.room)
	for _, name := range slices.Sorted(maps.Keys(b.names)) {
		if t := b.Table(name); t != nil {
			if err := t.copyTo(next, name); err != nil {
				next.Close()
				return nil, err
			}
		}
	}
	next.garbage = 0
	return next, nil
}

func (t *Table) copyTo(next *Buffer, name string) error {
	copied, err := next.Create(name)
	if err != nil {
		return err
	}
	c := Change{Values: make([]types.Value, len(t.fields))}
	for _, f := range t.fields {
		c.Fields = append(c.Fields, copied.Field(f.name))
	}
	copied.last = t.last
	return View{t.buffer, t.buffer.End()}.Rows(t, func(v *Version) (err error) {
		if v.Deleted() {
			return nil
		}
		for i := range c.Values {
			if c.Values[i], err = v.Value(i); err != nil {
				return err
			}
		}
		c.RowID = v.RowID
		return copied.Insert(&c)
	})
}
