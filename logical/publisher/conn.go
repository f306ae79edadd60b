// Package publisher is the client's side of logical replication: a connection to a PostgreSQL of version 13 or later, or to a Polyreme, whose
// publications a subscription follows.
//
// The connection string is all that a connection depends on. Nothing comes from the environment or the files of the process. The password
// is in no error. What the other server sends is checked before it is used.
package publisher

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/pgwire/pgerr"
)

// Dial connects to a host and a port.
type Dial func(ctx context.Context, addr string) (net.Conn, error)

// Conn is a replication connection. It belongs to one goroutine.
type Conn struct {
	conn    *pgconn.PgConn
	version int // major
}

const (
	versionMin      = 13
	messageBytesMax = 1 << 30
	connectSeconds  = "10"
	closeLimit      = time.Second
)

// Connect opens a connection for a subscription with a name, whose owner is the user unless the connection string has one.
func Connect(ctx context.Context, dial Dial, conninfo, subscription, owner string) (*Conn, error) {
	info, err := Parse(conninfo)
	if err != nil {
		return nil, err
	}
	config, err := info.config(owner)
	if err != nil {
		return nil, err
	}
	config.LookupFunc = func(_ context.Context, host string) ([]string, error) { return []string{host}, nil }
	config.DialFunc = func(ctx context.Context, _, addr string) (net.Conn, error) { return dial(ctx, addr) }
	config.RuntimeParams = map[string]string{
		"replication": "database", "application_name": cmp.Or(info["application_name"], subscription), "options": info["options"],
		// Values have one text whatever the settings there are, and a copy has all rows or fails.
		"client_encoding": "UTF8", "datestyle": "ISO", "intervalstyle": "postgres", "extra_float_digits": "3", "search_path": "", "row_security": "off",
		"standard_conforming_strings": "on", "statement_timeout": "0", "idle_in_transaction_session_timeout": "0",
	}
	conn, err := pgconn.ConnectConfig(ctx, config)
	if err != nil {
		return nil, errConnect(err)
	}
	c := &Conn{conn: conn}
	major := strings.FieldsFunc(conn.ParameterStatus("server_version")+" 0", func(c rune) bool { return c < '0' || c > '9' })[0]
	if c.version, _ = strconv.Atoi(major); c.version < versionMin {
		c.Close()
		return nil, pgerr.Unsupported("a publisher of version %s is not supported", major).WithHint("It must be PostgreSQL %d or later.", versionMin)
	}
	return c, nil
}

func errConnect(err error) *pgerr.Error {
	return pgerr.New(pgerr.ConnectionFailure, "could not connect to the publisher: %s", strings.Join(strings.Fields(err.Error()), " "))
}

// config gives pgconn a value for each key that it would look for in the environment or in the home directory.
func (info Info) config(owner string) (*pgconn.Config, error) {
	if err := info.Check(); err != nil {
		return nil, err
	}
	user, hosts := cmp.Or(info["user"], owner), cmp.Or(info["hostaddr"], info["host"])
	if slices.ContainsFunc(strings.Split(hosts, ","), func(host string) bool { return host == "" || host[0] == '/' || host[0] == '@' }) {
		return nil, errConnect(errors.New("the connection string names no host")).WithHint("Every node must reach the publisher over TCP.")
	}
	all := Info{
		"port": "5432", "dbname": user, "connect_timeout": connectSeconds, "sslmode": "prefer", "sslsni": "1", "sslnegotiation": "postgres",
		"channel_binding": "prefer", "require_auth": "", "target_session_attrs": "any",
	}
	for key, standard := range all {
		all[key] = cmp.Or(info[key], standard)
	}
	for _, key := range append([]string{"password", "passfile", "sslpassword", "min_protocol_version", "max_protocol_version"}, PEMKeys...) {
		all[key] = ""
	}
	all["host"], all["user"], all["sslcertmode"] = hosts, user, "allow"
	if root := info["sslrootcert"]; root == "system" {
		all["sslmode"] = "verify-full"
	} else if root != "" && all["sslmode"] == "require" {
		all["sslmode"] = "verify-ca"
	}
	os.Unsetenv("PGSERVICE") // No key of a connection string overrides it, and a node has no use for it.
	config, err := pgconn.ParseConfig(all.String())
	if err != nil {
		return nil, errConnect(err)
	}
	config.Password, config.MaxProtocolMessageBodyLen = info["password"], messageBytesMax
	err = info.secure(config.TLSConfig)
	for _, other := range config.Fallbacks {
		err = cmp.Or(err, info.secure(other.TLSConfig))
	}
	return config, err
}

// secure gives a configuration, which may be nil, the certificates of the connection string.
func (info Info) secure(config *tls.Config) error {
	if root := info["sslrootcert"]; config != nil && root != "" && root != "system" {
		if config.RootCAs = x509.NewCertPool(); !config.RootCAs.AppendCertsFromPEM([]byte(root)) {
			return errConnect(errors.New("sslrootcert has no certificate"))
		}
	}
	if config != nil && info["sslcert"]+info["sslkey"] != "" {
		own, err := tls.X509KeyPair([]byte(info["sslcert"]), []byte(info["sslkey"]))
		if err != nil {
			return errConnect(err)
		}
		config.Certificates = []tls.Certificate{own}
	}
	return nil
}

// Close ends the connection.
func (c *Conn) Close() {
	ctx, done := context.WithTimeout(context.Background(), closeLimit)
	defer done()
	_ = c.conn.Close(ctx) // The socket is closed either way.
	<-c.conn.CleanupDone()
}

// Error is a failure of the publisher or of the way to it. It has the publisher's SQLSTATE if there is one.
type Error struct{ Client *pgerr.Error }

func (e Error) Error() string { return e.Client.Error() }
func (e Error) Unwrap() error { return e.Client }

// failed returns the Error of something that could not be done, or nil for no cause.
func failed(cause error, format string, args ...any) error {
	if cause == nil {
		return nil
	}
	e := pgerr.New(pgerr.ConnectionFailure, "could not %s: %v", fmt.Sprintf(format, args...), cause)
	if said, ok := errors.AsType[*pgconn.PgError](cause); ok {
		e = pgerr.New(said.Code, "could not %s: %s", fmt.Sprintf(format, args...), said.Message)
		e.Detail, e.Hint = said.Detail, said.Hint
	}
	return Error{e}
}

// each runs a query, and gives take its rows one by one. They have so many columns, and are valid for the call. The error of take is
// returned apart from that of the query, and leaves the connection unusable.
func (c *Conn) each(ctx context.Context, sql string, columns int, take func([][]byte) error) (refusal, err error) {
	results := c.conn.Exec(ctx, sql)
	for results.NextResult() {
		for rows := results.ResultReader(); refusal == nil && err == nil && rows.NextRow(); {
			if len(rows.Values()) != columns {
				err = errors.New("an answer has other columns than were asked for")
			} else {
				refusal = take(rows.Values())
			}
		}
		if refusal != nil || err != nil {
			c.conn.Conn().Close() // The rest may be long.
			break
		}
	}
	return refusal, cmp.Or(err, results.Close())
}

// query returns all rows of a query. NULL is "".
func (c *Conn) query(ctx context.Context, sql string, columns int) (rows [][]string, err error) {
	_, err = c.each(ctx, sql, columns, func(values [][]byte) error {
		row := make([]string, columns)
		for i, v := range values {
			row[i] = string(v)
		}
		rows = append(rows, row)
		return nil
	})
	return rows, err
}
