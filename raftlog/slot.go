package raftlog

import "polyreme/pgsql/types"

// SlotsRelation stands for the replication slots of a database in Entry.Unchanged: it is written when the database gets its first.
// It is the OID of pg_replication_origin, whose rows no entry names.
const SlotsRelation = 6000

// SlotAction is what an OpSlot does.
type SlotAction uint8

// The actions.
const (
	SlotCreate  SlotAction = iota + 1 // the slot Name begins here, for the plugin Text; Number is 1 if it is temporary
	SlotDrop                          // the slot Name goes
	SlotConfirm                       // the slot Name needs no transaction that was committed before the LSN Number
	SlotTend                          // slots that keep more than Number bytes are lost, and some of what no slot needs goes
	SlotMessage                       // a message outside of any transaction, with the prefix Name and the content Text

	slotActionEnd
)

// Slot is what the parameters of an OpSlot say. Result.Number of its entry is the LSN that the stream has reached.
type Slot struct {
	Action     SlotAction
	Name, Text string
	Number     int64
}

// Entry returns the entry.
func (s Slot) Entry() *Entry {
	params := []types.Value{types.IntValue(int64(s.Action)), types.TextValue(s.Name), types.BlobValue([]byte(s.Text)), types.IntValue(s.Number)}
	return &Entry{Operations: []Operation{{Kind: OpSlot, Params: params}}}
}

// ParseSlot reads the parameters of an OpSlot. ok is false for what Entry did not make.
func ParseSlot(p []types.Value) (s Slot, ok bool) {
	if len(p) != 4 || p[0].Kind != types.Int || p[0].Int64() <= 0 || p[0].Int64() >= int64(slotActionEnd) || p[3].Kind != types.Int {
		return s, false
	}
	return Slot{SlotAction(p[0].Int64()), string(p[1].Bytes), string(p[2].Bytes), p[3].Int64()}, true
}
