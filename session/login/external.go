package login

import (
	"context"
	"errors"
	"net/netip"
	"slices"

	"polyreme/pgsql/auth/hba"
	"polyreme/pgsql/catalog"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/session/login/provider"
)

// byDirectory is the method ldap.
func (g *Gate) byDirectory(ctx context.Context, rule *hba.Rule, c *pgwire.Candidate, from netip.Addr) error {
	password, err := c.Password()
	if err != nil {
		return err
	}
	who := guesser{from, c.User}
	if g.guesses.charge(who, true) >= guessesQueued*guessTime { // A guess that gets no answer is kept from the directory, too.
		return errTooManyGuesses
	}
	directory, _ := rule.Directory()
	cause := g.Providers.Bind(ctx, directory, c.User, password)
	if err := g.guesses.hold(ctx, who, !errors.Is(cause, provider.ErrDenied)); err != nil {
		return err
	}
	return g.verdict(c, "LDAP", cause)
}

// byToken is the method oauth.
func (g *Gate) byToken(ctx context.Context, s *catalog.Shared, rule *hba.Rule, c *pgwire.Candidate) error {
	const method = "OAuth bearer"
	issuer, _ := rule.Issuer()
	ask := c.BearerToken
	if issuer.AsPassword {
		ask = c.Password
	}
	token, err := ask()
	if err != nil {
		return err
	}
	var names []string
	if token != "" {
		names, err = g.Providers.Identify(ctx, issuer, token)
	}
	if err == nil && slices.ContainsFunc(names, func(name string) bool { return mayBe(s, rule, name, c.User) }) {
		g.Logger.Info("token accepted", "remote", c.RemoteAddr, "user", c.User, "issuer", issuer.URL, issuer.Claim, names)
		return nil
	}
	if !issuer.AsPassword && (err == nil || errors.Is(err, provider.ErrDenied)) {
		if err := c.RefuseToken(provider.DiscoveryURL(issuer.URL), issuer.Scope); err != nil {
			g.Logger.Debug("client has left", "remote", c.RemoteAddr, "err", err) // Some do not wait for the end.
		}
	}
	if token == "" { // libpq first comes without one, to learn where it gets one.
		return errFailed(method, c.User)
	} else if err == nil {
		err = errors.Join(provider.ErrDenied, errors.New("the holder of the token may not be this user"))
	}
	return g.verdict(c, method, err)
}

func errFailed(method, user string) *pgerr.Error {
	return pgerr.New(pgerr.InvalidAuthorizationSpec, "%s authentication failed for user \"%s\"", method, user)
}

// verdict logs why a provider has not vouched for a client, and returns what the client is told.
func (g *Gate) verdict(c *pgwire.Candidate, method string, cause error) error {
	if cause == nil {
		return nil
	} else if !errors.Is(cause, provider.ErrDenied) {
		g.Logger.Error("the provider of logins cannot be asked", "method", method, "user", c.User, "err", cause)
		return errFailed(method, c.User).WithDetail("The provider of logins cannot be asked. The server's log says why.")
	}
	g.Logger.Warn("login denied", "method", method, "remote", c.RemoteAddr, "user", c.User, "why", cause)
	return errFailed(method, c.User)
}
