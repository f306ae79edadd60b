package plpgsql

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The tables that a trigger names by REFERENCING are parameters of the statements that mention
// them.

// transitions are those of a call.
type transitions struct {
	names  string // of all, with their columns
	tables []transition
}

type transition struct {
	name   string
	fields []Field
	rows   types.Value
}

// newTransitions makes them of the rows that a trigger has.
func newTransitions(all map[string]*Result) (t transitions, err error) {
	for _, name := range slices.Sorted(maps.Keys(all)) {
		r := all[name]
		if len(r.Fields) > builtin.RowSetColumnsMax {
			return t, pgerr.Unsupported("transition tables with more than %d columns are not supported", builtin.RowSetColumnsMax)
		}
		t.names += fmt.Sprintf("%q %v", name, r.Fields)
		t.tables = append(t.tables, transition{name, r.Fields, builtin.RowList(r.Rows)})
	}
	return t, nil
}

// tables are those that a text may mean, as parameters.
type tables map[string]*ast.Variable

// Table implements ast.Tables.
func (t tables) Table(name string) *ast.Variable { return t[name] }

// in makes parameters of the tables that a text may mean; parameter gives each its number.
func (t *transitions) in(text string, parameter func(i int) int) tables {
	if len(t.tables) == 0 {
		return nil
	}
	text = strings.ToLower(text)
	found := tables{}
	for i, table := range t.tables {
		if !strings.Contains(text, strings.ToLower(table.name)) {
			continue
		}
		v := &ast.Variable{Name: table.name, Param: parameter(i)}
		for _, f := range table.fields {
			v.Fields = append(v.Fields, ast.Variable{Name: f.Name, Type: uint32(f.Type.OID)})
		}
		found[table.name] = v
	}
	return found
}

// given are the names in a text of EXECUTE: its parameters, and the tables.
type given struct {
	tables
	params int
}

// Variable implements ast.Variables.
func (g given) Variable(names []string) (*ast.Variable, error) {
	if n, err := strconv.Atoi(strings.TrimPrefix(names[0], "$")); err == nil && names[0][0] == '$' && n >= 1 && n <= g.params {
		return &ast.Variable{Param: n}, nil
	}
	return nil, nil
}
