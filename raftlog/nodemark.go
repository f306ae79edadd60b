package raftlog

import "hash/fnv"

// NodeMarksEnd is beyond the numbers of NodeMark. No relation has so low an OID.
const NodeMarksEnd = 1 << 10

// NodeMark is the number of a relation that stands for a node in Entry.Writes and Entry.Unchanged: it is written when
// the node loses its locks. If two nodes share one, the failure of either also refuses the open large transactions of the other.
func NodeMark(id string) uint32 {
	h := fnv.New32a()
	h.Write([]byte(id))
	return 1 + h.Sum32()%(NodeMarksEnd-1)
}

// IsNodeMark tells whether the number of a relation is one of NodeMark.
func IsNodeMark(relation uint32) bool { return relation > 0 && relation < NodeMarksEnd }

// Marking is the entry that writes such relations, and does nothing else.
func Marking(marks []uint32) *Entry {
	return &Entry{Writes: marks, Operations: []Operation{{Kind: OpCheck}}}
}
