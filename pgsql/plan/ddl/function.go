package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/define"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgsql/plan/typeconv"
	"polyreme/pgsql/routine"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// callable is a statement about a function or a procedure.
type callable struct{ *Planner }

// CreateFunction plans CREATE FUNCTION and CREATE PROCEDURE. Its body is for the caller to check.
func CreateFunction(d *Planner, s *ast.CreateFunctionStmt) (*define.Change, *catalog.Function) {
	return callable{d}.create(s)
}

func (d callable) create(s *ast.CreateFunctionStmt) (*define.Change, *catalog.Function) {
	rv := RangeVarOf(s.Name)
	schema := d.schemaFor(rv.Schema, rv.Name, -1)
	if lookup.IsTemporaryName(schema.Name) && !d.IsOwnTemporary(schema.Name) {
		d.Failf(-1, pgerr.InsufficientPrivilege, "permission denied for schema %s", schema.Name)
	}
	f := routine.Declaration{Analyzer: d.Analyzer}.Read(s, d.Role().OID)
	if old := d.Catalog.FunctionWith(schema.OID, f.Name, f.ArgTypes); old != nil {
		f = d.replace(s, old, f)
	} else {
		f = d.Edit.NewFunction(schema, f)
	}
	return d.Finish(), f
}

// replace is CREATE OR REPLACE FUNCTION on an existing one.
func (d callable) replace(s *ast.CreateFunctionStmt, old, f *catalog.Function) *catalog.Function {
	drop := "Use DROP " + strings.ToUpper(old.Word()) + " " + d.signatureText(old) + " first."
	refuse := func(format string, args ...any) {
		d.Fail(-1, pgerr.New(pgerr.InvalidFunctionDefinition, format, args...).WithHint("%s", drop))
	}
	switch {
	case !s.Replace:
		d.Failf(-1, pgerr.DuplicateFunction, "function \"%s\" already exists with same argument types", f.Name)
	case old.Kind != f.Kind:
		d.Fail(-1, pgerr.New(pgerr.WrongObjectType, "cannot change routine kind").WithDetail("\"%s\" is a %s.", f.Name, old.Word()))
	case old.ResultType != f.ResultType || old.ReturnsSet != f.ReturnsSet:
		refuse("cannot change return type of existing function")
	case f.ResultType == types.RecordOID && !slices.Equal(routine.Outputs(old), routine.Outputs(f)):
		d.Fail(-1, pgerr.New(pgerr.InvalidFunctionDefinition, "cannot change return type of existing function").
			WithDetail("Row type defined by OUT parameters is different.").WithHint("%s", drop))
	}
	for i, name := range lookup.InputNames(old.Function) {
		if now := lookup.InputNames(f.Function); name != "" && (i >= len(now) || now[i] != name) {
			refuse("cannot change name of input parameter \"%s\"", name)
		}
	}
	if len(f.Defaults) < len(old.Defaults) {
		refuse("cannot remove parameter defaults from existing function")
	}
	changed := d.Edit.Function(uint32(old.OID))
	call := *f.Function
	call.OID, call.Schema = old.OID, old.Schema
	owner, schema := old.Owner, old.SchemaOID
	*changed = *f
	changed.Function, changed.Owner, changed.SchemaOID = &call, owner, schema
	d.redefineUsers(old)
	return changed
}

// redefineUsers gives the tables whose constraints and indexes have the body of a function in them
// the new one.
func (d callable) redefineUsers(f *catalog.Function) {
	uses := func(text string) bool { return slices.Contains(catalog.UsedFunctions(text), uint32(f.OID)) }
	var later []func()
	for _, r := range d.Catalog.Relations() {
		if r.System || !r.Stored() {
			continue
		}
		if slices.ContainsFunc(r.Constraints, func(k *catalog.Constraint) bool { return uses(k.Expr) }) {
			changed := d.Edit.Relation(r.OID)
			later = append(later, func() { d.Add(d.DefineOp(changed, r.Physical)) })
		}
		for _, i := range r.Indexes {
			if i.Physical != "" && (uses(i.Where) || slices.ContainsFunc(i.Columns, func(key catalog.IndexColumn) bool { return uses(key.Expr) })) {
				changed := d.Edit.Relation(r.OID)
				later = append(later, func() {
					d.Ops = slices.Concat(d.Ops, define.DropIndexOps(i), d.IndexOps(changed, i))
				})
			}
		}
	}
	if len(later) == 0 {
		return
	}
	before := d.Names // the statement does not rely on what it makes
	d.Catalog = d.Edit.Catalog()
	for _, redefine := range later {
		redefine()
	}
	d.Names = before
}

// signatureText is the name of a function with the types of its arguments.
func (d *definer) signatureText(f *catalog.Function) string {
	return (&catalog.Printer{Catalog: d.Catalog, Path: d.Options.SearchPath}).Signature(f)
}

// argTypes reads the types of the arguments by which a statement names a function.
func (d callable) argTypes(o *ast.ObjectWithArgs) []types.OID {
	var args []types.OID
	for _, t := range o.Args {
		args = append(args, d.SignatureType(t))
	}
	return args
}

