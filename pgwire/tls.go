package pgwire

import (
	"bytes"
	"crypto/tls"
	"io"
	"net"
)

const (
	tlsHandshake      = 0x16         // the first byte of a client that begins with TLS, as those of PostgreSQL 17 may
	protocolName      = "postgresql" // for ALPN
	handshakeBytesMax = 32 << 10
)

// beneath is a connection under TLS, with the bytes that were read of it before.
type beneath struct {
	net.Conn
	from io.Reader
}

func (b *beneath) Read(p []byte) (int, error) { return b.from.Read(p) }

// encrypt has the handshake. Plain text that was sent along with the request for it is no handshake, and ends the connection.
func (c *Candidate) encrypt(config *tls.Config, begun []byte) error {
	config.NextProtos = []string{protocolName}
	under := &beneath{c.conn, io.LimitReader(io.MultiReader(bytes.NewReader(begun), c.conn), handshakeBytesMax)}
	secure := tls.Server(under, config)
	if err := secure.Handshake(); err != nil {
		return err
	}
	under.from, c.conn, c.TLS, c.certificate = under.Conn, secure, new(secure.ConnectionState()), config.Certificates[0].Leaf
	if begun != nil && c.TLS.NegotiatedProtocol != protocolName {
		return protocolError("received direct SSL connection request without ALPN protocol negotiation extension")
	}
	return nil
}

// socket returns what a connection is over.
func socket(c net.Conn) net.Conn {
	if secure, ok := c.(*tls.Conn); ok {
		return secure.NetConn().(*beneath).Conn
	}
	return c
}
