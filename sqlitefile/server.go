package sqlitefile

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// serverWait bounds the waits to connect, and to clean up after a failure.
const serverWait = 30 * time.Second

// server is a connection to the database.
type server struct{ conn *pgconn.PgConn }

// connect has a session whose texts of values and meaning of names do not depend on any setting.
func connect(ctx context.Context, url string) (server, error) {
	ctx, done := context.WithTimeout(ctx, serverWait)
	defer done()
	conn, err := pgconn.Connect(ctx, url)
	if err != nil {
		return server{}, err
	}
	s := server{conn}
	err = s.exec(ctx, `SET search_path = pg_catalog; SET client_encoding = UTF8; SET standard_conforming_strings = on; SET timezone = UTC;
		SET datestyle = ISO; SET intervalstyle = postgres; SET bytea_output = hex; SET extra_float_digits = 3; SET row_security = off;
		SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0; SET idle_session_timeout = 0`)
	if err != nil {
		s.close(ctx)
	}
	return s, err
}

func (s server) close(ctx context.Context) {
	ctx, done := context.WithTimeout(context.WithoutCancel(ctx), serverWait)
	defer done()
	s.conn.Close(ctx)
}

// exec runs statements. Outside of a block they are one transaction.
func (s server) exec(ctx context.Context, statements ...string) error {
	return s.conn.Exec(ctx, strings.Join(statements, "; ")).Close()
}

// each gives take the rows of a query, as texts that are valid during the call. NULL is nil.
func (s server) each(ctx context.Context, sql string, take func(row [][]byte) error) error {
	rows := s.conn.ExecParams(ctx, sql, nil, nil, nil, nil)
	for rows.NextRow() {
		if err := take(rows.Values()); err != nil {
			return err // the connection is of no more use
		}
	}
	_, err := rows.Close()
	return err
}

// texts returns the rows of a query of the catalog. NULL is "".
func (s server) texts(ctx context.Context, sql string) (rows [][]string, err error) {
	err = s.each(ctx, sql, func(row [][]byte) error {
		texts := make([]string, len(row))
		for i, field := range row {
			texts[i] = string(field)
		}
		rows = append(rows, texts)
		return nil
	})
	return rows, err
}

// sqlstate is that of an error of the server, or "".
func sqlstate(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	}
	return ""
}

// refusal tells why the server does not take a definition. It is "" for an error that is not the definition's
// fault, such as a lost connection or a full disk.
func refusal(err error) string {
	e, ok := errors.AsType[*pgconn.PgError](err)
	if !ok || len(e.Code) < 2 || !slices.Contains([]string{"0A", "22", "23", "2B", "42", "54"}, e.Code[:2]) {
		return ""
	}
	return e.Message + strings.TrimSuffix(". "+e.Detail, ". ")
}
