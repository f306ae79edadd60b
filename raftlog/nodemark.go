package raftlog

import "hash/fnv"

// The marks of nodes are numbers that no relation has as its OID.
const (
	// ShortMarksEnd is beyond the marks of format 7. Two nodes may well share one of these.
	ShortMarksEnd = 1 << 10
	// FirstLongMark and LastLongMark bound the marks of later formats.
	FirstLongMark uint32 = 0xff00_0000
	LastLongMark         = FirstLongMark + longMarks - 1

	shortMarks = ShortMarksEnd - 1
	longMarks  = shortMarks << 14
)

// NodeMark is the number of a relation that stands for a node in Entry.Writes and Entry.Unchanged: it is written when
// the node loses its locks. If two nodes share one, the failure of either also refuses the open large transactions of the other.
func NodeMark(id string) uint32 {
	h := fnv.New32a()
	h.Write([]byte(id))
	return FirstLongMark + h.Sum32()%longMarks
}

// IsNodeMark tells whether the number of a relation is the mark of a node, in any format.
func IsNodeMark(relation uint32) bool {
	return relation > 0 && relation < ShortMarksEnd || isLongMark(relation)
}

func isLongMark(relation uint32) bool {
	return relation >= FirstLongMark && relation <= LastLongMark
}

// relationIn returns the number that a format has for a relation or a NodeMark.
func relationIn(format Version, relation uint32) uint32 {
	if format.Has(LongNodeMarks) || !isLongMark(relation) {
		return relation
	}
	return 1 + (relation-FirstLongMark)%shortMarks
}

// Concerns tells whether a write to a relation breaks the condition. Around an upgrade, one of the two may have the short mark of a node.
func (c Condition) Concerns(written uint32) bool {
	return written == c.Relation || written == relationIn(Version7, c.Relation) || relationIn(Version7, written) == c.Relation
}

// Marking is the entry that writes the marks of some nodes, and does nothing else.
func Marking(marks []uint32) *Entry {
	return &Entry{Writes: marks, Operations: []Operation{{Kind: OpCheck}}}
}
