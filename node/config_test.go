package node

import (
	"net"
	"strings"
	"testing"
)

type listener struct {
	net.Listener
	addr string
}

func (l listener) Addr() net.Addr {
	a, err := net.ResolveTCPAddr("tcp", l.addr)
	if err != nil {
		panic(err)
	}
	return a
}

func TestAdvertised(t *testing.T) {
	if got := advertised("name:1", listener{addr: "127.0.0.1:7432"}); got != "name:1" {
		t.Errorf("the configured address becomes %s", got)
	}
	if got := advertised("", listener{addr: "127.0.0.1:7432"}); got != "127.0.0.1:7432" {
		t.Errorf("the listener's address becomes %s", got)
	}
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range addrs {
		if n, ok := a.(*net.IPNet); !ok || !n.IP.IsGlobalUnicast() {
			continue
		}
		if got := advertised("", listener{addr: "0.0.0.0:7432"}); strings.Contains(got, "0.0.0.0") || !strings.HasSuffix(got, ":7432") {
			t.Errorf("all addresses become %s, which others cannot reach", got)
		}
		return
	}
}
