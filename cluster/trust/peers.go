package trust

import (
	"bufio"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// joinProtocol is what a node without a certificate names (ALPN). It sends a line with its token, and
	// gets the authority, or a text that says why not.
	joinProtocol   = "polyreme-join"
	joinBytesMax   = 64 << 10
	joinLimit      = 20 * time.Second
	handshakeLimit = 5 * time.Second
	handshakesMax  = 64 // under way: one more ends the oldest
)

// Dialer connects to an address.
type Dialer = func(ctx context.Context, addr string) (net.Conn, error)

// verifyNode tells why certificates are not those of a node. Their names do not count: addresses change.
func verifyNode(shown []*x509.Certificate, roots *x509.CertPool) error {
	if len(shown) == 0 {
		return errors.New("no certificate")
	}
	between := x509.NewCertPool()
	for _, c := range shown[1:] {
		between.AddCert(c)
	}
	if !slices.Contains(shown[0].ExtKeyUsage, x509.ExtKeyUsageServerAuth) {
		return errors.New("the certificate is a client's, not a node's")
	}
	_, err := shown[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: between})
	if errors.As(err, new(x509.UnknownAuthorityError)) {
		return errors.New("the certificate is of another cluster")
	}
	return err
}

func (k *Keeper) forPeers() *tls.Config {
	s := k.side(k.Peers)
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{s.certificate}, ClientAuth: tls.RequestClientCert, SessionTicketsDisabled: true,
		InsecureSkipVerify: true, // of names
		VerifyConnection: func(c tls.ConnectionState) error {
			if c.NegotiatedProtocol == joinProtocol {
				return nil
			}
			return verifyNode(c.PeerCertificates, s.others)
		},
	}
}

// link is a connection between nodes. It closes without a last word, for which the other may not listen.
type link struct{ *tls.Conn }

func (l link) Close() error { return l.NetConn().Close() }

func connect(ctx context.Context, dial Dialer, addr string, config *tls.Config) (net.Conn, error) {
	raw, err := dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	c := link{tls.Client(raw, config)}
	if err := c.HandshakeContext(ctx); err != nil {
		c.Close()
		return nil, fmt.Errorf("TLS with %s: %w", addr, err)
	}
	return c, nil
}

// Dial returns how to reach other nodes, over dial.
func (k *Keeper) Dial(dial Dialer) Dialer {
	return func(ctx context.Context, addr string) (net.Conn, error) {
		return connect(ctx, dial, addr, k.forPeers())
	}
}

// Enrol gets the authority from the node at an address, which is shown the token only if it is of its cluster.
func Enrol(ctx context.Context, dial Dialer, addr string, token Token) (Authority, error) {
	ctx, done := context.WithTimeout(ctx, handshakeLimit)
	defer done()
	c, err := connect(ctx, dial, addr, &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: []string{joinProtocol}, InsecureSkipVerify: true, // of names
		VerifyConnection: func(c tls.ConnectionState) error {
			roots := x509.NewCertPool()
			if last := c.PeerCertificates[len(c.PeerCertificates)-1]; sha256.Sum256(last.Raw) == token.Root {
				roots.AddCert(last)
			}
			return verifyNode(c.PeerCertificates, roots)
		},
	})
	if err != nil {
		return nil, err
	}
	defer c.Close()
	c.SetDeadline(time.Now().Add(joinLimit))
	fmt.Fprintln(c, token)
	answer, err := io.ReadAll(io.LimitReader(c, joinBytesMax))
	if a, bad := Decode(answer); err != nil || bad == nil {
		return a, err
	}
	return nil, fmt.Errorf("%s refuses: %s", addr, answer)
}

// listener accepts nodes that have shown their certificates.
type listener struct {
	net.Listener
	keeper   *Keeper
	spend    func(context.Context, Token) error
	ctx      context.Context
	stop     context.CancelFunc
	start    sync.Once
	running  sync.WaitGroup
	accepted chan net.Conn
	warned   atomic.Int64 // Unix time
}

// Listen returns the peer port. spend counts a use of a token, or tells why it has none left; not before the first Accept.
func (k *Keeper) Listen(port net.Listener, spend func(context.Context, Token) error) net.Listener {
	l := &listener{Listener: port, keeper: k, spend: spend, accepted: make(chan net.Conn)}
	l.ctx, l.stop = context.WithCancel(context.Background())
	return l
}

func (l *listener) Accept() (net.Conn, error) {
	l.start.Do(func() { l.running.Go(l.serve) })
	select {
	case c := <-l.accepted:
		return c, nil
	case <-l.ctx.Done():
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	l.stop()
	l.start.Do(func() {})
	defer l.running.Wait()
	return l.Listener.Close()
}

func (l *listener) serve() {
	var ends [handshakesMax]context.CancelFunc
	for i := 0; l.ctx.Err() == nil; i = (i + 1) % handshakesMax {
		raw, err := l.Listener.Accept()
		if err != nil { // closed, or out of descriptors
			time.Sleep(10 * time.Millisecond)
			continue
		}
		if ends[i] != nil {
			ends[i]()
		}
		ctx, end := context.WithTimeout(l.ctx, joinLimit)
		ends[i] = end
		l.running.Go(func() {
			defer end()
			l.greet(ctx, raw)
		})
	}
}

func (l *listener) greet(ctx context.Context, raw net.Conn) {
	config := l.keeper.forPeers()
	config.NextProtos = []string{joinProtocol}
	c, keep := link{tls.Server(raw, config)}, context.AfterFunc(ctx, func() { raw.Close() })
	c.SetDeadline(time.Now().Add(handshakeLimit))
	err := c.Handshake()
	switch plain, _ := errors.AsType[tls.RecordHeaderError](err); {
	case plain.Conn != nil:
		io.WriteString(raw, "TLS is needed\r\n")
	case err != nil:
	case c.ConnectionState().NegotiatedProtocol == joinProtocol:
		err = l.enrol(ctx, c)
	default:
		c.SetDeadline(time.Time{})
		select {
		case l.accepted <- c:
			keep()
		case <-ctx.Done():
		}
	}
	if now := time.Now().Unix(); err != nil && err != io.EOF && ctx.Err() == nil && l.warned.Swap(now) != now {
		l.keeper.Logger.Warn("peer connection refused", "remote", raw.RemoteAddr().String(), "err", err)
	}
}

func (l *listener) enrol(ctx context.Context, c link) error {
	line, _, _ := bufio.NewReader(c).ReadLine()
	a := l.keeper.Authority()
	token, err := a.Check(string(line), Join)
	if err == nil {
		err = l.spend(ctx, token)
	}
	_, answer := a.Encode()
	if err != nil {
		answer = []byte(err.Error())
	}
	c.SetDeadline(time.Now().Add(handshakeLimit))
	c.Write(answer)
	c.CloseWrite()
	return err
}
