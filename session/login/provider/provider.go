// Package provider asks other servers who a client is: an LDAP directory, or an issuer of OpenID Connect tokens.
// docs/decisions/0110.
//
// A provider that is down or silent delays only the logins that need it, and each of these for a bounded time. No lock is
// held while a provider is asked.
package provider

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"time"
)

// answerLimit is how long one server may take for all that one login needs of it.
const answerLimit = 5 * time.Second

// ErrDenied is within the error for a wrong password or token. Any other error is a fault of the provider or of the rule.
var ErrDenied = errors.New("denied")

func denied(format string, args ...any) error {
	return fmt.Errorf("%w: %w", ErrDenied, fmt.Errorf(format, args...))
}

// Files are what a node has for its providers. They are read whenever they are needed, so they may be replaced.
type Files struct {
	CA           string // has further CAs to trust; "" for none
	LDAPPassword string // has the password of a rule that has ldapbinddn and no ldapbindpasswd; "" for none
}

// Check makes sure that the files can be used.
func (f Files) Check() error {
	_, err := f.tlsConfig()
	if err == nil && f.LDAPPassword != "" {
		_, err = f.bindPassword()
	}
	return err
}

func (f Files) tlsConfig() (*tls.Config, error) {
	if f.CA == "" {
		return new(tls.Config), nil
	}
	certificates, err := os.ReadFile(f.CA)
	if err != nil {
		return nil, fmt.Errorf("read --login-ca: %w", err)
	}
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if !roots.AppendCertsFromPEM(certificates) {
		return nil, fmt.Errorf("--login-ca: %s has no certificate in PEM", f.CA)
	}
	return &tls.Config{RootCAs: roots}, nil
}

// Providers is how one node reaches all of them. Its methods may be called from any goroutine.
type Providers struct {
	Files Files
	Dial  func(ctx context.Context, addr string) (net.Conn, error)

	mu      sync.Mutex // guards the maps, which have an entry for each address that a rule has named
	turns   map[string]chan struct{}
	keySets map[string]*keySet
}

// entry returns the value of a key in one of the maps, and makes it at first.
func entry[V any](p *Providers, all *map[string]V, key string, fresh func() V) V {
	p.mu.Lock()
	defer p.mu.Unlock()
	if *all == nil {
		*all = map[string]V{}
	}
	if _, there := (*all)[key]; !there {
		(*all)[key] = fresh()
	}
	return (*all)[key]
}
