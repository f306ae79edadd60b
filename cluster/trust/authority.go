// Package trust is the certificate authority of a cluster, and the TLS between its nodes. Each node has the
// authority's key, as it has all data, and signs its own certificate: who may have one is decided when it
// joins, by a token. docs/security.md, docs/decisions/0045.
package trust

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"polyreme/raftlog/atrest"
	"polyreme/raftlog/durable"
)

const (
	authorityLife = 20 * 365 * 24 * time.Hour
	clockSlack    = 24 * time.Hour // that a certificate is valid before it is made
)

// Authority is the roots that are trusted, with their keys. The first signs.
type Authority []tls.Certificate

// NewAuthority makes one of one root. The root is valid long before it is made, too: unlike a
// node's certificate it cannot be made anew when the clock turns out to have been ahead.
func NewAuthority() (Authority, error) {
	now := time.Now()
	root, err := Authority{}.sign(&x509.Certificate{
		Subject: pkix.Name{CommonName: "Polyreme CA " + rand.Text()[:8]}, IsCA: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign,
	}, now.Add(-authorityLife), now.Add(authorityLife))
	return Authority{root}, err
}

func (a Authority) sign(template *x509.Certificate, from, until time.Time) (c tls.Certificate, err error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return c, err
	}
	template.NotBefore, template.NotAfter, template.BasicConstraintsValid = from, until, true
	template.KeyUsage |= x509.KeyUsageDigitalSignature
	signer := tls.Certificate{Leaf: template, PrivateKey: key}
	if len(a) > 0 {
		signer = a[0]
	}
	der, err := x509.CreateCertificate(rand.Reader, template, signer.Leaf, &key.PublicKey, signer.PrivateKey)
	if err != nil {
		return c, err
	}
	c.Certificate, c.PrivateKey = append([][]byte{der}, signer.Certificate...), key
	c.Leaf, err = x509.ParseCertificate(der)
	return c, err
}

// Node makes the certificate of a node that has some names and addresses. It has no common name: it is no role's.
func (a Authority) Node(hosts []string, life time.Duration) (tls.Certificate, error) {
	return a.nodeAt(time.Now(), hosts, life)
}

func (a Authority) nodeAt(now time.Time, hosts []string, life time.Duration) (tls.Certificate, error) {
	t := &x509.Certificate{Subject: pkix.Name{Organization: []string{"Polyreme node"}}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			t.IPAddresses = append(t.IPAddresses, ip)
		}
		t.DNSNames = append(t.DNSNames, host) // where libpq before 15 looks for addresses, too
	}
	return a.sign(t, now.Add(-clockSlack), now.Add(life))
}

// Client makes the certificate of a role.
func (a Authority) Client(role string, life time.Duration) (tls.Certificate, error) {
	t := &x509.Certificate{Subject: pkix.Name{CommonName: role}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}
	return a.sign(t, time.Now().Add(-clockSlack), time.Now().Add(life))
}

// Pool has the roots.
func (a Authority) Pool() *x509.CertPool {
	pool := x509.NewCertPool()
	for _, root := range a {
		pool.AddCert(root.Leaf)
	}
	return pool
}

// PEM returns a certificate and its key as files have them.
func PEM(c tls.Certificate) (certificate, key []byte) {
	der, _ := x509.MarshalPKCS8PrivateKey(c.PrivateKey) // it is one that x509 has signed with
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Leaf.Raw}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
}

// Encode returns the roots for everybody, and each with its key for nodes.
func (a Authority) Encode() (public, secret []byte) {
	for _, root := range a {
		certificate, key := PEM(root)
		public, secret = append(public, certificate...), slices.Concat(secret, certificate, key, []byte("\n"))
	}
	return public, secret
}

// Decode reads the latter.
func Decode(secret []byte) (a Authority, err error) {
	for pair := range bytes.SplitSeq(bytes.TrimSpace(secret), []byte("\n\n")) {
		root, err := tls.X509KeyPair(pair, pair)
		if err != nil {
			return nil, err
		}
		a = append(a, root)
	}
	return a, nil
}

// Where a data directory has them.
const (
	Dir        = "tls"
	PublicFile = Dir + "/ca.crt"
	SecretFile = Dir + "/ca.key"
)

// Load reads the authority of a data directory, whose files have a key or are plain; nil where it has none.
func Load(dir string, key *atrest.Key) (a Authority, err error) {
	secret, err := key.ReadFile(filepath.Join(dir, SecretFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if errors.Is(err, atrest.ErrNotAuthentic) {
		return nil, fmt.Errorf("read %s: %w: remove %s, and start the node with --secure, --join and a new token", filepath.Join(dir, SecretFile), err, filepath.Join(dir, Dir))
	}
	if err == nil {
		a, err = Decode(secret)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w: copy it from another node", filepath.Join(dir, SecretFile), err)
	}
	return a, nil
}

// Save makes it that of a data directory.
func (a Authority) Save(dir string, key *atrest.Key) error {
	public, secret := a.Encode()
	return errors.Join(os.MkdirAll(filepath.Join(dir, Dir), 0o700), durable.WriteFile(filepath.Join(dir, PublicFile), public),
		key.WriteFile(filepath.Join(dir, SecretFile), secret), durable.SyncDir(dir))
}
