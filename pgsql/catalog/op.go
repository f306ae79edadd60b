package catalog

import (
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// Op is one SQLite statement on the database file. With Sets > 1 it runs once
// for each run of len(Params)/Sets parameters.
type Op struct {
	SQL    string
	Params []types.Value
	Sets   int // 0 means 1
	// Rows says the same as SQL, for a transaction that reads its own changes. It is nil where no query can see these.
	Rows *RowChange
}

// RowChange is what an Op does to a system catalog. Each set of parameters begins with the values of Set, and then has those of Where.
type RowChange struct {
	Table      string
	Action     RowAction
	Set, Where []string
	// Derive, unless it is nil, makes the new value of a column of its old one and its parameter.
	Derive func(old, given types.Value) types.Value
}

// RowAction is what happens to the rows of a RowChange.
type RowAction uint8

// The actions.
const (
	Insert RowAction = iota // The row has the values of Where, too. It is left out if another row has these.
	Update
	Delete
)

// InsertRow returns the Op that adds a row with some values to a system catalog.
func InsertRow(table string, columns []string, values ...types.Value) Op {
	return RowChange{Table: table, Action: Insert, Set: columns}.op(values)
}

// UpdateRows returns the Op that sets some columns where others have some values.
func UpdateRows(table string, set, where []string, values ...types.Value) Op {
	return RowChange{Table: table, Action: Update, Set: set, Where: where}.op(values)
}

// DeleteRows returns the Op that deletes the rows which have some values.
func DeleteRows(table string, where []string, values ...types.Value) Op {
	return RowChange{Table: table, Action: Delete, Where: where}.op(values)
}

func (c RowChange) op(params []types.Value) Op {
	b := make([]byte, 0, 64+24*len(c.Set))
	switch c.Action {
	case Insert:
		b = append(b, `INSERT INTO "`+c.Table+`" ("`+strings.Join(c.Set, `", "`)+`") VALUES (`...)
		for i := range c.Set {
			b = appendParam(appendSeparated(b, i, ", "), i+1)
		}
		b = append(b, ')')
	case Update:
		b = append(b, `UPDATE "`+c.Table+`" SET `...)
		for i, column := range c.Set {
			b = appendParam(append(appendSeparated(b, i, ", "), `"`+column+`" = `...), i+1)
		}
		b = c.appendWhere(b)
	case Delete:
		b = c.appendWhere(append(b, `DELETE FROM "`+c.Table+`"`...))
	}
	return Op{SQL: string(b), Params: params, Sets: 1, Rows: &c}
}

// SearchedMax is how many columns of Where an index may search by: of pg_depend those of
// the object that depends. A schema has as many that refer to it as it has relations.
const SearchedMax = 3

func (c *RowChange) appendWhere(b []byte) []byte {
	b = append(b, " WHERE "...)
	for i, column := range c.Where {
		if b = appendSeparated(b, i, " AND "); i >= SearchedMax {
			b = append(b, '+') // no index
		}
		b = appendParam(append(b, `"`+column+`" = `...), len(c.Set)+i+1)
	}
	return b
}

// DefaultIn returns what a column of a system catalog has in a new row that does not name it.
func DefaultIn(table *Relation, c *Column) types.Value {
	at := slices.IndexFunc(addedColumns, func(a addedColumn) bool { return a.table == table.Name && a.name == c.Name })
	switch {
	case at >= 0 && addedColumns[at].value[0] == '\'':
		return text(strings.Trim(addedColumns[at].value, "'"))
	case !c.NotNull:
		return null
	case c.Type == types.Float4OID:
		return types.FloatValue(0)
	}
	return flag(at >= 0 && addedColumns[at].value == "1")
}
