package harness

import (
	"crypto/tls"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"polyreme/cluster/trust"
)

// Password is that of postgres in a cluster of StartSecure.
const Password = "sesame"

// StartSecure is Start with TLS and passwords.
func StartSecure(t testing.TB, count int) *Cluster {
	t.Helper()
	return StartSecureProgram(t, "", count)
}

// StartSecureProgram is StartSecure with another binary than that of Binary.
func StartSecureProgram(t testing.TB, program string, count int) *Cluster {
	t.Helper()
	c := &Cluster{t: t}
	for i := range count {
		n := NewNode(t, fmt.Sprintf("n%d", i+1))
		n.Program = program
		if n.secure, n.Args = true, []string{"--secure"}; i > 0 {
			n.Join, n.Args = c.Nodes[0].Peer, []string{"--token", c.Nodes[0].Command("token")}
		}
		c.Nodes = append(c.Nodes, n)
		n.Start()
		n.WaitReady()
	}
	c.WaitVoters(count)
	return c
}

// Secure has the node start with TLS and passwords, and a token.
func (n *Node) Secure(token string) { n.secure, n.Args = true, append(n.Args, "--token", token) }

// Command runs polyreme cluster with the node's data directory, and returns what it prints.
func (n *Node) Command(name string, args ...string) string {
	n.t.Helper()
	out, err := Run(n.t, nil, Binary(n.t), append([]string{"cluster", name, "--data", n.Dir}, args...)...)
	if err != nil {
		n.t.Fatalf("cluster %s: %v\n%s", name, err, out)
	}
	return strings.TrimSpace(out)
}

// CA is the file by which clients know the cluster.
func (n *Node) CA() string { return filepath.Join(n.Dir, trust.PublicFile) }

// TLS is the configuration of such a client.
func (n *Node) TLS() *tls.Config {
	roots, _ := trust.ReadPool(n.CA()) // it may be yet to come
	return &tls.Config{RootCAs: roots, ServerName: "localhost"}
}

// DSNAs is the connection string for USER:PASSWORD.
func (n *Node) DSNAs(who, database string) string {
	return "postgres://" + who + "@" + n.SQL + "/" + database + "?sslmode=verify-full&sslrootcert=" + n.CA()
}
