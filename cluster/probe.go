package cluster

import (
	"context"
	"errors"
	"net"
)

// Probe returns the id of the cluster of the node that answers at an address, or tells why that is not one to join
// a cluster at. It is for who is no node yet.
func Probe(ctx context.Context, dial func(context.Context, string) (net.Conn, error), addr string) (cluster string, err error) {
	c, g, err := newPeers("probe", "", "", dial).dialAt(ctx, addr, "", kindCalls)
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
