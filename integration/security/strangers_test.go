package security

import (
	"crypto/tls"
	"io"
	"net"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"polyreme/integration/harness"
)

func encoded(m pgproto3.FrontendMessage) string {
	b, _ := m.Encode(nil)
	return string(b)
}

func startup(user string) string {
	return encoded(&pgproto3.StartupMessage{ProtocolVersion: 3 << 16, Parameters: map[string]string{"user": user}})
}

// say sends bytes, over TLS if there is a configuration, and returns all that comes back.
func say(t *testing.T, addr string, config *tls.Config, bytes string) string {
	t.Helper()
	c, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if c.SetDeadline(time.Now().Add(30 * time.Second)); config != nil {
		c = tls.Client(c, config)
	}
	io.WriteString(c, bytes)
	answer, err := io.ReadAll(c)
	if e, ok := err.(net.Error); ok && e.Timeout() {
		t.Errorf("the connection stays open after %q", bytes)
	}
	return string(answer)
}

func TestBeforeAuthentication(t *testing.T) {
	t.Parallel()
	n := harness.StartSecure(t, 1).Nodes[0]
	direct := n.TLS()
	direct.NextProtos = []string{"postgresql"}
	first := func(mechanism, text string) string {
		return encoded(&pgproto3.SASLInitialResponse{AuthMechanism: "SCRAM-SHA-256" + mechanism, Data: []byte(text)})
	}
	replayed := first("", "n,,n=,r=abc") + encoded(&pgproto3.SASLResponse{Data: []byte("c=biws,r=abcdef,p=AAAA")})
	for sent, want := range map[string]string{
		encoded(&pgproto3.Query{String: "SELECT 1"}): "08P01", "p\x7f\xff\xff\xff": "08P01", "p\x00\x00\x00\x04": "08P01", first("", ""): "08P01",
		first("", "y,,n=,r=abc"): "28P01", first("-PLUS", "n,,n=,r=abc"): "28P01", first("-PLUS", "p=tls-unique,,n=,r=abc"): "28P01", replayed: "28P01",
	} {
		if got := say(t, n.SQL, direct, startup("postgres")+sent); !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %s", sent, got, want)
		}
	}
	salt := func(user string) string {
		return regexp.MustCompile(`s=.{24},i=4096`).FindString(say(t, n.SQL, direct, startup(user)+replayed))
	}
	if a := salt("nobody"); a == "" || a != salt("nobody") || a == salt("another") {
		t.Errorf("the salt %q tells that there is no such user", a)
	}
	if got := say(t, n.SQL, nil, encoded(&pgproto3.SSLRequest{})+startup("postgres")); strings.Contains(got, "SCRAM") {
		t.Errorf("plain text after the request for TLS was read: %q", got)
	}
	if got := say(t, n.SQL, n.TLS(), startup("postgres")); !strings.Contains(got, "ALPN") {
		t.Errorf("without ALPN: %q", got)
	}
	direct.MinVersion, direct.MaxVersion = tls.VersionTLS10, tls.VersionTLS11
	if got := say(t, n.SQL, direct, startup("postgres")) + say(t, n.Peer, n.TLS(), "PR"); got != "" {
		t.Errorf("TLS 1.1, or a peer without a certificate, gets %q", got)
	}
}

// TestSilentCrowd: those who connect and say nothing keep out neither clients nor nodes.
func TestSilentCrowd(t *testing.T) {
	nodes := harness.StartSecure(t, 2).Nodes
	nodes[1].Kill()
	for range 1500 {
		for _, addr := range []string{nodes[0].SQL, nodes[0].Peer, nodes[0].HTTP} {
			c, err := net.Dial("tcp", addr)
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
		}
	}
	nodes[1].Start()
	nodes[1].WaitReady()
	time.Sleep(time.Second) // for which a connection is safe
	nodes[0].WaitReady()
	nodes[0].MustQuery("CREATE TABLE t ()")
}
