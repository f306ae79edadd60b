// Package login decides what a client has to prove before it gets a session, and with which settings
// that begins. docs/security.md.
package login

import (
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"log/slog"
	"math/big"
	"net/netip"
	"slices"
	"strings"
	"time"

	"polyreme/pgsql/auth/hba"
	"polyreme/pgsql/auth/password"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/settings"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/session/login/provider"
)

// The rules of a cluster that has none of its own.
const (
	TrustAll  = "host all all all trust"
	Passwords = "hostssl all all all scram-sha-256"
)

// Gate is that of one node.
type Gate struct {
	Default    string        // rules
	TrustLocal bool          // superusers on this machine, whatever the rules say
	Secret     func() string // the same on all nodes, and unknown to strangers
	// Revoked, if set, tells whether a revocation list of the node has a certificate.
	Revoked   func(*x509.Certificate) bool
	Providers provider.Providers
	Logger    *slog.Logger
	guesses   guesses
}

// Rules returns those in force. They were checked when they were set.
func (g *Gate) Rules(s *catalog.Shared) []hba.Rule {
	rules, _ := hba.Parse(cmp.Or(s.Setting(settings.HBA), g.Default))
	return rules
}

// Admit has a client prove who it is, and returns its role. Until it has, it learns nothing of which roles there are.
func (g *Gate) Admit(ctx context.Context, s *catalog.Shared, c *pgwire.Candidate) (oid uint32, err error) {
	role, from := cmp.Or(s.Role(c.User), &catalog.Role{Name: c.User}), addressOf(c.RemoteAddr)
	if trusted := c.Internal() || g.TrustLocal && from.IsLoopback() && role.Superuser; !trusted {
		err = g.challenge(ctx, s, c, role, from)
	}
	switch {
	case err != nil:
	case role.OID == 0:
		err = refusal("role \"%s\" does not exist", c.User)
	case !role.CanLogin:
		err = refusal("role \"%s\" is not permitted to log in", c.User)
	}
	if strings.HasPrefix(pgerr.Code(err), "28") {
		g.Logger.Warn("client refused", "remote", c.RemoteAddr, "err", err)
	}
	return role.OID, err
}

func addressOf(remote string) netip.Addr {
	if remote == pgwire.Local {
		return netip.AddrFrom4([4]byte{127, 0, 0, 1})
	}
	a, _ := netip.ParseAddrPort(remote)
	return a.Addr().Unmap().WithZone("")
}

func refusal(format string, args ...any) error {
	return pgerr.New(pgerr.InvalidAuthorizationSpec, format, args...)
}

func (g *Gate) challenge(ctx context.Context, s *catalog.Shared, c *pgwire.Candidate, role *catalog.Role, from netip.Addr) error {
	private := c.TLS != nil || c.RemoteAddr == pgwire.Local // nobody can listen to a socket
	client := hba.Client{User: c.User, Database: c.Database, Addr: from, TLS: private, MemberOf: func(name string) bool {
		return s.Role(name) != nil && slices.Contains(s.Memberships(role.OID), s.Role(name).OID)
	}}
	rules, encryption := g.Rules(s), map[bool]string{true: "SSL encryption", false: "no encryption"}
	at, who := slices.IndexFunc(rules, client.Meets), fmt.Sprintf(`host "%s", user "%s", database "%s", %s`, from, c.User, c.Database, encryption[client.TLS])
	if at < 0 {
		return refusal("no pg_hba.conf entry for %s", who)
	}
	rule := &rules[at]
	if rule.Method == hba.Reject {
		return refusal("pg_hba.conf rejects connection for %s", who)
	}
	if err := g.checkCertificate(s, rule, c); err != nil || rule.Method == hba.Trust {
		return err
	}
	switch c.Proved = rule.Method + ":" + c.User; rule.Method {
	case hba.Cert:
		c.Proved = rule.Method + ":" + c.TLS.PeerCertificates[0].Subject.String()
		return nil
	case hba.LDAP:
		return g.byDirectory(ctx, rule, c, from)
	case hba.OAuth:
		return g.byToken(ctx, s, rule, c)
	}
	return g.prove(ctx, role, from, func(verifier, mock string) (bool, error) {
		switch old := password.IsMD5(verifier); {
		case rule.Method == hba.Password:
			return c.Cleartext(verifier)
		case old && rule.Method == hba.MD5:
			return c.MD5(verifier)
		case old:
			return c.SCRAM(mock)
		}
		return c.SCRAM(verifier)
	})
}

// ByPassword returns the role of a client of the HTTP port.
func (g *Gate) ByPassword(ctx context.Context, s *catalog.Shared, remote, user, given string) (*catalog.Role, error) {
	role := cmp.Or(s.Role(user), &catalog.Role{Name: user})
	return role, g.prove(ctx, role, addressOf(remote), func(verifier, _ string) (bool, error) {
		return password.Fits(verifier, user, given) && role.CanLogin, nil
	})
}

// prove asks for a password. A role that has none, or is none, gets a verifier that looks like any other
// and is the same on all nodes.
func (g *Gate) prove(ctx context.Context, role *catalog.Role, from netip.Addr, ask func(verifier, mock string) (bool, error)) error {
	mock := password.Mock(g.Secret() + role.Name)
	right, err := ask(cmp.Or(role.Password, mock), mock)
	if err != nil {
		return err
	}
	right = right && (role.ValidUntil.IsNull() || raftlog.Microseconds(time.Now()) <= role.ValidUntil.Int64())
	if err := g.guesses.hold(ctx, guesser{from, role.Name}, right); err != nil || right {
		return err
	}
	return pgerr.New("28P01", "password authentication failed for user \"%s\"", role.Name)
}

func (g *Gate) checkCertificate(s *catalog.Shared, rule *hba.Rule, c *pgwire.Candidate) error {
	if rule.Method != hba.Cert && rule.Option("clientcert") == "" {
		return nil
	}
	if c.TLS == nil || len(c.TLS.VerifiedChains) == 0 {
		return refusal("connection requires a valid client certificate")
	}
	revoked, _ := hba.ParseSerials(s.Setting(settings.Revoked))
	if slices.ContainsFunc(slices.Concat(c.TLS.VerifiedChains...), func(link *x509.Certificate) bool {
		return g.Revoked != nil && g.Revoked(link) || slices.ContainsFunc(revoked, func(serial *big.Int) bool { return serial.Cmp(link.SerialNumber) == 0 })
	}) {
		return refusal("the client certificate is revoked")
	}
	subject := c.TLS.PeerCertificates[0].Subject
	name := subject.CommonName
	if rule.Option("clientname") == "DN" {
		name = subject.String()
	}
	if anyName := rule.Method != hba.Cert && rule.Option("clientcert") == "verify-ca"; !anyName && !mayBe(s, rule, name, c.User) {
		return refusal("certificate authentication failed for user \"%s\"", c.User)
	}
	return nil
}

// mayBe tells whether the name in a certificate or a token may log in as a user, by the map of a rule if that has one.
func mayBe(s *catalog.Shared, rule *hba.Rule, name, user string) bool {
	which := rule.Option("map")
	if which == "" {
		return name == user
	}
	all, _ := hba.ParseMaps(s.Setting(settings.Ident))
	return slices.ContainsFunc(all, func(m hba.Mapping) bool { return m.Map == which && m.Allows(name, user) })
}
