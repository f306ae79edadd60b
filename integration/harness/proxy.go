package harness

import (
	"context"
	"io"
	"net"
	"sync"
	"testing"
	"time"
)

// Proxy returns the address of a load balancer. It gives its n-th connection to the first node of choose(n) that takes it.
func Proxy(t testing.TB, choose func(n int) []*Node) *net.TCPAddr {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	t.Cleanup(func() {
		listener.Close()
		running.Wait()
	})
	pass := func(to, from net.Conn) {
		defer context.AfterFunc(t.Context(), func() { from.Close() })()
		io.Copy(to, from)
		to.Close()
	}
	running.Go(func() {
		for n := 0; ; n++ {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			if node := dialFirst(choose(n)); node == nil {
				client.Close()
			} else {
				running.Go(func() { pass(node, client) })
				running.Go(func() { pass(client, node) })
			}
		}
	})
	return listener.Addr().(*net.TCPAddr)
}

// dialFirst returns a connection to the first node that takes one, or nil.
func dialFirst(nodes []*Node) net.Conn {
	for _, node := range nodes {
		if conn, err := net.DialTimeout("tcp", node.SQL, time.Second); err == nil {
			return conn
		}
	}
	return nil
}
