package pgwire

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/xdg-go/scram"

	"polyreme/pgsql/auth/password"
)

// Candidate is a client that has yet to prove who it is. Each method asks it for the password of a verifier,
// and tells whether it knows it. https://www.postgresql.org/docs/15/sasl-authentication.html
type Candidate struct {
	Startup
	conn        net.Conn
	certificate *x509.Certificate // the server's, with TLS
	proof       []byte            // its last word in SCRAM
}

// Local is the RemoteAddr of a client of the Unix socket.
const Local = "[local]"

// answerBytesMax bounds what it may send at once, as in PostgreSQL. A token may be that long.
const answerBytesMax = 65535

func (c *Candidate) send(m pgproto3.BackendMessage) error {
	b, err := m.Encode(nil)
	if err == nil {
		_, err = c.conn.Write(b)
	}
	return err
}

func (c *Candidate) ask(m pgproto3.BackendMessage) ([]byte, error) {
	var head [5]byte
	if err := c.send(m); err != nil {
		return nil, err
	}
	if _, err := io.ReadFull(c.conn, head[:]); err != nil {
		return nil, err
	}
	size := int64(binary.BigEndian.Uint32(head[1:])) - 4
	if head[0] != 'p' {
		return nil, protocolError(fmt.Sprint("expected password response, got message type ", head[0]))
	}
	if size < 0 || size > answerBytesMax {
		return nil, protocolError("invalid message length")
	}
	body := make([]byte, size)
	_, err := io.ReadFull(c.conn, body)
	return body, err
}

// beginSASL offers some mechanisms, and returns the one that the client has chosen, with its first message.
func (c *Candidate) beginSASL(offered ...string) (chosen, first string, err error) {
	body, err := c.ask(&pgproto3.AuthenticationSASL{AuthMechanisms: offered})
	if err != nil {
		return "", "", err
	}
	chosen, body, _ = cutString(body)
	if !slices.Contains(offered, chosen) || len(body) < 5 || int(binary.BigEndian.Uint32(body)) != len(body)-4 {
		family, _, _ := strings.Cut(offered[0], "-")
		return "", "", protocolError("malformed " + family + " message")
	}
	return chosen, string(body[4:]), nil
}

// Password asks for the password itself.
func (c *Candidate) Password() (string, error) {
	body, err := c.ask(&pgproto3.AuthenticationCleartextPassword{})
	given, _, _ := cutString(body)
	return given, err
}

// Cleartext compares that with a verifier.
func (c *Candidate) Cleartext(verifier string) (bool, error) {
	given, err := c.Password()
	return given != "" && password.Fits(verifier, c.User, given), err
}

// MD5 asks for a digest of it.
func (c *Candidate) MD5(verifier string) (bool, error) {
	var m pgproto3.AuthenticationMD5Password
	rand.Read(m.Salt[:])
	body, err := c.ask(&m)
	return hmac.Equal(body, []byte(password.MD5(verifier[len("md5"):], string(m.Salt[:]))+"\x00")), err
}

const scramPlain, scramPlus = "SCRAM-SHA-256", "SCRAM-SHA-256-PLUS"

// SCRAM is RFC 7677, bound to the server's certificate if the client wants. The server's own proof tells
// that the client was right: it waits until the client is admitted.
func (c *Candidate) SCRAM(verifier string) (bool, error) {
	credentials, _ := password.Credentials(verifier)
	server, _ := scram.SHA256.NewServer(func(string) (scram.StoredCredentials, error) { return credentials, nil })
	offered, talk := []string{scramPlain}, server.NewConversation()
	if c.certificate != nil {
		if binding, err := scram.NewTLSServerEndpointBinding(&tls.ConnectionState{PeerCertificates: []*x509.Certificate{c.certificate}}); err == nil {
			offered, talk = []string{scramPlus, scramPlain}, server.NewConversationWithChannelBinding(binding)
		}
	}
	chosen, first, err := c.beginSASL(offered...)
	if err != nil {
		return false, err
	}
	answer, err := talk.Step(first)
	if err != nil || (chosen == scramPlus) != (first[0] == 'p') {
		return false, nil
	}
	body, err := c.ask(&pgproto3.AuthenticationSASLContinue{Data: []byte(answer)})
	if err != nil {
		return false, err
	}
	if answer, err = talk.Step(string(body)); err != nil || !talk.Valid() {
		return false, nil
	}
	c.proof = []byte(answer)
	return true, nil
}

// admit has the client prove who it is.
func (s *Server) admit(c *Candidate, first *startup) (err error) {
	const nameBytesMax = 63
	name := func(key string) string {
		value := first.parameters[key]
		delete(first.parameters, key)
		return strings.ToValidUTF8(value[:min(len(value), nameBytesMax)], "")
	}
	c.User, c.Parameters, c.RemoteAddr = name("user"), first.parameters, fmt.Sprint(c.conn.RemoteAddr())
	if relayed, ok := c.conn.(*Relayed); ok {
		c.RemoteAddr, c.TLS = relayed.Remote, relayed.TLS
	} else if c.Internal() || c.conn.LocalAddr().Network() == "unix" {
		c.RemoteAddr = Local
	}
	c.Database = cmp.Or(name("database"), c.User)
	if first.negotiate {
		_, err = c.conn.Write(appendNegotiation(nil, first))
	}
	ctx, done := context.WithTimeout(s.ctx, s.config.StartupTimeout)
	defer done()
	if err == nil && s.config.Admit != nil {
		c.Role, err = s.config.Admit(ctx, c)
	}
	if err == nil && c.proof != nil {
		err = c.send(&pgproto3.AuthenticationSASLFinal{Data: c.proof})
	}
	return err
}
