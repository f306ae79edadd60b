package ddl

import (
	"fmt"
	"slices"
	"strings"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// The values of options, as PostgreSQL's define.c reads them.

// optionText returns the value of an option that must have one. (defGetString)
func (d *Planner) optionText(o *ast.DefElem) string {
	switch v := o.Arg.(type) {
	case ast.DefString, ast.DefInt, ast.DefFloat, ast.DefBool:
		return fmt.Sprint(v)
	}
	return strings.Join(d.optionNames(o), ".")
}

// optionOrTrue is optionText where the name alone switches something on.
func (d *Planner) optionOrTrue(o *ast.DefElem) string {
	if o.Arg == nil {
		return "true"
	}
	return d.optionText(o)
}

// optionNames returns the value of an option that names an object. (defGetQualifiedName)
func (d *Planner) optionNames(o *ast.DefElem) []string {
	switch v := o.Arg.(type) {
	case nil:
		d.failf(-1, pgerr.SyntaxError, "%s requires a parameter", o.Name)
	case ast.DefString:
		return []string{string(v)}
	case *ast.TypeName:
		return v.Names
	case ast.DefOperator:
		return append(slices.Clone(v.Schema), v.Name)
	}
	d.failf(-1, pgerr.SyntaxError, "argument of %s must be a name", o.Name)
	return nil
}

// optionType returns the value of an option that names a type. (defGetTypeName)
func (d *Planner) optionType(o *ast.DefElem) *ast.TypeName {
	if t, ok := o.Arg.(*ast.TypeName); ok {
		unplaced := *t
		unplaced.At = ast.NoPos
		return &unplaced
	}
	return &ast.TypeName{At: ast.NoPos, Names: d.optionNames(o)}
}

// optionFlag is defGetBoolean.
func (d *Planner) optionFlag(o *ast.DefElem) bool {
	on, ok := booleanWord(strings.ToLower(d.optionOrTrue(o)))
	if !ok {
		d.failf(-1, pgerr.SyntaxError, "%s requires a Boolean value", o.Name)
	}
	return on
}
