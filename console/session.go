package console

import (
	"context"
	"errors"
	"net"
	"net/http"
	"os"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/pgwire"
)

// session is a connection to the node, within its process.
type session struct {
	*pgconn.PgConn
	database string
}

const (
	connectLimit = 30 * time.Second
	// cancelLimit is how long a statement may take to end when nobody waits for it any more.
	cancelLimit = 5 * time.Second
)

// connect has the node let in the client of a request, with its address, its encryption and its password.
func (c *Console) connect(r *http.Request, l *login, asked *request) (*session, error) {
	config, err := pgconn.ParseConfig("host=127.0.0.1 sslmode=disable")
	if err != nil {
		return nil, err
	}
	config.User, config.Password, config.Database = l.user, l.password, asked.Database
	config.OAuthTokenProvider = func(context.Context) (string, error) { return l.password, nil }
	config.RuntimeParams = map[string]string{"application_name": "console", "client_encoding": "UTF8"}
	config.DialFunc = func(context.Context, string, string) (net.Conn, error) {
		near, far, err := socketPair()
		if err != nil {
			return nil, err
		}
		c.node.Serve(&pgwire.Relayed{UnixConn: far, Remote: r.RemoteAddr, TLS: r.TLS})
		return near, nil
	}
	ctx, done := context.WithTimeout(r.Context(), connectLimit)
	defer done()
	conn, err := pgconn.ConnectConfig(ctx, config)
	return &session{conn, asked.Database}, err
}

func socketPair() (near, far *net.UnixConn, err error) {
	descriptors, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, nil, err
	}
	var ends [2]*net.UnixConn
	for i, descriptor := range descriptors {
		file := os.NewFile(uintptr(descriptor), "console")
		conn, failure := net.FileConn(file)
		ends[i], _ = conn.(*net.UnixConn)
		err = errors.Join(err, failure, file.Close())
	}
	if err != nil && ends[0] != nil {
		ends[0].Close()
	}
	return ends[0], ends[1], err
}

func (s *session) close() {
	if s != nil {
		ctx, done := context.WithTimeout(context.Background(), time.Second)
		defer done()
		s.Close(ctx) // the node ends the session either way
	}
}

// inSession runs use in the session that a request asks for. If the client goes away, as the page does to cancel, the statement
// is canceled and the session goes on. The context of use ends only if that does not help.
func (c *Console) inSession(r *http.Request, asked *request, use func(context.Context, *session) error) error {
	l, err := c.logins.of(r)
	if err != nil {
		return err
	}
	in := l.pages
	if asked.Own {
		in = l.own
	}
	wanted, unwant := context.WithCancel(r.Context())
	defer unwant()
	defer context.AfterFunc(in.ended, unwant)()
	s, err := in.take(wanted, unwant)
	if err != nil {
		return err
	}
	defer func() { in.put(s) }()
	if asked.Own {
		if err := in.checkTransaction(s, asked); err != nil {
			return err
		}
	}
	if s == nil || s.IsClosed() || s.database != asked.Database {
		s.close()
		if s, err = c.connect(r, l, asked); err != nil {
			s = nil
			return err
		}
	}
	ctx, giveUp := context.WithCancel(context.Background())
	canceled := make(chan struct{})
	stop := context.AfterFunc(wanted, func() {
		defer close(canceled)
		defer giveUp()
		for end := time.Now().Add(cancelLimit); ctx.Err() == nil && time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
			c.node.Cancel(s.PID(), s.SecretKey()) // again and again: the statement may not have begun
		}
	})
	err = use(ctx, s)
	if ctx.Err() != nil {
		s.close()
	}
	if giveUp(); !stop() {
		<-canceled
	}
	return err
}
