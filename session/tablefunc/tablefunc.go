// Package tablefunc implements the functions of that extension, which run queries that they are given
// as text. https://www.postgresql.org/docs/15/tablefunc.html
package tablefunc

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"polyreme/memory"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Call is a call of one of them. Values go through their texts, as in PostgreSQL.
type Call struct {
	// Query returns the texts of the values of some rows, and how many columns they have.
	Query  func(sql string) (rows [][]types.Value, columns int, err error)
	Width  int // of the result
	Memory *memory.Account

	rows [][]types.Value
}

// Run returns the texts of the rows of the function with a name.
func (c *Call) Run(name string, a []types.Value) (_ [][]types.Value, err error) {
	switch {
	case slices.ContainsFunc(a, types.Value.IsNull):
	case name == "normal_rand":
		err = c.normal(a[0].Int64(), a[1].Float8(), a[2].Float8())
	case name == "connectby":
		err = c.connect(a)
	case len(a) == 2 && a[1].Kind == types.Text:
		err = c.byCategories(string(a[0].Bytes), string(a[1].Bytes))
	default:
		err = c.inOrder(string(a[0].Bytes))
	}
	return c.rows, err
}

// add adds a row that begins with some values.
func (c *Call) add(first ...types.Value) error {
	row := make([]types.Value, c.Width)
	copy(row, first)
	c.rows = append(c.rows, row)
	return c.Memory.Admit(types.Footprint(row))
}

func (c *Call) normal(n int64, mean, deviation float64) (err error) {
	if n < 0 {
		return pgerr.New(pgerr.InvalidParameterValue, "number of rows cannot be negative")
	}
	for ; n > 0 && err == nil; n-- {
		err = c.add(types.TextBytes(types.AppendFloat(nil, mean+deviation*rand.NormFloat64(), 64, 1)))
	}
	return err
}

func errSource() error {
	return pgerr.New(pgerr.InvalidParameterValue, "invalid source data SQL statement").WithDetail("The provided SQL must return 3 columns: rowid, category, and values.")
}

// inOrder is crosstab that fills its columns from left to right.
func (c *Call) inOrder(sql string) error {
	rows, columns, err := c.Query(sql)
	if len(rows) > 0 && columns != 3 {
		return errSource()
	}
	for i, at := 0, 0; i < len(rows) && err == nil; i++ {
		if at++; i == 0 || !rows[i][0].Identical(rows[i-1][0]) {
			at, err = 1, c.add(rows[i][0])
		}
		if at < c.Width {
			c.rows[len(c.rows)-1][at] = rows[i][2]
		}
	}
	return err
}

// byCategories is crosstab with a column for each row of a second query.
func (c *Call) byCategories(sql, categories string) error {
	names, columns, err := c.Query(categories)
	if err != nil {
		return err
	} else if columns != 1 || len(names) == 0 {
		return pgerr.New(pgerr.SyntaxError, "provided \"categories\" SQL must return 1 column of at least one row")
	}
	places := map[string]int{}
	for i, name := range names {
		if places[string(name[0].Bytes)] = i; name[0].IsNull() {
			return pgerr.New(pgerr.SyntaxError, "provided \"categories\" SQL must not return NULL values")
		} else if len(places) <= i {
			return pgerr.New(pgerr.DuplicateObject, "duplicate category name")
		}
	}
	rows, columns, err := c.Query(sql)
	first := columns - 2
	if len(rows) > 0 && first < 1 {
		return errSource()
	} else if len(rows) > 0 && first+len(names) != c.Width {
		return pgerr.New(pgerr.SyntaxError, "invalid return type").WithDetail("Query-specified return tuple has %d columns but crosstab returns %d.", c.Width, first+len(names))
	}
	for i := 0; i < len(rows) && err == nil; i++ {
		if i == 0 || !rows[i][0].Identical(rows[i-1][0]) {
			err = c.add(rows[i][:first]...)
		}
		if at, ok := places[string(rows[i][first].Bytes)]; ok && !rows[i][first].IsNull() {
			c.rows[len(c.rows)-1][first+at] = rows[i][first+1]
		}
	}
	return err
}

// connect takes a table, its key and the parent's, perhaps an order, the first key, the greatest depth, and
// perhaps what separates the keys of a branch.
func (c *Call) connect(a []types.Value) error {
	if c.Width != len(a)-2 {
		return pgerr.New(pgerr.DatatypeMismatch, "invalid return type").WithDetail("Query-specified return tuple has wrong number of columns.")
	}
	children, order := fmt.Sprintf("SELECT %[2]s FROM %[1]s WHERE %[2]s <> %[3]s AND %[3]s = ", a[0].Bytes, a[1].Bytes, a[2].Bytes), ""
	if a = a[3:]; a[1].Kind == types.Text {
		order, a = " ORDER BY "+string(a[0].Bytes), a[1:]
	}
	var visit func(key, parent types.Value, branch []string) error
	visit = func(key, parent types.Value, branch []string) error {
		if slices.Contains(branch, string(key.Bytes)) {
			return pgerr.New(pgerr.InvalidRecursion, "infinite recursion detected")
		}
		row := []types.Value{key, parent, types.TextValue(strconv.Itoa(len(branch)))}
		if branch = append(branch, string(key.Bytes)); len(a) == 3 {
			row = append(row, types.TextValue(strings.Join(branch, string(a[2].Bytes))))
		}
		if err := c.add(append(row, types.TextValue(strconv.Itoa(len(c.rows)+1)))...); err != nil || a[1].Int64() > 0 && int64(len(branch)) > a[1].Int64() {
			return err
		} else if len(branch) > depthMax {
			return pgerr.New(pgerr.StatementTooComplex, "stack depth limit exceeded")
		}
		rows, _, err := c.Query(children + quote.Literal(string(key.Bytes)) + order)
		for i := 0; i < len(rows) && err == nil; i++ {
			err = visit(rows[i][0], key, branch)
		}
		return err
	}
	return visit(a[0], types.Value{}, nil)
}

const depthMax = 10_000
