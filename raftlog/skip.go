package raftlog

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"polyreme/pgsql/types"
)

// Skipping an entry
//
// An entry that no node survives applying is taken out by an operator, on each node
// alike. The files of the log keep it. Its data is replaced where it is read, by a
// batch in which each packed entry has kept its request and has nothing to do but
// OpSkipped: so every node that applies it, now or when it gets the log from this one,
// writes down that it was skipped and gives the same answer to whoever asks again.

// skipped is an entry that was taken out, and what stands in its place.
type skipped struct {
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"` // raft may have put another entry there since
	Data  []byte `json:"data"`
}

// Digest names the data of a raft log entry: a part of its SHA-256, in hexadecimal.
func Digest(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:8])
}

// substitute puts what stands in the place of a skipped entry into l.
func (s *Store) substitute(l *raft.Log) {
	for i := range s.skipped {
		if k := &s.skipped[i]; k.Index == l.Index && k.Term == l.Term {
			l.Data = bytes.Clone(k.Data)
		}
	}
}

// Skip takes the command at index out of the log, which nobody may be reading. Its
// digest is given to make sure that it is the one that was meant.
func (s *Store) Skip(index Index, digest string) error {
	var l raft.Log
	if err := s.wal.GetLog(uint64(index), &l); err != nil {
		return fmt.Errorf("read entry %d: %w", index, err)
	}
	if l.Type != raft.LogCommand {
		return fmt.Errorf("entry %d is raft's own: it changes no data and cannot be skipped", index)
	}
	if d := Digest(l.Data); d != digest {
		return fmt.Errorf("entry %d is %s, not %s", index, d, digest)
	}
	k := skipped{l.Index, l.Term, skippedBatch(l.Data)}
	err := s.meta.change(func(c *metaContent) {
		kept := []skipped{k}
		for _, old := range c.Skipped {
			if old.Index != k.Index {
				kept = append(kept, old)
			}
		}
		c.Skipped = kept
	})
	if err != nil {
		return errors.Join(fmt.Errorf("skip entry %d", index), err)
	}
	s.skipped = append(s.skipped, k)
	return nil
}

// Skipped tells whether the entry at index was taken out.
func (s *Store) Skipped(index Index) bool {
	for _, k := range s.skipped {
		if k.Index == uint64(index) {
			return true
		}
	}
	return false
}

// skippedBatch returns the batch that stands in the place of data. It is a function
// of data alone.
func skippedBatch(data []byte) []byte {
	var batch Batch
	var decoder Decoder
	digest := types.TextValue(Digest(data))
	if batch.Decode(data) != nil || len(batch.Entries) == 0 {
		batch = Batch{Entries: [][]byte{nil}}
	}
	entries := make([][]byte, len(batch.Entries))
	for i, encoded := range batch.Entries {
		var e Entry
		if decoder.Entry(encoded, &e) != nil {
			e = Entry{}
		}
		entries[i] = EncodeEntryAs(Version1, &Entry{ // on every node, whatever it knows
			Request: e.Request, Database: e.Database, Moment: e.Moment,
			Operations: []Operation{{Kind: OpSkipped, Params: []types.Value{digest}}},
		})
	}
	return AppendBatch(nil, batch.Clock, entries...)
}
