package rowlocks

import (
	"context"
	"strconv"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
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

// Copy returns the operations that give a table in a workspace the rows which it has in another, nil if they take more than so many bytes.
func Copy(from *sqlite.Conn, r *catalog.Relation, bytes int64) ([]raftlog.Operation, error) {
	if size, err := from.TableSize(r.Physical); err != nil || size.Bytes > bytes {
		return nil, err
	}
	columns := []string{"rowid"}
	for _, c := range r.LiveColumns() {
		if c.Physical != r.RowID {
			columns = append(columns, c.Physical)
		}
	}
	for _, c := range r.HiddenColumns() {
		columns = append(columns, c.Physical)
	}
	if r.Versioned {
		columns = append(columns, catalog.VersionColumn)
	}
	list := strings.Join(columns, ", ")
	insert := raftlog.Operation{
		Kind: raftlog.OpChangeRow, Table: r.Physical, Moves: true,
		SQL: "INSERT INTO " + r.Physical + " AS copied(" + list + ") VALUES (?" + strings.Repeat(", ?", len(columns)-1) + ")",
	}
	err := eachRow(from, "SELECT "+list+" FROM "+r.Physical, nil, func(row []types.Value) {
		for _, v := range row {
			insert.Params = append(insert.Params, v.Clone())
		}
		insert.Sets++
	})
	operations := []raftlog.Operation{{Kind: raftlog.OpUncheck}, {Kind: raftlog.OpExec, SQL: "DELETE FROM " + r.Physical + " AS copied"}}
	if insert.Sets > 0 {
		operations = append(operations, insert)
	}
	return append(operations, raftlog.Operation{Kind: raftlog.OpCheck}), err
}
