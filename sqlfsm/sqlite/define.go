package sqlite

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	lib "modernc.org/sqlite/lib"

	"polyreme/pgsql/types"
)

// How the definition of a table changes while its rows stay
//
// SQLite's ALTER TABLE edits the text of the table in sqlite_schema. To find what the
// change is about, and to see that nothing else refers to it, it parses the texts of all
// tables, three times or four: 60 ms among 1,000 tables. We know the new text as a whole.
// So Define writes it, raises the schema cookie, and parses just this table again, as
// connections do that learn of a change of the writer (schema.go).
//
// The cells of a row follow the order of the columns in the text. That is why the columns
// that are there keep their places and their types; new ones at the end are NULL in the rows
// (but see columns.go).

const defineSavepoint = "define"

// Define replaces the definition of a table by another CREATE TABLE, which may rename a
// table that has no indexes; by "" it stays. Columns may be added, and those that are named are dropped.
// That the rows keep to what the constraints say is for the caller to see to. After an error nothing has changed.
func (c *Conn) Define(table, definition string, dropped ...string) error {
	return c.schema.redefine(func() error { return c.schema.define(table, definition, dropped) })
}

// redefine makes a change of sqlite_schema, all of it or nothing.
func (c *schema) redefine(change func() error) error {
	if err := c.Savepoint(defineSavepoint); err != nil {
		return err
	}
	c.trusted = true
	err := change()
	c.trusted = false
	if err == nil {
		return c.Release(defineSavepoint)
	}
	if c.InTransaction() {
		if undo := errors.Join(c.RollbackTo(defineSavepoint), c.Release(defineSavepoint)); undo != nil {
			return undo
		}
	}
	return err
}

func (c *schema) define(table, text string, dropped []string) error {
	name, _, ok := strings.Cut(strings.TrimPrefix(text, "CREATE TABLE "), " ")
	if !ok && text != "" {
		return definitionError("not the definition of a table")
	}
	stored, err := c.storedDefinition(table)
	if err != nil {
		return err
	}
	if text == "" {
		name, text = table, stored
	}
	d := parseDefinition(text)
	if columns := d.over(parseDefinition(stored), dropped); !slices.Equal(columns, d.columns) {
		d.columns = columns
		text = d.String()
	}
	before, err := c.layout(table)
	if err != nil {
		return err
	}
	if err := c.replace(table, name, text); err != nil {
		return err
	}
	after, err := c.layout(name)
	if err != nil {
		return err
	}
	same := func(was, is storedColumn) bool {
		return was == is || slices.Contains(dropped, was.name) && (was.form == is.form || IsDropped(is.name) && !was.key)
	}
	if len(after) < len(before) || !slices.EqualFunc(before, after[:len(before)], same) {
		return definitionError("another definition has other columns: " + table)
	}
	return nil
}

// replace gives a table a name and a text.
func (c *schema) replace(table, name, text string) error {
	c.alters(table)
	c.alters(name)
	cookie, err := c.write("UPDATE sqlite_schema SET name = ?2, tbl_name = ?2, sql = ?3 WHERE type = 'table' AND name = ?1", table, name, text)
	if err != nil {
		return err
	}
	return c.parseAgain(map[string]bool{table: true, name: true}, cookie)
}

// definitionError is the error of a definition that does not fit: the same on all nodes.
func definitionError(message string) error {
	return &Error{Code: lib.SQLITE_ERROR, Extended: lib.SQLITE_ERROR, Message: message, Offset: -1}
}

// storedColumn is a column as far as it decides how rows are stored.
type storedColumn struct {
	name, form string
	key        bool
}

// layout describes how the rows of a table are stored.
func (c *schema) layout(table string) (columns []storedColumn, err error) {
	s, err := c.Prepare("SELECT name, type || ' ' || pk || ' ' || hidden, pk FROM pragma_table_xinfo(?1) ORDER BY cid")
	if err != nil {
		return nil, err
	}
	defer s.Release()
	if err := s.Bind(1, types.TextValue(table)); err != nil {
		return nil, err
	}
	for {
		row, err := s.Step()
		if err != nil || !row {
			return columns, err
		}
		columns = append(columns, storedColumn{string(s.ColumnBytes(0)), string(s.ColumnBytes(1)), s.ColumnInt64(2) != 0})
	}
}

// write runs a statement that changes sqlite_schema, and returns the new schema
// cookie.
func (c *schema) write(sql string, params ...string) (cookie uint32, err error) {
	db := at[lib.Tsqlite3](c.db)
	flags := db.Fflags
	db.Fflags = flags&^lib.SQLITE_Defensive | lib.SQLITE_WriteSchema
	defer func() { at[lib.Tsqlite3](c.db).Fflags = flags }()
	s, err := c.Prepare(sql)
	if err != nil {
		return 0, err
	}
	defer s.Close()
	for i, text := range params {
		if err := s.Bind(i+1, types.TextValue(text)); err != nil {
			return 0, err
		}
	}
	if err := s.Run(); err != nil {
		return 0, err
	}
	if cookie, err = c.cookie(); err != nil {
		return 0, err
	}
	cookie++
	return cookie, c.Exec("PRAGMA schema_version=" + strconv.FormatInt(int64(int32(cookie)), 10))
}

// parseAgain makes the parsed schema have the tables as sqlite_schema has them now, and
// the cookie.
func (c *schema) parseAgain(tables map[string]bool, cookie uint32) error {
	schema := c.parsed()
	schema.Fschema_cookie = int32(cookie) // or the query would parse all
	change := schemaChange{after: cookie}
	var err error
	if change.objects, err = c.definitions(tables); err != nil {
		return err
	}
	for table := range tables { // in any order: each is parsed again
		change.tables = append(change.tables, table)
	}
	if !c.apply(change) {
		schema.Fschema_cookie = int32(cookie - 1)
		return definitionError("malformed definition")
	}
	if rc := loadStatistics(c.tls, c.db, 0); rc != lib.SQLITE_OK {
		return c.fail(rc)
	}
	return nil
}
