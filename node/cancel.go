package node

import (
	"context"
	"encoding/binary"

	"polyreme/pgwire/pgerr"
)

// cancelElsewhere passes a CancelRequest on to all other nodes: the one that has the connection takes it.
func (n *Node) cancelElsewhere(ctx context.Context, pid uint32, secret []byte) {
	n.sessions.AskOthers(ctx, cancelMethod, append(binary.BigEndian.AppendUint32(nil, pid), secret...), func([]byte) bool { return false })
}

// cancelHere takes a CancelRequest that another node passed on.
func (n *Node) cancelHere(_ context.Context, payload []byte) ([]byte, error) {
	if len(payload) < 4 {
		return nil, pgerr.New(pgerr.ProtocolViolation, "cancel request of %d bytes", len(payload))
	}
	n.sql.Cancel(binary.BigEndian.Uint32(payload), payload[4:])
	return nil, nil
}
