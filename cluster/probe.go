package cluster

import (
	"cmp"
	"context"
	"errors"
	"net"

	"polyreme/raftlog"
)

// Probe returns the id of the cluster of the node that answers at an address, or tells why that is not one to join
// a cluster at. It is for who is no node yet. knows is Config.Knows.
func Probe(ctx context.Context, dial func(context.Context, string) (net.Conn, error), addr string, knows raftlog.Version) (cluster string, err error) {
	p := newPeers("probe", "", "", dial)
	p.release = func() release { return release{knows: cmp.Or(knows, raftlog.Newest)} }
	c, g, err := p.dialAt(ctx, addr, "", kindCalls)
	if err == nil {
		return g.cluster, c.Close()
	}
	if errors.Is(err, errHangsUp) {
		return "", &strangerError{addr + ": not the peer port of a node, or one of another version: it hangs up"}
	}
	return "", err
}

// Misdirected tells that an address is wrong, as against one where nobody answers
// now: what is there is no node of this cluster.
func Misdirected(err error) bool {
	var stranger *strangerError
	return errors.As(err, &stranger) || errors.Is(err, errOtherCluster)
}
