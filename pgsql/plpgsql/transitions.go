package plpgsql

import (
	"fmt"
	"strconv"
	"strings"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// The tables that a trigger names by REFERENCING are parameters of the statements that mention
// them.

// transitions are those of a call.
type transitions struct {
	names  string // of all, with their columns
	tables []Transition
	fields []Field
}

// Transition is such a table.
type Transition struct {
	Name string
	Rows types.Value // as builtin.RowList makes them
}

// newTransitions makes them of the tables that a trigger has, all with the same fields.
func newTransitions(all []Transition, fields []Field) (t transitions, err error) {
	for _, table := range all {
		t.names += fmt.Sprintf("%q %v", table.Name, fields)
	}
	t.tables, t.fields = all, fields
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
		if !strings.Contains(text, strings.ToLower(table.Name)) {
			continue
		}
		v := &ast.Variable{Name: table.Name, Param: parameter(i)}
		for _, f := range t.fields {
			v.Fields = append(v.Fields, ast.Variable{Name: f.Name, Type: uint32(f.Type.OID), Typmod: f.Type.Typmod, Collation: f.Collation})
		}
		found[table.Name] = v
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
		return &ast.Variable{Param: n, Typmod: -1}, nil
	}
	return nil, nil
}
