package plan

import (
	"slices"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// RowFilter is the condition of a publication as a query without a table: the table may be gone when its changes are read.
type RowFilter struct {
	Raw     ast.RawStmt // gives one row, with the value of the condition
	Params  []types.OID
	Columns []int // the places of the columns whose values are the parameters
}

// FilterColumn is a column of the rows that a RowFilter tests.
type FilterColumn struct {
	Name      string
	Type      types.OID
	Typmod    int32
	Collation uint32 // 0 for the default
}

// NewRowFilter returns the query for a condition as the catalog keeps it.
func NewRowFilter(where string, columns []FilterColumn) (*RowFilter, error) {
	condition, err := parse.ParseExpr(where)
	if err != nil {
		return nil, err
	}
	f, text := &RowFilter{}, filterText{where, map[string]*ast.Variable{}}
	deparse.VisitNodes(condition, func(node any) bool {
		ref, ok := node.(*ast.ColumnRef)
		if !ok || len(ref.Names) != 1 || text.columns[ref.Names[0]] != nil {
			return true
		}
		if at := slices.IndexFunc(columns, func(c FilterColumn) bool { return c.Name == ref.Names[0] }); at >= 0 {
			c := columns[at]
			f.Columns, f.Params = append(f.Columns, at), append(f.Params, c.Type)
			text.columns[c.Name] = &ast.Variable{Param: len(f.Params), Name: c.Name, Typmod: c.Typmod, Collation: c.Collation}
		}
		return true
	})
	f.Raw = ast.RawStmt{Stmt: &ast.SelectStmt{Targets: []ast.ResTarget{{Value: condition}}}, End: len(where), Variables: text}
	return f, nil
}

// filterText gives the names in a row filter their meaning.
type filterText struct {
	where   string
	columns map[string]*ast.Variable
}

// Variable implements ast.Variables.
func (t filterText) Variable(names []string) (*ast.Variable, error) {
	if len(names) != 1 {
		return nil, nil
	}
	return t.columns[names[0]], nil
}

// StoredText implements lookup.StoredText.
func (t filterText) StoredText() (lookup.Text, bool) {
	return lookup.Text{SQL: t.where, Views: 1, SearchPath: lookup.CatalogPath, Variables: t}, true
}
