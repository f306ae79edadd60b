package rowlocks

import (
	"context"
	"strconv"

	"polyreme/pgsql/catalog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
)

// What others have done to whole tables since the one state of a transaction

// Refiled tells whether a table was truncated or rewritten since the state of a connection.
func Refiled(ctx context.Context, store *sqlfsm.Store, since *sqlite.Conn, table uint32) (refiled bool, err error) {
	query := "SELECT ifnull(max(relfilenode), 0) FROM pg_class WHERE relkind = 'r' AND oid = " + strconv.FormatUint(uint64(table), 10)
	was, err := since.QueryInt64(query)
	if err != nil || was == 0 {
		return false, err
	}
	err = store.Read(ctx, func(conn *sqlite.Conn) error {
		is, err := conn.QueryInt64(query)
		refiled = (is-was)%catalog.FilenodeStep != 0 && is != 0
		return err
	})
	return refiled && err == nil, err
}
