package pgwire

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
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
	c.TLS.VerifiedChains = verifyClient(c.TLS.PeerCertificates, config.ClientCAs)
	if begun != nil && c.TLS.NegotiatedProtocol != protocolName {
		return protocolError("received direct SSL connection request without ALPN protocol negotiation extension")
	}
	return nil
}

// verifyClient returns the chains from a client's certificate to trusted roots. A certificate
// without any does not end the connection: it counts as none, and a password may do.
func verifyClient(shown []*x509.Certificate, roots *x509.CertPool) [][]*x509.Certificate {
	if len(shown) == 0 || roots == nil {
		return nil
	}
	between := x509.NewCertPool()
	for _, c := range shown[1:] {
		between.AddCert(c)
	}
	chains, _ := shown[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: between, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})
	return chains
}

// socket returns what a connection is over.
func socket(c net.Conn) net.Conn {
	if secure, ok := c.(*tls.Conn); ok {
		return secure.NetConn().(*beneath).Conn
	}
	return c
}
