package writebuffer

import (
	"bytes"
	"encoding/binary"
	"slices"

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
	// A block ends when it has blockBytes and blockEntriesMin. Long keys must not all stay in memory as the last ones of their blocks.
	blockBytes      = 2 << 10
	blockEntriesMin = 32
	recentBytesMax  = 4 << 20
	// An entry is written as its key and trailerValues more: its sequence number, and whether its row is deleted.
	trailerValues = 2
)

// read returns the entries of the block at a place, whose keys have so many values.
func (f *blockFile) read(place int64, width int) (entries []entry, err error) {
	if entries = f.recent[place]; entries != nil {
		return entries, nil
	}
	if f.reader == nil || f.recentBytes > recentBytesMax {
		f.reader, f.recent, f.recentBytes = f.spool.NewReader(0, 2*blockBytes), map[int64][]entry{}, 0
	}
	f.reader.MoveTo(place)
	record, _, err := f.reader.Next()
	if err != nil {
		return nil, err
	}
	var keys []types.Value
	for record = bytes.Clone(record); len(record) > 0; {
		if len(keys) < width+trailerValues {
			keys = make([]types.Value, blockEntriesMin*width+trailerValues)
		}
		if record, err = raftlog.DecodeValues(record, keys[:width+trailerValues]); err != nil {
			return nil, errDamaged
		}
		e := entry{key: keys[:width:width], seq: seq(keys[width].Int64()), deleted: keys[width+1].Bool()}
		entries, keys, f.recentBytes = append(entries, e), keys[width:], f.recentBytes+e.size()
	}
	f.recent[place] = entries
	return entries, nil
}

// runWriter makes a run of entries that come in their order.
type runWriter struct {
	run *run
	// record has the count entries of the open block, up to last.
	record []byte
	count  int
	last   entry
}

func (f *blockFile) newRun(width int) *runWriter { return &runWriter{run: &run{file: f, width: width}} }

func (w *runWriter) add(e entry) error {
	w.record = raftlog.AppendValues(raftlog.AppendValues(w.record, e.key), []types.Value{types.IntValue(int64(e.seq)), types.BoolValue(e.deleted)})
	if w.count, w.last = w.count+1, e; len(w.record) < blockBytes || w.count < blockEntriesMin {
		return nil
	}
	return w.endBlock()
}

func (w *runWriter) endBlock() error {
	if w.count == 0 {
		return nil
	}
	r, record := w.run, w.record
	w.last.key = own(slices.Clone(w.last.key)) // It may be a part of a block that was read.
	r.blocks, r.count = append(r.blocks, block{last: w.last, place: r.file.spool.Size()}), r.count+w.count
	w.record, w.count = record[:0], 0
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
	var encoded [8]byte
	hash = xxh3.Hash(binary.LittleEndian.AppendUint64(encoded[:0], hash))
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
