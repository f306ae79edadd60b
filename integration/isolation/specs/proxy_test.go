package specs

import (
	"context"
	"io"
	"net"
	"sync"
	"testing"

	"polyreme/integration/harness"
)

// roundRobin returns an address that passes each connection on to the next node, since isolationtester
// knows only one address for all its sessions.
func roundRobin(t *testing.T, nodes []*harness.Node) *net.TCPAddr {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	t.Cleanup(func() {
		listener.Close()
		running.Wait()
	})
	running.Go(func() {
		for i := 0; ; i++ {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			running.Go(func() { relay(t.Context(), client, nodes[i%len(nodes)].SQL) })
		}
	})
	return listener.Addr().(*net.TCPAddr)
}

// relay copies between a client and a node until one of them or the test ends.
func relay(ctx context.Context, client net.Conn, address string) {
	defer client.Close()
	node, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return
	}
	defer context.AfterFunc(ctx, func() { node.Close() })()
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		io.Copy(node, client)
		node.Close()
	}()
	io.Copy(client, node)
	client.Close()
	<-sent
}
