package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/logical/publisher"
)

// server is a connection to the source or to the cluster.
type server struct {
	conn     *pgconn.PgConn
	title    string // in messages
	conninfo string
	named    string // the database that conninfo names, which need not be the connection's
	config   *pgconn.Config
}

const (
	connectLimit = 30 * time.Second
	application  = "polyreme migrate"

	invalidCatalogName = "3D000"
	objectInUse        = "55006"
	lockNotAvailable   = "55P03"
)

// sessionSQL gives a value the same text at both servers, and keeps the settings of a database or a role out of the way.
const sessionSQL = `SET search_path = ''; SET standard_conforming_strings = on; SET timezone = UTC; SET datestyle = ISO; SET intervalstyle = postgres;
	SET bytea_output = hex; SET extra_float_digits = 3; SET lc_monetary = 'C'; SET row_security = off; SET statement_timeout = 0; SET lock_timeout = 0;
	SET idle_in_transaction_session_timeout = 0; SET default_transaction_read_only = off; SET default_transaction_isolation = 'read committed'`

// connect opens a connection to a database, or for "" to the one that the connection string names.
func connect(ctx context.Context, title, conninfo, database string) (*server, error) {
	config, err := pgconn.ParseConfig(conninfo)
	if err != nil {
		return nil, fmt.Errorf("the address of %s: %w", title, err)
	}
	s := &server{title: title, conninfo: conninfo, named: cmp.Or(config.Database, config.User), config: config}
	config.Database, config.ConnectTimeout = cmp.Or(database, s.named), cmp.Or(config.ConnectTimeout, connectLimit)
	config.RuntimeParams["application_name"], config.RuntimeParams["client_encoding"] = application, "UTF8"
	if s.conn, err = pgconn.ConnectConfig(ctx, config); err != nil {
		return nil, fmt.Errorf("%s: %w", title, err)
	}
	if err := s.exec(ctx, sessionSQL); err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

// another opens a second connection like this one.
func (s *server) another(ctx context.Context) (*server, error) {
	return connect(ctx, s.title, s.conninfo, s.config.Database)
}

// close ends the connection, if there is one.
func (s *server) close() {
	if s != nil {
		ctx, done := context.WithTimeout(context.Background(), time.Second)
		defer done()
		_ = s.conn.Close(ctx) // The socket is closed either way.
	}
}

// lost tells whether there was a connection, and it has broken.
func (s *server) lost() bool { return s != nil && s.conn.IsClosed() }

func (s *server) version() int {
	digits := strings.FieldsFunc(s.conn.ParameterStatus("server_version")+" 0", func(c rune) bool { return c < '0' || c > '9' })
	major, _ := strconv.Atoi(digits[0])
	return major
}

// exec runs statements. Outside of a block they are one transaction.
func (s *server) exec(ctx context.Context, statements ...string) error {
	_, err := s.rows(ctx, statements...)
	return err
}

// rows returns those of all statements. NULL is "".
func (s *server) rows(ctx context.Context, statements ...string) (rows [][]string, err error) {
	results, err := s.conn.Exec(ctx, strings.Join(statements, ";\n")).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.title, err)
	}
	for _, result := range results {
		for _, values := range result.Rows {
			row := make([]string, len(values))
			for i, v := range values {
				row[i] = string(v)
			}
			rows = append(rows, row)
		}
	}
	return rows, nil
}

// column returns the first column of all rows.
func (s *server) column(ctx context.Context, statements ...string) (values []string, err error) {
	rows, err := s.rows(ctx, statements...)
	for _, row := range rows {
		values = append(values, row[0])
	}
	return values, err
}

// value returns the first column of the last row, or "" if there is none.
func (s *server) value(ctx context.Context, statements ...string) (string, error) {
	values, err := s.column(ctx, statements...)
	if values == nil {
		return "", err
	}
	return values[len(values)-1], err
}

// has tells whether a query has a row. from is what follows its FROM.
func (s *server) has(ctx context.Context, from string) (bool, error) {
	exists, err := s.value(ctx, "SELECT EXISTS (SELECT FROM "+from+")")
	return exists == "t", err
}

// execIf runs statements, each by itself, if a query has a row or has none.
func (s *server) execIf(ctx context.Context, from string, wanted bool, statements ...string) error {
	has, err := s.has(ctx, from)
	for i := 0; err == nil && has == wanted && i < len(statements); i++ {
		err = s.exec(ctx, statements[i])
	}
	return err
}

// subscriptionNamed is for has and execIf.
func subscriptionNamed(name string) string {
	return "pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE datname = current_database() AND subname = '" + name + "'"
}

func slotNamed(name string) string { return "pg_replication_slots WHERE slot_name = '" + name + "'" }

// address returns how another program reaches the server: the connection string, with what the environment has added to it here.
func (s *server) address() (publisher.Info, error) {
	info, err := publisher.Parse(s.conninfo)
	if err != nil {
		return nil, err
	}
	if info["host"] == "" {
		info["host"] = s.config.Host
	}
	if info["port"] == "" {
		info["port"] = strconv.Itoa(int(s.config.Port))
	}
	for _, key := range append([]string{"sslmode"}, publisher.PEMKeys...) {
		if value := os.Getenv("PG" + strings.ToUpper(key)); info[key] == "" && value != "" {
			info[key] = value
		}
	}
	info["user"], info["password"], info["dbname"] = s.config.User, s.config.Password, s.named
	delete(info, "passfile")
	delete(info, "service")
	return info, nil
}

func code(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	}
	return ""
}

// passingCodes begin the SQLSTATEs of failures that go away by themselves: of connections, of other transactions, and of a slot that its last
// consumer has not let go of yet.
var passingCodes = []string{"08", "40", "57P", lockNotAvailable, objectInUse}

func passingCode(code string) bool {
	return slices.ContainsFunc(passingCodes, func(prefix string) bool { return strings.HasPrefix(code, prefix) })
}

// passing tells whether an error is of that kind.
func passing(err error) bool {
	_, network := errors.AsType[net.Error](err)
	return passingCode(code(err)) || code(err) == "" && (network || errors.Is(err, io.ErrUnexpectedEOF))
}
