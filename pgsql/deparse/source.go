package deparse

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
)

// MadeAlias follows the name of a relation in a text of the catalog where nobody has written the alias after it. The alias keeps
// the names of the text apart, and is not shown.
const MadeAlias = " /*made*/"

// Splice is a replacement within a text.
type Splice struct {
	At, End int
	Text    string
}

// ApplySplices returns text[from:to] with the replacements made.
func ApplySplices(text string, from, to int, splices []Splice) string {
	slices.SortFunc(splices, func(a, b Splice) int { return a.At - b.At })
	var b strings.Builder
	for _, s := range splices {
		if s.At < from || s.End > to {
			continue
		}
		b.WriteString(text[from:s.At])
		b.WriteString(s.Text)
		from = s.End
	}
	b.WriteString(text[from:to])
	return b.String()
}

// IsWordByte tells whether c may be in an identifier.
func IsWordByte(c byte) bool {
	return c == '_' || c == '$' || c >= 0x80 || c >= '0' && c <= '9' || c|0x20 >= 'a' && c|0x20 <= 'z'
}

// QueryRelations returns the relations named in a query, without those that
// are common table expressions.
func QueryRelations(sel ast.Stmt) []*ast.RangeVar { return relationsIn(sel, nil) }

// relationsIn is QueryRelations for a statement that sees some common table expressions around it.
func relationsIn(stmt ast.Stmt, around []string) (all []*ast.RangeVar) {
	seen := slices.Clip(around)
	with := cmp.Or(withOf(stmt), &ast.WithClause{})
	for _, def := range with.CTEs {
		seen = append(seen, def.Name)
	}
	for i, def := range with.CTEs {
		if with.Recursive {
			all = append(all, relationsIn(def.Query, seen)...)
		} else { // It sees those before it, so its own name is that of a table.
			all = append(all, relationsIn(def.Query, seen[:len(around)+i])...)
		}
	}
	VisitNodes(stmt, func(n any) bool {
		switch n := n.(type) {
		case *ast.WithClause:
			return false
		case *ast.RangeVar:
			if n.Schema != "" || !slices.Contains(seen, n.Name) {
				all = append(all, n)
			}
		case *ast.SelectStmt:
			if n != stmt {
				all = append(all, relationsIn(n, seen)...)
				return false
			}
		}
		return true
	})
	return all
}

// withOf returns the WITH clause of a statement, or nil.
func withOf(stmt ast.Stmt) *ast.WithClause {
	switch s := stmt.(type) {
	case *ast.SelectStmt:
		return s.With
	case *ast.InsertStmt:
		return s.With
	case *ast.UpdateStmt:
		return s.With
	case *ast.DeleteStmt:
		return s.With
	case *ast.MergeStmt:
		return s.With
	}
	return nil
}

// QueryTypes returns the types named in a query.
func QueryTypes(sel ast.Stmt) (all []*ast.TypeName) {
	VisitNodes(sel, func(n any) bool {
		if t, ok := n.(*ast.TypeName); ok {
			all = append(all, t)
		}
		return true
	})
	return all
}

// QueryLiterals returns the quoted constants of a query by where they begin.
func QueryLiterals(sel ast.Stmt) map[int]*ast.Const {
	literals := map[int]*ast.Const{}
	VisitNodes(sel, func(n any) bool {
		if c, ok := n.(*ast.Const); ok && c.Kind == ast.ConstString {
			literals[c.Pos()] = c
		}
		return true
	})
	return literals
}

// LiteralEnd returns where the quoted constant that starts at the offset ends.
func LiteralEnd(text string, at int) int {
	if text[at] == '$' {
		tag := text[at : at+2+strings.IndexByte(text[at+1:], '$')]
		return at + len(tag) + strings.Index(text[at+len(tag):], tag) + len(tag)
	}
	return catalog.QuotedEnd(text, at+strings.IndexByte(text[at:], '\''))
}

// NameEnd returns where the qualified name that starts at the offset ends.
func NameEnd(text string, at int) int {
	for i := at; ; i++ {
		if i < len(text) && text[i] == '"' {
			for i++; i < len(text) && (text[i] != '"' || i+1 < len(text) && text[i+1] == '"'); i++ {
				if text[i] == '"' {
					i++
				}
			}
			i++
		} else {
			for i < len(text) && IsWordByte(text[i]) {
				i++
			}
		}
		if i >= len(text) || text[i] != '.' {
			return i
		}
	}
}

// VisitNodes calls visit with every pointer to a struct of the syntax tree in n
// that can be reached, n included, until visit answers false for a branch. It
// walks by reflection: only statements that change the schema use it.
func VisitNodes(n any, visit func(any) bool) { visitValue(reflect.ValueOf(n), visit) }

func visitValue(v reflect.Value, visit func(any) bool) {
	switch v.Kind() {
	case reflect.Interface:
		if !v.IsNil() {
			visitValue(v.Elem(), visit)
		}
	case reflect.Pointer:
		if v.IsNil() {
			return
		}
		if v.Elem().Kind() == reflect.Struct && !visit(v.Interface()) {
			return
		}
		visitValue(v.Elem(), visit)
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				visitValue(v.Field(i), visit)
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			visitValue(v.Index(i), visit)
		}
	}
}
