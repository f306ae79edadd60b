package provider

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"

	"github.com/go-ldap/ldap/v3"

	"polyreme/pgsql/auth/hba"
)

// connectionsMax is how many connections a node has to one server at most. Further logins wait for their turn.
const connectionsMax = 16

// Bind has a directory check the password of a user. It asks the servers in turn until one gives a verdict.
func (p *Providers) Bind(ctx context.Context, d hba.Directory, user, password string) (failures error) {
	if password == "" { // RFC 4513 §5.1.2: a server may take that for an anonymous bind, and grant it.
		return denied("the password is empty")
	}
	for _, server := range d.Servers {
		err := p.bindAt(ctx, server, d, user, password)
		if err == nil || errors.Is(err, ErrDenied) {
			return err
		}
		failures = errors.Join(failures, fmt.Errorf("LDAP server %s: %w", server, err))
	}
	return failures
}

func (p *Providers) bindAt(ctx context.Context, server string, d hba.Directory, user, password string) error {
	ctx, done := context.WithTimeout(ctx, answerLimit)
	defer done()
	turns := entry(p, &p.turns, server, func() chan struct{} { return make(chan struct{}, connectionsMax) })
	select {
	case turns <- struct{}{}:
		defer func() { <-turns }()
	case <-ctx.Done():
		return errors.New("it has not answered the earlier logins")
	}
	socket, err := p.Dial(ctx, server)
	if err != nil {
		return err
	}
	defer socket.Close()
	defer context.AfterFunc(ctx, func() { socket.Close() })()
	conn, err := p.greet(socket, server, d)
	if err == nil {
		defer conn.Close()
		err = p.bindUser(conn, d, user, password)
	}
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("it has not answered within %v", answerLimit)
	}
	return err
}

// greet begins LDAP on a socket, with TLS if the rule asks for that.
func (p *Providers) greet(socket net.Conn, server string, d hba.Directory) (*ldap.Conn, error) {
	config, err := p.Files.tlsConfig()
	if err != nil {
		return nil, err
	}
	if config.ServerName, _, _ = net.SplitHostPort(server); d.TLS {
		secure := tls.Client(socket, config)
		if err := secure.Handshake(); err != nil {
			return nil, err
		}
		socket = secure
	}
	conn := ldap.NewConn(socket, d.TLS)
	conn.SetTimeout(answerLimit)
	if conn.Start(); d.StartTLS {
		if err := conn.StartTLS(config); err != nil {
			return nil, errors.Join(err, conn.Close())
		}
	}
	return conn, nil
}

func (p *Providers) bindUser(conn *ldap.Conn, d hba.Directory, user, password string) (err error) {
	dn := d.Prefix + ldap.EscapeDN(user) + d.Suffix
	if d.BaseDN != "" {
		if dn, err = p.findUser(conn, d, user); err != nil {
			return err
		}
	}
	err = conn.Bind(dn, password)
	if ldap.IsErrorAnyOf(err, ldap.LDAPResultInvalidCredentials, ldap.LDAPResultNoSuchObject, ldap.LDAPResultInvalidDNSyntax,
		ldap.LDAPResultInappropriateAuthentication, ldap.LDAPResultUnwillingToPerform, ldap.LDAPResultConstraintViolation) {
		return denied("bind as %q: %w", dn, err)
	}
	return err
}

var scopes = map[string]int{"base": ldap.ScopeBaseObject, "one": ldap.ScopeSingleLevel, "sub": ldap.ScopeWholeSubtree}

// findUser returns the DN of the only entry that fits a user's name.
func (p *Providers) findUser(conn *ldap.Conn, d hba.Directory, user string) (_ string, err error) {
	if d.BindDN != "" {
		if d.BindPassword == "" {
			d.BindPassword, err = p.Files.bindPassword()
		}
		if err == nil {
			err = conn.Bind(d.BindDN, d.BindPassword)
		}
		if err != nil {
			return "", fmt.Errorf("bind as ldapbinddn %q: %w", d.BindDN, err)
		}
	}
	const noAttributes = "1.1"
	filter := strings.ReplaceAll(d.Filter, "$username", ldap.EscapeFilter(user))
	found, err := conn.Search(&ldap.SearchRequest{BaseDN: d.BaseDN, Scope: scopes[d.Scope], Filter: filter, Attributes: []string{noAttributes}, SizeLimit: 2})
	switch {
	case ldap.IsErrorWithCode(err, ldap.LDAPResultSizeLimitExceeded), err == nil && len(found.Entries) > 1:
		return "", denied("the search for %s finds several entries", filter)
	case err != nil:
		return "", fmt.Errorf("search for %s: %w", filter, err)
	case len(found.Entries) == 0:
		return "", denied("the search for %s finds no entry", filter)
	}
	return found.Entries[0].DN, nil
}

func (f Files) bindPassword() (string, error) {
	if f.LDAPPassword == "" {
		return "", errors.New("it has no password: start the node with --ldap-password-file")
	}
	text, err := os.ReadFile(f.LDAPPassword)
	if err != nil {
		return "", fmt.Errorf("read --ldap-password-file: %w", err)
	}
	return strings.TrimRight(string(text), "\r\n"), nil
}
