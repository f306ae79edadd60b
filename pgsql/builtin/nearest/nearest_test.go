package nearest

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"
)

// TestSelectionsGiveAllRowsInOrder: each selection goes on where the last has ended, also among equal keys.
func TestSelectionsGiveAllRowsInOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		rows, keys := make([]Row, random.IntN(500)), 1+random.Uint64N(1000)
		for i := range rows {
			rows[i] = Row{random.Uint64N(keys), int64(i) - 100}
		}
		var got []Row
		var after *Row
		for more := true; more; more = after != nil {
			s := Selection{Least: 1 + random.IntN(40), After: after}
			for _, r := range rows {
				s.Offer(r)
			}
			var q, again Queue
			for q, after = s.Result(); len(q) > 0; {
				got = append(got, q.Pop())
			}
			for _, r := range rows {
				again.Push(r)
			}
			if len(rows) > 0 && again.Pop() != got[0] {
				t.Fatalf("the first row of a queue is not %v", got[0])
			}
		}
		if slices.SortFunc(rows, Row.Compare); !slices.Equal(got, rows) {
			t.Fatalf("got %v, want %v", got, rows)
		}
	}
}

// TestBlocksDoNotDependOnHistory: a block has the same bytes, whichever changes have led to its entries.
func TestBlocksDoNotDependOnHistory(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	var entries [8][]byte
	var block []byte
	for range 1000 {
		offset := byte(random.IntN(len(entries)))
		if entries[offset] = nil; random.IntN(3) > 0 {
			entries[offset] = AppendEntry(nil, offset, bytes.Repeat([]byte{byte(random.Uint32())}, random.IntN(3)*100))
		}
		var err error
		if block, err = AppendReplaced(nil, block, offset, entries[offset]); err != nil || !bytes.Equal(block, slices.Concat(entries[:]...)) {
			t.Fatalf("the block is %x (%v), want the entries %x", block, err, entries)
		}
	}
	for _, damaged := range [][]byte{{0}, {0, 2, 1}, {0, 0x80}} {
		if _, _, _, err := CutEntry(damaged); err == nil {
			t.Errorf("CutEntry(%x) finds no damage", damaged)
		}
	}
}
