//go:build deployments

package deployments

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// network is a bridge between hosts, each a namespace. It has no way to anything else.
type network struct {
	t      *testing.T
	bridge host
	hosts  int
}

// host is a network namespace with an address.
type host struct{ name, addr string }

// in returns the arguments of ip that run a command there.
func (h host) in(command string, args ...string) []string {
	return append(append([]string{"netns", "exec", h.name}, strings.Fields(command)...), args...)
}

// resolves gives the host a file of names.
func (h host) resolves(t *testing.T, names string) {
	if err := os.WriteFile("/etc/netns/"+h.name+"/hosts", []byte("127.0.0.1 localhost\n"+names), 0o644); err != nil {
		t.Fatal(err)
	}
}

func newNetwork(t *testing.T) *network {
	n := &network{t: t}
	n.bridge = n.namespace("bridge")
	n.ip(n.bridge, "link add bridge0 up type bridge")
	return n
}

func (n *network) ip(h host, command string) {
	must(n.t, nil, "ip", append([]string{"-n", h.name}, strings.Fields(command)...)...)
}

func (n *network) namespace(name string) host {
	n.hosts++
	h := host{fmt.Sprintf("polyreme-%d-%s-%d", os.Getpid(), name, n.hosts), fmt.Sprint("10.9.0.", n.hosts)}
	must(n.t, nil, "ip", "netns", "add", h.name)
	n.t.Cleanup(func() {
		must(n.t, nil, "ip", "netns", "delete", h.name)
		os.RemoveAll("/etc/netns/" + h.name)
	})
	must(n.t, nil, "sh", "-c", `mkdir -p "$1" && echo nameserver 127.0.0.1 >"$1/resolv.conf"`, "sh", "/etc/netns/"+h.name)
	h.resolves(n.t, "")
	n.ip(h, "link set lo up")
	return h
}

// add makes a host with the next address.
func (n *network) add(name string) host {
	h := n.namespace(name)
	n.ip(n.bridge, fmt.Sprintf("link add port%d up master bridge0 type veth peer name eth0 netns %s", n.hosts, h.name))
	n.ip(h, "addr add "+h.addr+"/24 dev eth0")
	n.ip(h, "link set eth0 up")
	return h
}
