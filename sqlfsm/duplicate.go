package sqlfsm

import (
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

// IndexOf returns what an index is over, and its condition if it has one, in SQLite's words.
func (w *Workspace) IndexOf(name string) (terms []string, where string, err error) {
	x, err := indexOf(w.Conn, name)
	return x.terms, x.where, w.Err(err)
}

// keyOf gives the key that a row of the table has.
func (x indexed) keyOf(conn *sqlite.Conn, row []types.Value) ([]types.Value, error) {
	columns, err := columnNames(conn, x.table)
	if err != nil || len(columns) != len(row) {
		return nil, err
	}
	for i, c := range columns {
		columns[i] = "?" + strconv.Itoa(i+1) + " AS " + quote(c)
	}
	stmt, err := conn.Prepare("SELECT " + strings.Join(x.terms, ", ") + " FROM (SELECT " + strings.Join(columns, ", ") + ")")
	if err != nil {
		return nil, err
	}
	defer stmt.Release()
	if err := stmt.BindAll(row); err != nil {
		return nil, err
	}
	return firstRow(stmt, len(x.terms))
}

// firstRow returns the first row of a statement, nil if there is none.
func firstRow(stmt *sqlite.Stmt, columns int) ([]types.Value, error) {
	if row, err := stmt.Step(); err != nil || !row {
		return nil, err
	}
	values := make([]types.Value, columns)
	for i := range values {
		values[i] = stmt.Column(i).Clone()
	}
	return values, nil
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
	stmt, err := conn.Prepare("SELECT " + list + " FROM " + quote(table) + " WHERE " + strings.Join(present, " AND ") +
		" GROUP BY " + list + " HAVING count(*) > 1 ORDER BY " + list + " LIMIT 1")
	if err != nil {
		return err
	}
	defer stmt.Release()
	key, err := firstRow(stmt, len(terms))
	if key != nil {
		client.Detail = string(raftlog.AppendValues(nil, key))
	}
	return err
}
