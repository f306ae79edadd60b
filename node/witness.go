package node

import (
	"context"
	"errors"
	"fmt"

	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/snapshot"
)

// A witness (cluster/witness.go) is a node without store and sessions. Its data directory has an identity, the log,
// and the record of a snapshot.

var errWitness = errors.New("this node is a witness, and has no database")

// checkKind refuses to start a witness or a standby on the directory of another kind of node, and the other way round.
func (n *Node) checkKind() error {
	switch dir := n.config.DataDir; {
	case n.identity.Standby != nil && n.config.StandbyOf == "":
		return fmt.Errorf("%s belongs to a standby: give --standby-of, or run polyreme promote first", dir)
	case n.identity.Standby == nil && n.config.StandbyOf != "":
		return fmt.Errorf("%s belongs to the node of a cluster: leave --standby-of out, or give a standby an empty directory", dir)
	case n.identity.Witness && !n.config.Witness:
		return fmt.Errorf("%s belongs to a witness: give --witness, or let it leave, and join again with an empty directory", dir)
	case n.config.Witness && !n.identity.Witness:
		return fmt.Errorf("%s belongs to a node with data: leave --witness out, or let it leave, and join again with an empty directory", dir)
	}
	return nil
}

// openWitnessData is openData for a witness.
func (n *Node) openWitnessData() (err error) {
	if n.snapshots, err = snapshot.Open(snapshot.Config{Dir: n.config.DataDir, Logger: n.log}); err != nil {
		return err
	}
	index := raftlog.Index(n.snapshots.LastIndex())
	return n.openLog(index, index)
}

// refuseClient answers as a server does that is starting: a client that has several addresses tries the next.
func refuseClient(context.Context, *pgwire.Candidate) (uint32, error) {
	return 0, pgerr.New(pgerr.CannotConnectNow, "%v", errWitness).WithHint("Connect to another node of the cluster.")
}
