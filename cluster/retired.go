package cluster

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/hashicorp/raft"
)

// Nodes of releases before 0.3.0 cannot be in one cluster with this release. All that is left to do is to recognize them and to say so.
//
// Those of format 1 begin a connection with "PR", the version 1 and its kind, and get no answer to that. Those of format 5
// greet with version 2, which lacks release, commit and formats. Both hang up on a greeting of any other version. Those of format 6 name it in their greeting.
const (
	peerVersionFormat1 = 1
	peerVersionFormat5 = 2
)

// MessageAllAtOnce is what the log says of such a node.
const MessageAllAtOnce = "a node of a release before 0.3.0 cannot work with this release: upgrade all nodes at once"

// These errors say what runs at an address, and name the ways to upgrade it.
var (
	ErrFormat1 error = &strangerError{"a node of release 0.1.0 with format 1: stop all nodes, and start them with this release. " +
		"Only release 0.3 is upgraded to this one node by node"}
	errFormat5 error = &strangerError{"a node of release 0.1.0 with format 5: stop all nodes and start them with this release, " +
		"or upgrade them node by node to release 0.2.0 and then to 0.3.1 first"}
	errFormat6 error = &strangerError{"a node of release 0.2.0 with format 6: stop all nodes and start them with this release, " +
		"or upgrade them node by node to release 0.3.1 first"}
)

// answersFormat5 reports whether the node at addr, which has hung up on our greeting, runs with format 5.
func (p *peers) answersFormat5(ctx context.Context, addr string) bool {
	c, err := p.connect(ctx, addr)
	if err != nil {
		return false
	}
	defer c.Close()
	_, err = p.greet(ctx, c, p.greeting(peerVersionFormat5, kindCalls, ""))
	return errors.Is(err, errFormat5)
}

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
