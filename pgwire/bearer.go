package pgwire

import (
	"encoding/json"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"
)

// OAUTHBEARER, as PostgreSQL 18 has it (RFC 7628). It has no final message of the server.

// BearerToken asks for a token. It returns "" for a client that has none, and wants to learn where it gets one.
func (c *Candidate) BearerToken() (string, error) {
	const mechanism = "OAUTHBEARER"
	_, first, err := c.beginSASL(mechanism)
	if err != nil {
		return "", err
	}
	fields := strings.Split(first, "\x01") // a header, pairs of key=value, and two that are empty
	if fields[0] != "n,," && fields[0] != "y,," || !strings.HasSuffix(first, "\x01\x01") {
		return "", protocolError("malformed OAUTHBEARER message")
	}
	for _, field := range fields[1:] {
		if value, is := strings.CutPrefix(field, "auth="); is {
			if scheme, token, _ := strings.Cut(value, " "); strings.EqualFold(scheme, "Bearer") {
				return strings.TrimLeft(token, " "), nil
			}
			return "", nil
		}
	}
	return "", protocolError("malformed OAUTHBEARER message")
}

// RefuseToken follows BearerToken. It tells the client of the issuer's configuration and of the scope that a token needs.
func (c *Candidate) RefuseToken(configuration, scope string) error {
	text, _ := json.Marshal(map[string]string{"status": "invalid_token", "openid-configuration": configuration, "scope": scope}) // strings
	_, err := c.ask(&pgproto3.AuthenticationSASLContinue{Data: text})
	return err
}
