package provider

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"

	"polyreme/pgsql/auth/hba"
)

// algorithms have public keys. A token without a signature, or with a shared secret, is refused.
var algorithms = []jose.SignatureAlgorithm{
	jose.RS256, jose.RS384, jose.RS512, jose.PS256, jose.PS384, jose.PS512, jose.ES256, jose.ES384, jose.ES512, jose.EdDSA,
}

// clockSlack is by how much the clocks of the issuer and of the node may differ.
const clockSlack = 30 * time.Second

// Identify checks the signature, the issuer, the audience, the times and the scope of a token. It returns the values of the
// claim that names its holder, which may be a list of groups.
func (p *Providers) Identify(ctx context.Context, i hba.Issuer, text string) (names []string, _ error) {
	token, err := jwt.ParseSigned(text, algorithms)
	if err != nil {
		return nil, denied("the token is not a JWT that is signed with a public key")
	}
	keys, err := p.keysOf(ctx, i.URL, token.Headers[0].KeyID)
	if err != nil {
		return nil, err
	}
	var standard jwt.Claims
	var all map[string]json.RawMessage
	if !slices.ContainsFunc(keys, func(key jose.JSONWebKey) bool { return token.Claims(key, &standard, &all) == nil }) {
		return nil, denied("no key of %s has signed the token", i.URL)
	}
	if err := standard.ValidateWithLeeway(jwt.Expected{Issuer: i.URL, AnyAudience: jwt.Audience{i.Audience}}, clockSlack); err != nil {
		return nil, denied("%w", err)
	}
	granted := strings.Fields(strings.Join(append(valuesOf(all["scope"]), valuesOf(all["scp"])...), " "))
	for _, scope := range strings.Fields(i.Scope) {
		if !slices.Contains(granted, scope) && !slices.Contains(protocolScopes, scope) {
			return nil, denied("the token lacks the scope %q", scope)
		}
	}
	switch names = valuesOf(all[i.Claim]); {
	case standard.Expiry == nil:
		return nil, denied("the token never expires")
	case i.Claim == "email" && strings.Trim(string(all["email_verified"]), `"`) == "false":
		return nil, denied("the issuer has not verified the token's email")
	case len(names) == 0:
		return nil, denied("the token has no claim %q", i.Claim)
	}
	return names, nil
}

// protocolScopes say what a token is to contain, and grant nothing. Many issuers do not repeat them in the token.
var protocolScopes = []string{"openid", "profile", "email", "offline_access"}

// valuesOf reads a claim that is a string or a list of strings.
func valuesOf(claim json.RawMessage) []string {
	var values jwt.Audience // which has that form
	if json.Unmarshal(claim, &values) != nil {
		return nil
	}
	return slices.DeleteFunc(values, func(v string) bool { return v == "" })
}
