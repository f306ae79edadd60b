package writebuffer

import (
	"bytes"
	"encoding/binary"

	"github.com/zeebo/xxh3"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
)

// blockFile has the blocks of all runs of a buffer, so that a transaction over many tables needs no more files. It only grows: the room
// of merged runs comes back when the buffer is closed.
type blockFile struct {
	spool  *spill.Spool
	reader *spill.Reader
	// recent has the blocks that were read lately, by their places. It is emptied when they take more than recentBytesMax.
	recent      map[int64][]entry
	recentBytes int64
}

const (
	// blockEntries is how many entries a block has, unless it is the last of its run.
	blockEntries   = 64
	recentBytesMax = 4 << 20
)

// read returns the entries of the block at a place, whose keys have so many values.
func (f *blockFile) read(place int64, width int) ([]entry, error) {
	if entries := f.recent[place]; entries != nil {
		return entries, nil
	}
	if f.reader == nil || f.recentBytes > recentBytesMax {
		f.reader, f.recent, f.recentBytes = f.spool.NewReader(0, 2*rowAhead), map[int64][]entry{}, 0
	}
	f.reader.MoveTo(place)
	record, _, err := f.reader.Next()
	if err != nil {
		return nil, err
	}
	d, entries, keys := decoder{rest: bytes.Clone(record)}, make([]entry, 0, blockEntries), make([]types.Value, blockEntries*width)
	for len(d.rest) > 0 && len(entries) < blockEntries {
		e := entry{rowid: int64(d.number()), seq: Seq(d.number()) + storedSeq}
		if width == 0 {
			e.deleted = d.number() != 0
		} else {
			e.key, keys = keys[:width:width], keys[width:]
			d.values(e.key)
			e.abbreviated = d.number()
		}
		entries, f.recentBytes = append(entries, e), f.recentBytes+e.size()
	}
	if d.err != nil || len(entries) == 0 {
		return nil, errDamaged
	}
	f.recent[place] = entries
	return entries, nil
}

// runWriter makes a run of entries that come in their order.
type runWriter struct {
	run *run
	// record has the entries of the open block, up to last.
	record []byte
	last   entry
}

// newRun begins one for at most count entries.
func (f *blockFile) newRun(width, count int) *runWriter {
	return &runWriter{run: &run{file: f, width: width, filter: newFilter(count)}}
}

func (w *runWriter) add(e *entry) error {
	w.record = binary.AppendUvarint(binary.AppendUvarint(w.record, uint64(e.rowid)), uint64(e.seq-storedSeq))
	switch {
	case e.key != nil:
		w.record = binary.AppendUvarint(raftlog.AppendValues(w.record, e.key), e.abbreviated)
	case e.deleted:
		w.record = append(w.record, 1)
	default:
		w.record = append(w.record, 0)
	}
	w.last = *e
	w.run.count++
	if w.run.count%blockEntries != 0 {
		return nil
	}
	return w.endBlock()
}

func (w *runWriter) endBlock() error {
	r, record := w.run, w.record
	if len(record) == 0 {
		return nil
	}
	if w.last.key != nil {
		w.last.key = types.CloneRow(w.last.key) // It may be a part of a block that was read.
	}
	r.blocks, w.record = append(r.blocks, block{last: w.last, place: r.file.spool.Size()}), record[:0]
	return r.file.spool.Append(record)
}

// filter is a Bloom filter that has all bits of a key in one word.
type filter []uint64

func newFilter(keys int) filter {
	const keysInWord = 6 // About one absent key in fifty then passes.
	return make(filter, keys/keysInWord+1)
}

// bitsOf returns the word of a hash, and four bits in it. Rowids are their own hashes, so it mixes the hash first.
func (f filter) bitsOf(hash uint64) (word *uint64, mask uint64) {
	hash = mixed(hash)
	for range 4 {
		mask, hash = mask|1<<(hash%64), hash/64
	}
	return &f[hash%uint64(len(f))], mask
}

func (f filter) add(hash uint64) {
	word, mask := f.bitsOf(hash)
	*word |= mask
}

func (f filter) mayHave(hash uint64) bool {
	word, mask := f.bitsOf(hash)
	return *word&mask == mask
}

func mixed(n uint64) uint64 {
	var encoded [8]byte
	return xxh3.Hash(binary.LittleEndian.AppendUint64(encoded[:0], n))
}
