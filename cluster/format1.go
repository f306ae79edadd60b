package cluster

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/hashicorp/raft"
)

// Nodes of format 1 begin a connection with "PR", the version 1 and its kind, and get no answer to
// that. They know each other by their addresses, not by their ids, and so they cannot be in one
// cluster with later nodes. All that is left to do is to recognize them and to say so.

const peerVersionFormat1 = 1

// MessageAllAtOnce is what the log says of a node of format 1.
const MessageAllAtOnce = "a node of format 1 cannot work with this release: upgrade all nodes at once"

var errFormat1 error = &strangerError{"a node of release 0.1.0 with format 1"}

// RunningFormat1 returns the address of a member that runs with format 1, or "" if none answers so.
func RunningFormat1(ctx context.Context, dial func(context.Context, string) (net.Conn, error), members raft.Configuration) string {
	for _, s := range members.Servers {
		if answersFormat1(ctx, dial, addressOf(s)) {
			return addressOf(s)
		}
	}
	return ""
}

func answersFormat1(ctx context.Context, dial func(context.Context, string) (net.Conn, error), addr string) bool {
	ctx, cancel := context.WithTimeout(ctx, greetingTimeout)
	defer cancel()
	// A later node would take the call below for one from format 1, and warn its operator.
	c, _, err := newPeers("probe", "", "", dial).dialAt(ctx, addr, "", kindCalls)
	if err == nil {
		c.Close()
	}
	if !errors.Is(err, errHangsUp) {
		return false
	}
	if c, err = dial(ctx, addr); err != nil {
		return false
	}
	defer c.Close()
	c.SetDeadline(time.Now().Add(greetingTimeout))
	if _, err := c.Write(appendFrame([]byte{'P', 'R', peerVersionFormat1, kindCalls}, frameCall, methodInfo, 1, nil)); err != nil {
		return false
	}
	_, err = readFrame(c)
	return err == nil
}

// hostOf returns an address without its port, which is another for each connection.
func hostOf(addr net.Addr) string {
	host, _, _ := net.SplitHostPort(addr.String())
	return host
}
