package sqlite

import (
	"encoding/hex"
	"math"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/types"
)

// Columns that come and go while the rows stay
//
// A row has its cells in the order of the columns in the table's text, and may lack the last ones. So two things
// are in that text which only the file knows, and which every later definition takes over (definition.over):
//
//	dropped_c3 ANY                                a dropped column, which keeps the place of its cells
//	c7 INTEGER CONSTRAINT missing DEFAULT 5       the value of a new column in the rows that lack it
//
// SQLite also gives that value to an INSERT that leaves the column out. Who means NULL has to say so.

const (
	droppedPrefix = "dropped_"
	missingClause = " CONSTRAINT missing DEFAULT "
	// missingBytesMax bounds a missing value, which every connection parses and keeps.
	missingBytesMax = 256 << 10
)

// IsDropped tells whether a column of a table only keeps the place of one that was dropped.
func IsDropped(column string) bool { return strings.HasPrefix(column, droppedPrefix) }

// definition is a CREATE TABLE, taken apart.
type definition struct {
	head, tail  string // up to the first column, and from the closing parenthesis on
	columns     []column
	constraints []string
}

// column is a part of a definition. text has its name, but not its missing value.
type column struct{ name, text, missing string }

func (c column) isRowID() bool { return c.text == c.name+rowIDType }

const rowIDType = " INTEGER PRIMARY KEY"

// constraintWords begin the parts of a definition that are no columns.
var constraintWords = []string{"CONSTRAINT", "PRIMARY", "UNIQUE", "CHECK", "FOREIGN"}

func parseDefinition(text string) (d definition) {
	head, list, _ := strings.Cut(text, "(")
	items, rest := splitList(list)
	d.head, d.tail = head+"(", ")"+rest
	for _, item := range items {
		name, _ := nextToken(item)
		if slices.Contains(constraintWords, name) {
			d.constraints = append(d.constraints, item)
			continue
		}
		own, missing, _ := strings.Cut(item, missingClause)
		d.columns = append(d.columns, column{name, own, missing})
	}
	return d
}

func (d definition) String() string {
	items := make([]string, len(d.columns))
	for i, c := range d.columns {
		if items[i] = c.text; c.missing != "" {
			items[i] += missingClause + c.missing
		}
	}
	return d.head + strings.Join(append(items, d.constraints...), ", ") + d.tail
}

func (d definition) find(name string) int {
	return slices.IndexFunc(d.columns, func(c column) bool { return c.name == name })
}

// over returns the columns of d in the places that they have in a table which is defined as stored, and the new
// ones after them. A dropped column that was the rowid leaves its place to the one that is now.
func (d definition) over(stored definition, dropped []string) (columns []column) {
	left := slices.DeleteFunc(slices.Clone(d.columns), func(c column) bool { return slices.Contains(dropped, c.name) })
	for _, was := range stored.columns {
		goes := slices.Contains(dropped, was.name)
		at := slices.IndexFunc(left, func(c column) bool { return c.name == was.name || goes && was.isRowID() && c.isRowID() })
		switch {
		case at >= 0:
			columns, left = append(columns, column{left[at].name, left[at].text, was.missing}), slices.Delete(left, at, at+1)
		case goes:
			columns = append(columns, column{name: droppedPrefix + was.name, text: droppedPrefix + was.name + " ANY"})
		case IsDropped(was.name):
			columns = append(columns, was)
		}
	}
	return append(columns, left...)
}

// storedDefinition returns the text of a table.
func (c *schema) storedDefinition(table string) (string, error) {
	text, err := c.QueryText("SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = " + quoteText(table))
	if text == "" && err == nil {
		err = definitionError("no such table: " + table)
	}
	return text, err
}

// Fill gives all rows of a table a value in a column that Define has just added. It writes no row, unless SQLite's
// text cannot hold the value.
func (c *Conn) Fill(table, column string, value types.Value) error {
	first := "SELECT " + Quote(column) + " FROM " + Quote(table) + " NOT INDEXED LIMIT 1"
	if has, err := c.firstIs(first, value); has || err != nil {
		return err
	}
	if literal := literalOf(value); literal != "" {
		if err := c.schema.redefine(func() error { return c.schema.setMissing(table, column, literal) }); err != nil {
			return err
		}
		if has, err := c.firstIs(first, value); has || err != nil {
			return err
		}
	}
	s, err := c.Prepare("UPDATE " + Quote(table) + " SET " + Quote(column) + " = ?1")
	if err != nil {
		return err
	}
	defer s.Close()
	if err := s.Bind(1, value); err != nil {
		return err
	}
	return s.Run()
}

// firstIs tells whether a query gives that very value, or no row.
func (c *Conn) firstIs(query string, value types.Value) (bool, error) {
	s, err := c.Prepare(query)
	if err != nil {
		return false, err
	}
	defer s.Close()
	row, err := s.Step()
	return err == nil && (!row || s.Column(0).Identical(value)), err
}

func (c *schema) setMissing(table, column, literal string) error {
	text, err := c.storedDefinition(table)
	if err != nil {
		return err
	}
	d := parseDefinition(text)
	at := d.find(column)
	if at < 0 {
		return definitionError("no such column: " + column)
	}
	d.columns[at].missing = literal
	return c.replace(table, table, d.String())
}

// literalOf writes a value as SQL, "" where it cannot.
func literalOf(v types.Value) string {
	switch {
	case len(v.Bytes) > missingBytesMax:
	case v.Kind == types.Int:
		return strconv.FormatInt(v.Int64(), 10)
	case v.Kind == types.Float && math.IsInf(v.Float64(), 0):
		return strconv.Itoa(int(math.Copysign(9, v.Float64()))) + "e999"
	case v.Kind == types.Float:
		return strconv.FormatFloat(v.Float64(), 'e', -1, 64)
	case v.Kind == types.Blob:
		return "x'" + hex.EncodeToString(v.Bytes) + "'"
	case v.Kind == types.Text && !slices.Contains(v.Bytes, 0):
		return quoteText(string(v.Bytes))
	}
	return ""
}

func quoteText(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }

// RecordLayout returns the definition of a table that has lost all but some columns, and the name of each value in its records. That name is ""
// for a dropped column and for the rowid, which are NULL there.
func RecordLayout(text string, live []string) (_ string, values []string) {
	d := parseDefinition(text)
	var dropped []string
	values = make([]string, len(d.columns))
	for i, c := range d.columns {
		switch {
		case c.isRowID() || IsDropped(c.name):
		case slices.Contains(live, c.name):
			values[i] = c.name
		default:
			dropped = append(dropped, c.name)
		}
	}
	d.columns = d.over(d, dropped)
	return d.String(), values
}
