package security

import (
	"crypto/tls"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"polyreme/cluster/trust"
	"polyreme/integration/harness"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// writeCertificate returns a file with a certificate and its key.
func writeCertificate(t *testing.T, c tls.Certificate) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "own.pem")
	if err := os.WriteFile(file, slices.Concat(trust.PEM(c)), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// TestExpiryIsSaid: the log, the status and the metrics tell of a certificate weeks before it ends.
func TestExpiryIsSaid(t *testing.T) {
	t.Parallel()
	n := harness.StartSecure(t, 1).Nodes[0]
	ca := must(trust.NewAuthority())
	own := writeCertificate(t, must(ca.Node(nil, 20*24*time.Hour)))
	n.Stop()
	n.Args = []string{"--peer-cert", own, "--peer-key", own, "--peer-ca", writeCertificate(t, ca[0])}
	n.Start()
	n.WaitReady()
	const warning = "the certificate of --peer-cert expires at"
	if status := n.Command("status", "--http-addr", n.HTTP); !strings.Contains(status, warning) || !strings.Contains(n.Log(), warning) {
		t.Errorf("the status or the log lacks the warning:\n%s", status)
	}
	metrics, _, err := n.Get("/metrics")
	for _, want := range []string{"polyreme_warnings 1\n", `polyreme_certificate_expiry_timestamp_seconds{certificate="peer-cert"} `} {
		if !strings.Contains(metrics, want) {
			t.Errorf("the metrics lack %q: %v", want, err)
		}
	}
}
