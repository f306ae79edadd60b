package raftlog

import "polyreme/pgsql/types"

// OriginAction is what an OpOrigin does.
type OriginAction uint8

// The actions.
const (
	OriginCreate  OriginAction = iota + 1 // the origin Name is made
	OriginDrop                            // the origin ID goes
	OriginAdvance                         // the origin ID stands at LSN, also if that is a step back
	OriginReplay                          // the transaction comes from the origin ID, which moves forward to LSN

	originActionEnd
)

// Origin is what the parameters of an OpOrigin say. A replication origin is another server whose transactions are replayed here.
type Origin struct {
	Action OriginAction
	ID     uint32
	Name   string
	LSN    uint64 // at the other server; 0 is unknown
	Time   int64  // of the commit there, in microseconds since 2000-01-01; 0 is unknown

	// Move, unless it is 0, says that this is the origin's move with that number. The entry fails if the origin has moved more or less
	// often. So an entry is refused whose proposer did not know of all earlier ones.
	Move int64

	// Table, unless it is 0, is a table of the origin's subscription whose first copy gets the State of pg_subscription_rel. Mark says
	// where the copy goes on, in a form that only the subscription's worker reads.
	Table uint32
	State byte
	Mark  string
}

// Operation returns the operation. With OriginReplay it comes before all that change rows.
func (o *Origin) Operation() Operation {
	return Operation{Kind: OpOrigin, Params: []types.Value{
		types.IntValue(int64(o.Action)), types.IntValue(int64(o.ID)), types.IntValue(int64(o.LSN)), types.IntValue(o.Time), types.IntValue(o.Move),
		types.IntValue(int64(o.Table)), types.IntValue(int64(o.State)), types.TextValue(o.Name), types.TextValue(o.Mark),
	}}
}

// ParseOrigin reads the parameters of an OpOrigin. ok is false for what Operation did not make.
func ParseOrigin(p []types.Value) (o Origin, ok bool) {
	if len(p) != 9 || p[0].Kind != types.Int || p[0].Int64() <= 0 || p[0].Int64() >= int64(originActionEnd) {
		return o, false
	}
	return Origin{
		Action: OriginAction(p[0].Int64()), ID: uint32(p[1].Int64()), LSN: uint64(p[2].Int64()), Time: p[3].Int64(), Move: p[4].Int64(),
		Table: uint32(p[5].Int64()), State: byte(p[6].Int64()), Name: string(p[7].Bytes), Mark: string(p[8].Bytes),
	}, true
}
