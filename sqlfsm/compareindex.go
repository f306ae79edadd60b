package sqlfsm

import (
	"slices"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/treewriter"
)

// Comparing the indexes of replicas
//
// From format 8 on, each index of a user's table is compared after that table, under a name like t16384.i16390. Apply passes over a key that it cannot
// find, so nothing else would show that one node has a damaged index.

const indexSeparator = "."

// withIndexes adds these names to those of the tables, and keeps them sorted.
func withIndexes(conn *sqlite.Conn, tables []string) ([]string, error) {
	query := "SELECT tbl_name || '.' || name FROM sqlite_schema WHERE type = 'index' AND tbl_name GLOB ?"
	if slices.Contains(tables, "pg_index") { // SQLite knows an inverted index as a table.
		query += " UNION ALL SELECT 't' || indrelid || '.' || name FROM sqlite_schema, pg_index" +
			" WHERE type = 'table' AND name GLOB 'i[0-9]*' AND indexrelid = CAST(substr(name, 2) AS INTEGER)"
	}
	indexes, err := conn.QueryTexts(query, "t[0-9]*")
	return slices.Sorted(slices.Values(append(tables, indexes...))), err
}

// digestIndex is OpDigest for an index. A BLOB with the last entry of the part before stands in the place of the rowid.
func (a *applier) digestIndex(params []types.Value) (raftlog.Result, error) {
	part := digested{index: a.where.index, table: string(params[0].Bytes), whole: true}
	_, index, _ := strings.Cut(part.table, indexSeparator)
	after, _ := raftlog.Unpacked(params[1])
	digester, entries, bytes := raftlog.NewDigester(), params[2].Int64(), params[3].Int64()
	err := treewriter.EachEntryAfter(a.writer.conn, index, after, func(entry []types.Value) (more bool) {
		digester.Row(entry)
		size := int64(0)
		for _, v := range entry {
			size += int64(len(v.Bytes))
		}
		if entries, bytes = entries-1, bytes-size; min(entries, bytes) <= 0 && size <= digestBytesMax { // The next entry of the log has this one.
			part.next, part.whole = raftlog.Packed(entry), false
		}
		return part.whole
	})
	if err != nil {
		return raftlog.Result{}, err
	}
	copy(part.sum[:], digester.Sum(nil, 0, 0))
	a.store.digests.note(part, after == nil)
	return raftlog.Result{Status: raftlog.Applied}, nil
}
