package trust

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"
)

// Files are certificates that an operator brings, in the place of the authority's. They are read again when they change.
type Files struct {
	Cert, Key string
	CA        string // of those at the other end
	CRL       string // the revocation lists of that CA
}

// nodeLife is how long a node's certificate is valid. It makes the next when half of that is over.
const nodeLife = 90 * 24 * time.Hour

// Keeper has the certificates of a node. Its methods may be called from any goroutine.
type Keeper struct {
	Hosts          []string // by which clients know the node
	Clients, Peers Files
	Logger         *slog.Logger

	clock func() time.Time // of a test; nil is the machine's

	mu        sync.Mutex // guards what follows
	authority Authority
	sides     map[Files]side
}

// side is what a node shows, and whom it believes.
type side struct {
	certificate tls.Certificate
	others      *x509.CertPool
	roots       []*x509.Certificate // those in others, if they are from a file
	revocations []*x509.RevocationList
	stamp       string    // of the files
	made        time.Time // by the time of day, as certificates count
	unread      error     // why the files are not what is used
}

// Authority returns the cluster's.
func (k *Keeper) Authority() Authority {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.authority
}

// Adopt makes an authority the node's, before anything else and at a rotation.
func (k *Keeper) Adopt(a Authority) (err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	sides := map[Files]side{}
	for _, f := range []Files{k.Clients, k.Peers, {}} {
		if sides[f], err = k.read(a, f); err != nil {
			return err
		}
	}
	k.authority, k.sides = a, sides
	return nil
}

func (f Files) stamp() (text string) {
	for _, path := range []string{f.Cert, f.Key, f.CA, f.CRL} {
		if info, err := os.Stat(path); err == nil {
			text += fmt.Sprint(info.ModTime(), info.Size())
		}
	}
	return text
}

func (k *Keeper) read(a Authority, f Files) (s side, err error) {
	s = side{others: a.Pool(), stamp: f.stamp(), made: k.now()}
	if f.Cert+f.Key == "" {
		s.certificate, err = a.nodeAt(s.made, k.Hosts, nodeLife)
	} else if s.certificate, err = tls.LoadX509KeyPair(f.Cert, f.Key); err != nil {
		err = fmt.Errorf("certificate %q with key %q: %w", f.Cert, f.Key, err)
	}
	if err == nil && f.CA != "" {
		s.roots, err = readRoots(f.CA)
		s.others = poolOf(s.roots)
	}
	if err == nil && f.CRL != "" {
		s.revocations, err = readRevocations(f.CRL)
	}
	return s, err
}

// ReadPool reads a file of certificates.
func ReadPool(path string) (*x509.CertPool, error) {
	roots, err := readRoots(path)
	if err != nil {
		return nil, err
	}
	return poolOf(roots), nil
}

func readRoots(path string) (roots []*x509.Certificate, _ error) {
	text, err := os.ReadFile(path)
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if root, err := x509.ParseCertificate(block.Bytes); err == nil {
			roots = append(roots, root)
		}
	}
	if len(roots) == 0 {
		return nil, cmp.Or(err, fmt.Errorf("%s has no certificates", path))
	}
	return roots, nil
}

func poolOf(roots []*x509.Certificate) *x509.CertPool {
	pool := x509.NewCertPool()
	for _, root := range roots {
		pool.AddCert(root)
	}
	return pool
}

// now returns the time of day, without the monotonic reading that would hide a jump of the clock.
func (k *Keeper) now() time.Time {
	if k.clock != nil {
		return k.clock().Round(0)
	}
	return time.Now().Round(0)
}

func (k *Keeper) side(f Files) side {
	k.mu.Lock()
	defer k.mu.Unlock()
	old := k.sides[f]
	// The age is negative when the clock was set back: then the certificate may not be valid yet.
	if age := k.now().Sub(old.made); age < 0 || age > nodeLife/2 || old.stamp != f.stamp() {
		if err := k.renewLocked(f); err != nil {
			k.Logger.Warn("the certificates stay those of before", "err", err)
		}
	}
	return k.sides[f]
}

// renewLocked reads the files of one side again. If that fails, the side keeps its certificates.
func (k *Keeper) renewLocked(f Files) error {
	old := k.sides[f]
	next, err := k.read(k.authority, f)
	if err != nil {
		next.certificate, next.others, next.roots, next.revocations, next.unread = old.certificate, old.others, old.roots, old.revocations, err
	}
	k.sides[f] = next
	return err
}

// Reload reads all files again, even those whose time and size have not changed. Open connections are not affected.
func (k *Keeper) Reload() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	return errors.Join(k.renewLocked(k.Clients), k.renewLocked(k.Peers))
}

// ForClients configures one connection of the SQL or the HTTP port. A client's certificate is asked for
// and not verified: libpq shows whichever it finds in the user's home, also when it has a password.
func (k *Keeper) ForClients() *tls.Config {
	s := k.side(k.Clients)
	return &tls.Config{
		Certificates: []tls.Certificate{s.certificate}, ClientCAs: s.others, ClientAuth: tls.RequestClientCert,
		MinVersion: tls.VersionTLS12, SessionTicketsDisabled: true,
		CipherSuites: []uint16{
			tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, tls.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256,
			tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384, tls.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
		},
	}
}
