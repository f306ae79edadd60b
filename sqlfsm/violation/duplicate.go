package violation

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// indexed is what an index is over. Of one with an expression SQLite tells only the name when
// a key is there twice.
type indexed struct {
	table string
	terms []string // as SQL
	where string   // the condition of a partial one
}

// indexOf reads the definition of an index. Its table is "" where there is none.
func indexOf(conn *sqlite.Conn, name string) (indexed, error) {
	stmt, err := conn.Prepare("SELECT sql FROM sqlite_schema WHERE type = 'index' AND name = ?1")
	if err != nil {
		return indexed{}, err
	}
	defer stmt.Release()
	if err := stmt.BindString(1, name); err != nil {
		return indexed{}, err
	}
	if row, err := stmt.Step(); err != nil || !row {
		return indexed{}, err
	}
	table, terms, where := sqlite.IndexTerms(string(stmt.ColumnBytes(0)))
	return indexed{table, terms, where}, nil
}

// keyOf gives the key that a row of the table has.
func (x indexed) keyOf(conn *sqlite.Conn, row []types.Value) ([]types.Value, error) {
	columns, err := conn.ColumnNames(x.table)
	if err != nil || len(columns) != len(row) {
		return nil, err
	}
	for i, c := range columns {
		columns[i] = "?" + strconv.Itoa(i+1) + " AS " + sqlite.Quote(c)
	}
	return conn.QueryRow("SELECT "+strings.Join(x.terms, ", ")+" FROM (SELECT "+strings.Join(columns, ", ")+")", row...)
}

// explainOldest adds the index that PostgreSQL would name: the oldest in which a row has the key of one of those that it has replaced.
// SQLite names the rowid, or else the newest.
func explainOldest(conn *sqlite.Conn, client *pgerr.Error, table string, row []types.Value, replaced [][]types.Value) error {
	names, err := conn.QueryTexts(`SELECT name FROM pragma_index_list(?1) WHERE "unique" AND name GLOB 'i[0-9]*' AND name NOT GLOB 'i*[^0-9]*'`+
		` ORDER BY length(name), name`, table)
	if err != nil {
		return err
	}
	for _, name := range names {
		key, err := sharedKey(conn, name, row, replaced)
		if key != nil {
			client.Where, client.Hint = name, string(raftlog.AppendValues(nil, key))
		}
		if key != nil || err != nil {
			return err
		}
	}
	return nil
}

// sharedKey returns the key that a row has in an index, if one of some others has it too.
func sharedKey(conn *sqlite.Conn, index string, row []types.Value, others [][]types.Value) ([]types.Value, error) {
	x, err := indexOf(conn, index)
	if err != nil {
		return nil, err
	}
	collations, err := conn.QueryTexts(`SELECT coll FROM pragma_index_xinfo(?1) WHERE "key" ORDER BY seqno`, index)
	if err != nil || len(collations) != len(x.terms) {
		return nil, err
	}
	key, err := x.entryOf(conn, row)
	if key == nil {
		return nil, err
	}
	equal := make([]string, len(key))
	for i := range equal {
		equal[i] = fmt.Sprintf("?%d = ?%d COLLATE %s", i+1, len(key)+i+1, sqlite.Quote(collations[i]))
	}
	for _, other := range others {
		theirs, err := x.entryOf(conn, other)
		if theirs != nil {
			theirs, err = conn.QueryRow("SELECT 1 WHERE "+strings.Join(equal, " AND "), slices.Concat(key, theirs)...)
		}
		if err != nil {
			return nil, err
		} else if theirs != nil {
			return key, nil
		}
	}
	return nil, nil
}

// entryOf is keyOf, but nil for a row that a partial index leaves out. The columns have their collations.
func (x indexed) entryOf(conn *sqlite.Conn, row []types.Value) ([]types.Value, error) {
	columns, err := conn.ColumnNames(x.table)
	if err != nil || len(columns) != len(row) {
		return nil, err
	}
	params := make([]string, len(columns))
	for i := range columns {
		columns[i], params[i] = sqlite.Quote(columns[i]), "?"+strconv.Itoa(i+1)
	}
	// The columns of a compound have the collations of its first part, and the limit keeps the condition out of the parts.
	rows := "SELECT " + strings.Join(columns, ", ") + " FROM " + sqlite.Quote(x.table) + " WHERE 0 UNION ALL SELECT " + strings.Join(params, ", ") + " LIMIT 1"
	return conn.QueryRow("SELECT "+strings.Join(x.terms, ", ")+" FROM ("+rows+") WHERE "+cmp.Or(x.where, "1"), row...)
}

// explainIndex finds the least key that is there twice among the rows of an index that was
// to be made.
func explainIndex(conn *sqlite.Conn, client *pgerr.Error, op *raftlog.Operation) error {
	table, terms, _ := sqlite.IndexTerms(op.SQL)
	if len(terms) == 0 {
		return nil
	}
	present := make([]string, 0, len(terms)+1)
	for _, x := range terms {
		present = append(present, x+" IS NOT NULL")
	}
	for _, condition := range op.Params {
		present = append(present, "("+string(condition.Bytes)+")")
	}
	list := strings.Join(terms, ", ")
	stmt, err := conn.Prepare("SELECT " + list + " FROM " + sqlite.Quote(table) + " WHERE " + strings.Join(present, " AND ") +
		" GROUP BY " + list + " HAVING count(*) > 1 ORDER BY " + list + " LIMIT 1")
	if err != nil {
		return err
	}
	defer stmt.Release()
	key, err := stmt.NextRow()
	if key != nil {
		client.Detail = string(raftlog.AppendValues(nil, key))
	}
	return err
}

// Duplicate is the raw error for a key that the index with a definition would have twice.
func Duplicate(definition string, key []types.Value) error {
	_, terms, _ := sqlite.IndexTerms(definition)
	name, _ := sqlite.IndexHead(definition)
	return &pgerr.Error{
		Code: pgerr.UniqueViolation, Message: "UNIQUE constraint failed: index '" + name + "'", Schema: RawSchema,
		Constraint: name, Detail: string(raftlog.AppendValues(nil, key[:len(terms)])),
	}
}