// find returns the function that a statement names, nil where it may be missing and is.
func (d callable) find(object ast.ObjectType, o *ast.ObjectWithArgs, missingOk bool) *catalog.Function {
	rv := RangeVarOf(o.Name)
	schemas := d.Options.SearchPath
	if rv.Schema != "" {
		if d.Catalog.SchemaNamed(schemas, rv.Schema) == nil {
			if missingOk {
				d.Notice(pgerr.SuccessfulCompletion, "schema \"%s\" does not exist, skipping", rv.Schema)
				return nil
			}
			d.Failf(-1, pgerr.InvalidSchemaName, "schema \"%s\" does not exist", rv.Schema)
		}
		schemas = []string{rv.Schema}
	}
	word := "function"
	if object == ast.ObjectProcedure {
		word = "procedure"
	}
	args := d.argTypes(o)
	var found []*catalog.Function
	for _, name := range schemas {
		s := d.Catalog.SchemaNamed(d.Options.SearchPath, name)
		if s == nil {
			continue
		}
		for _, f := range d.Catalog.FunctionsNamed(s.OID, rv.Name) {
			if o.Unspecified && (object == ast.ObjectRoutine || f.Word() == word) || !o.Unspecified && (slices.Equal(f.ArgTypes, args) || d.sameWithOuts(f, o)) {
				found = append(found, f)
			}
		}
	}
	name := strings.Join(o.Name, ".")
	text := typeconv.CallSignature(o.Name, args, nil, d.typeText)
	switch {
	case o.Unspecified && len(found) > 1:
		d.Fail(-1, pgerr.New(pgerr.AmbiguousFunction, "%s name \"%s\" is not unique", word, name).
			WithHint("Specify the argument list to select the %s unambiguously.", word))
	case len(found) > 0:
		if f := found[0]; object != ast.ObjectRoutine && f.Word() != word {
			d.Failf(-1, pgerr.WrongObjectType, "%s is not a %s", text, word)
		}
		return found[0]
	case missingOk:
		var written []string
		for _, t := range o.Args {
			written = append(written, strings.Join(t.Names, "."))
		}
		text = name + "(" + strings.Join(written, ",") + ")"
		d.Notice(pgerr.SuccessfulCompletion, "%s %s does not exist, skipping", word, text)
		return nil
	}
	if system := systemFunction(o, args); system != nil && (rv.Schema == "" || rv.Schema == "pg_catalog") {
		d.Failf(-1, pgerr.InsufficientPrivilege, "must be owner of function %s", rv.Name)
	}
	if o.Unspecified {
		d.Failf(-1, pgerr.UndefinedFunction, "could not find a %s named \"%s\"", word, name)
	}
	d.Failf(-1, pgerr.UndefinedFunction, "%s %s does not exist", word, text)
	return nil
}

// sameWithOuts tells whether a procedure was named with its OUT arguments, too.
func (d callable) sameWithOuts(f *catalog.Function, o *ast.ObjectWithArgs) bool {
	if !f.Procedure() || len(o.Params) != len(f.AllTypes) || len(o.Params) == len(o.Args) {
		return false
	}
	for i := range o.Params {
		if d.SignatureType(o.Params[i].Type) != f.AllTypes[i] {
			return false
		}
	}
	return true
}

func systemFunction(o *ast.ObjectWithArgs, args []types.OID) *builtin.Function {
	for _, f := range builtin.Functions(o.Name[len(o.Name)-1]) {
		if o.Unspecified || slices.Equal(f.Args, args) {
			return f
		}
	}
	return nil
}

// AlterFunction plans ALTER FUNCTION with attributes.
func AlterFunction(d *Planner, s *ast.AlterFunctionStmt) *define.Change {
	r := callable{d}
	f := d.Edit.Function(uint32(r.find(s.Object, &s.Function, false).OID))
	given := routine.Declaration{Analyzer: d.Analyzer}.Attributes(f, s.Options)
	if given["rows"] && !f.ReturnsSet {
		d.Failf(-1, pgerr.InvalidParameterValue, "ROWS is not applicable when function does not return a set")
	}
	return d.Finish()
}

// rename is ALTER FUNCTION … RENAME TO.
func (d callable) rename(s *ast.RenameStmt) *define.Change {
	f := d.find(s.Object, s.Function, false)
	d.checkFree(f, f.SchemaOID, s.NewName)
	d.Edit.Function(uint32(f.OID)).Name = s.NewName
	return d.Finish()
}

// setSchema is ALTER FUNCTION … SET SCHEMA.
func (d callable) setSchema(s *ast.AlterObjectSchemaStmt) *define.Change {
	f := d.find(s.Object, s.Function, false)
	schema := d.schemaFor(s.NewSchema, f.Name, -1)
	if schema.OID == f.SchemaOID {
		return d.Nothing()
	}
	if lookup.IsTemporaryName(schema.Name) {
		d.Failf(-1, pgerr.FeatureNotSupported, "cannot move objects into or out of temporary schemas")
	}
	d.checkFree(f, schema.OID, f.Name)
	changed := d.Edit.Function(uint32(f.OID))
	changed.SchemaOID, changed.Schema = schema.OID, schema.Name
	return d.Finish()
}

func (d callable) checkFree(f *catalog.Function, schema uint32, name string) {
	if d.Catalog.FunctionWith(schema, name, f.ArgTypes) != nil {
		d.Failf(-1, pgerr.DuplicateFunction, "function %s already exists in schema \"%s\"",
			typeconv.CallSignature([]string{name}, f.ArgTypes, nil, d.typeText), d.Catalog.SchemaByOID(schema).Name)
	}
}
