package database

import (
	"context"

	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// oldIndexesSQL finds the indexes that SQLite has filled by a function whose results have changed with raftlog.RegexpPreferences. Only their definitions
// name functions, and REINDEX gives them others. The triggers of an inverted index have its name and a letter.
const oldIndexesSQL = `SELECT DISTINCT CAST(substr(name, 2) AS INTEGER) FROM sqlite_schema WHERE type IN ('index', 'trigger') AND
	(sql GLOB '*regexp_[cims]*' OR sql GLOB '*textregexsubstr*' OR sql GLOB '*textregexreplace*' OR sql GLOB '*substring_text_text_text*')`

// nameOldIndexes returns a chore that tells the operator of these indexes, once.
func (d *Database) nameOldIndexes() func(context.Context, *catalog.Catalog) {
	done := false
	return func(ctx context.Context, cat *catalog.Catalog) {
		if done || !d.Store.Version().Has(raftlog.RegexpPreferences) {
			return
		}
		err := d.Store.Read(ctx, func(conn *sqlite.Conn) error {
			rows, err := conn.QueryRows(oldIndexesSQL)
			for _, row := range rows {
				if index := cat.RelationByOID(uint32(row[0].Int64())); index != nil {
					d.Logger.Warn("REINDEX is needed: an earlier release has built an index over a regular expression, which may match otherwise now",
						"database", cat.Current().Name, "index", catalog.QualifiedName(index.SchemaName, index.Name))
				}
			}
			return err
		})
		done = err == nil
	}
}
