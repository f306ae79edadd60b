package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CreateFunction plans CREATE FUNCTION and CREATE PROCEDURE. Its body is for the caller to check. bind gives the function one that is
// written with RETURN or BEGIN ATOMIC, in a catalog that has the function.
func (d *Planner) CreateFunction(s *ast.CreateFunctionStmt, bind func(*catalog.Function, *catalog.Catalog)) (*Change, *catalog.Function) {
	rv := RangeVarOf(s.Name)
	schema := d.schemaFor(rv.Schema, rv.Name, -1)
	d.refuseOthersTemporary(schema)
	f := d.readFunction(s, d.names.Role().OID)
	if s.Replace {
		d.keepBaseTypes(s, schema.OID, f)
	}
	old := d.names.Catalog.FunctionWith(schema.OID, f.Name, f.ArgTypes)
	if old != nil {
		f = d.replaceFunction(s, old, f)
	} else {
		f = d.Edit.NewFunction(schema, f)
	}
	if f.Atomic {
		f.Version = d.Edit.Version() // A call finds no function without one.
		bind(f, d.Edit.Draft())
	}
	if old != nil {
		d.redefineUsers(old)
	}
	return d.Finish(), f
}

// replaceFunction is CREATE OR REPLACE FUNCTION on an existing one.
func (d *Planner) replaceFunction(s *ast.CreateFunctionStmt, old, f *catalog.Function) *catalog.Function {
	drop := "Use DROP " + strings.ToUpper(old.Word()) + " " + d.signatureText(old) + " first."
	if old.Aggregation != nil {
		drop = "Use DROP AGGREGATE " + d.signatureText(old) + " first."
	}
	refuse := func(format string, args ...any) {
		d.fail(-1, pgerr.New(pgerr.InvalidFunctionDefinition, format, args...).WithHint("%s", drop))
	}
	switch {
	case !s.Replace:
		d.failf(-1, pgerr.DuplicateFunction, "function \"%s\" already exists with same argument types", f.Name)
	case old.Kind != f.Kind:
		d.fail(-1, pgerr.New(pgerr.WrongObjectType, "cannot change routine kind").WithDetail("\"%s\" is %s.", f.Name, map[byte]string{'a': "an aggregate function", 'f': "a function", 'p': "a procedure"}[old.Kind]))
	case old.ResultType != f.ResultType || old.ReturnsSet != f.ReturnsSet:
		refuse("cannot change return type of existing function")
	case f.ResultType == types.RecordOID && !slices.Equal(outputNames(old), outputNames(f)):
		d.fail(-1, pgerr.New(pgerr.InvalidFunctionDefinition, "cannot change return type of existing function").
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
	if f.Internal != old.Internal && slices.ContainsFunc(d.names.Catalog.Types(), func(t *catalog.Type) bool { return t.Calls(uint32(old.OID)) }) {
		d.fail(-1, pgerr.Unsupported("changing a function of a base type is not supported").WithHint("Create another type, and convert the columns to it."))
	}
	d.checkReplaced(catalog.Named{Class: catalog.PgProcOID, OID: uint32(old.OID)})
	changed := d.Edit.Function(uint32(old.OID))
	call := *f.Function
	call.OID, call.Schema = old.OID, old.Schema
	owner, schema := old.Owner, old.SchemaOID
	*changed = *f
	changed.Function, changed.Owner, changed.SchemaOID = &call, owner, schema
	return changed
}

// redefineUsers gives the tables whose constraints and indexes have the body of a function in them
// the new one.
func (d *Planner) redefineUsers(f *catalog.Function) {
	d.Edit.Function(uint32(f.OID)).Version = d.Edit.Version() // The draft has to show it as a new one.
	callers := d.mayTakeIn(f)
	uses := func(text string) bool {
		return slices.ContainsFunc(d.names.Catalog.CalledFunctions(text), func(oid uint32) bool { return callers[oid] })
	}
	checks := func(k *catalog.Constraint) bool { return uses(k.Expr) }
	ofDomain := func(c *catalog.Column) bool {
		return c.Domain != 0 && slices.ContainsFunc(d.names.Catalog.Domain(c.Domain).Checks(), checks)
	}
	partitions := func(r *catalog.Relation) bool {
		for ; r.Bound != nil; r = d.names.Catalog.RelationByOID(r.Parents[0]) {
			key := d.names.Catalog.RelationByOID(r.Parents[0]).Key
			if uses(key.Expressions()) || slices.ContainsFunc(d.names.Catalog.HashFunctions(key), func(oid uint32) bool { return callers[oid] }) {
				return true
			}
		}
		return false
	}
	var later []func()
	for _, r := range d.names.Catalog.Relations() {
		if r.System || !r.Stored() {
			continue
		}
		if slices.ContainsFunc(r.Constraints, checks) || slices.ContainsFunc(r.Columns, ofDomain) || partitions(r) {
			changed := d.Edit.Relation(r.OID)
			later = append(later, func() { d.add(d.defineOp(changed, r.Physical)) })
		}
		for _, i := range r.Indexes {
			if i.Computed || i.Unbuilt || !slices.ContainsFunc(i.Texts(), uses) {
				continue
			}
			called := d.in(d.names.Catalog).pureFunctions(r, i)
			if called != nil && !slices.Contains(called, f) {
				continue
			}
			var source keySource
			d.names.InCatalog(d.Edit.Draft(), func() { source = d.keySourceOf(r, i) })
			if called != nil && source == byPureFunctions && sameBody(f, d.Edit.Function(uint32(f.OID))) {
				continue
			}
			if called != nil || source != byFormulas {
				d.hideKeys(r, i, f)
			} else if i.Physical != "" {
				changed := d.Edit.Relation(r.OID)
				later = append(later, func() { d.buildAgain(changed, i) })
			}
		}
	}
	if len(later) == 0 {
		return
	}
	d.names.InCatalog(d.Edit.Draft(), func() { // the statement does not rely on what it makes
		for _, redefine := range later {
			redefine()
		}
	})
}

// mayTakeIn returns f and the functions whose calls may bring its body into an expression.
func (d *Planner) mayTakeIn(f *catalog.Function) map[uint32]bool {
	found := map[uint32]bool{uint32(f.OID): true}
	all := d.names.Catalog.Functions()
	for callees := []*catalog.Function{f}; len(callees) > 0; callees = callees[1:] {
		for _, other := range all {
			if !found[uint32(other.OID)] && d.mayCall(other, callees[0]) {
				found[uint32(other.OID)], callees = true, append(callees, other)
			}
		}
	}
	return found
}

// mayCall tells whether the defaults of a function, or its body in SQL, may call another function.
func (d *Planner) mayCall(caller, f *catalog.Function) bool {
	switch {
	case slices.Contains(d.names.Catalog.CalledFunctions(strings.Join(caller.Defaults, " ")), uint32(f.OID)):
		return true
	case caller.Language != "sql":
		return false
	case !caller.Bound:
		return strings.Contains(strings.ToLower(caller.Body), strings.ToLower(f.Name))
	}
	return slices.ContainsFunc(caller.Names, func(n catalog.Named) bool {
		op := d.names.Catalog.Entity(n.OID)
		return n.OID == uint32(f.OID) || op != nil && op.Operator() != nil && op.Operator().Function == uint32(f.OID)
	})
}

// signatureText is the name of a function with the types of its arguments.
func (d *Planner) signatureText(f *catalog.Function) string {
	return (&catalog.Printer{Catalog: d.names.Catalog, Path: d.names.Options.SearchPath}).Signature(f)
}

// argTypes reads the types of the arguments by which a statement names a function.
func (d *Planner) argTypes(o *ast.ObjectWithArgs) []types.OID {
	var args []types.OID
	for _, t := range o.Args {
		if shell := d.names.Shell(t); shell != nil {
			args = append(args, shell.OID)
		} else {
			args = append(args, d.names.SignatureType(t))
		}
	}
	return args
}

// findFunction returns the function that a statement names, nil where it may be missing and is.
func (d *Planner) findFunction(object ast.ObjectType, o *ast.ObjectWithArgs, missingOk bool) *catalog.Function {
	rv := RangeVarOf(o.Name)
	schemas := d.names.Options.SearchPath
	if rv.Schema != "" {
		if d.names.Schema(rv.Schema) == nil {
			if missingOk {
				d.names.Notice(pgerr.SuccessfulCompletion, "schema \"%s\" does not exist, skipping", rv.Schema)
				return nil
			}
			d.failf(-1, pgerr.InvalidSchemaName, "schema \"%s\" does not exist", rv.Schema)
		}
		schemas = []string{rv.Schema}
	}
	word := "function"
	if object == ast.ObjectProcedure {
		word = "procedure"
	} else if object == ast.ObjectAggregate {
		word = "aggregate"
	}
	if missingOk && d.skipsTypes(o.Args...) {
		return nil
	}
	args := d.argTypes(o)
	var found []*catalog.Function
	for i, name := range schemas {
		s := d.names.Schema(name)
		if s == nil || slices.Contains(schemas[:i], name) {
			continue
		}
		args := d.storedArgs(s.OID, rv.Name, o.Args, args)
		for _, f := range d.names.Catalog.FunctionsNamed(s.OID, rv.Name) {
			if o.Unspecified && (object == ast.ObjectRoutine || f.Word() == word) || !o.Unspecified && (slices.Equal(f.ArgTypes, args) || object != ast.ObjectFunction && d.sameWithOuts(f, o)) {
				found = append(found, f)
			}
		}
	}
	name := strings.Join(o.Name, ".")
	text := typeconv.CallSignature(o.Name, args, nil, func(oid types.OID) string { return d.names.FullTypeText(oid, types.TypmodUnknown) })
	if object == ast.ObjectAggregate && len(args) == 0 {
		text = name + "(*)"
	}
	switch {
	case len(found) > 0 && object == ast.ObjectAggregate:
		if found[0].Kind != 'a' {
			d.failf(-1, pgerr.WrongObjectType, "function %s is not an aggregate", typeconv.CallSignature(o.Name, args, nil, d.typeText))
		}
		return found[0]
	case o.Unspecified && len(found) > 1:
		if object == ast.ObjectRoutine {
			word = "routine"
		}
		d.fail(-1, pgerr.New(pgerr.AmbiguousFunction, "%s name \"%s\" is not unique", word, name).
			WithHint("Specify the argument list to select the %s unambiguously.", word))
	case len(found) > 1 && found[0].SchemaOID == found[1].SchemaOID && len(o.Params) == len(o.Args): // one with its OUT arguments, one without
		d.failf(-1, pgerr.AmbiguousFunction, "%s name \"%s\" is not unique", word, name)
	case len(found) > 0:
		if f := found[0]; object != ast.ObjectRoutine && f.Word() != word {
			d.failf(-1, pgerr.WrongObjectType, "%s is not a %s", text, word)
		}
		return found[0]
	case missingOk:
		var written []string
		for _, t := range o.Args {
			written = append(written, writtenType(t))
		}
		text = name + "(" + strings.Join(written, ",") + ")"
		d.names.Notice(pgerr.SuccessfulCompletion, "%s %s does not exist, skipping", word, text)
		return nil
	}
	if system := systemFunction(o, args); system != nil && (rv.Schema == "" || rv.Schema == "pg_catalog") {
		d.failf(-1, pgerr.InsufficientPrivilege, "must be owner of function %s", rv.Name)
	}
	if o.Unspecified {
		d.failf(-1, pgerr.UndefinedFunction, "could not find a %s named \"%s\"", word, name)
	}
	d.failf(-1, pgerr.UndefinedFunction, "%s %s does not exist", word, text)
	return nil
}

// sameWithOuts tells whether a procedure was named with its OUT arguments, too.
func (d *Planner) sameWithOuts(f *catalog.Function, o *ast.ObjectWithArgs) bool {
	marked := slices.ContainsFunc(o.Params, func(p ast.FunctionParameter) bool { return p.Mode != ast.ParamDefault })
	if !f.Procedure() || len(o.Params) != len(f.AllTypes) || marked && len(o.Params) == len(o.Args) {
		return false
	}
	for i := range o.Params {
		if d.names.SignatureType(o.Params[i].Type) != f.AllTypes[i] {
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
func (d *Planner) AlterFunction(s *ast.AlterFunctionStmt) *Change {
	old := d.findFunction(s.Object, &s.Function, false)
	if old.Kind == 'a' {
		d.failf(-1, pgerr.WrongObjectType, "\"%s\" is an aggregate function", strings.Join(s.Function.Name, "."))
	} else if old.Extension != 0 {
		return d.alterMember(old, s.Options)
	}
	f := d.Edit.Function(uint32(old.OID))
	given := d.readAttributes(f, s.Options)
	if given["rows"] && !f.ReturnsSet {
		d.failf(-1, pgerr.InvalidParameterValue, "ROWS is not applicable when function does not return a set")
	}
	if !computeAlike(f, old) {
		d.redefineUsers(old)
	}
	return d.Finish()
}

// renameFunction is ALTER FUNCTION … RENAME TO.
func (d *Planner) renameFunction(s *ast.RenameStmt) *Change {
	f := d.findFunction(s.Object, s.Function, false)
	d.checkFunctionFree(f, f.SchemaOID, s.NewName)
	d.Edit.Function(uint32(f.OID)).Name = s.NewName
	return d.Finish()
}

// setFunctionSchema is ALTER FUNCTION … SET SCHEMA.
func (d *Planner) setFunctionSchema(s *ast.AlterObjectSchemaStmt) *Change {
	f := d.findFunction(s.Object, s.Function, false)
	schema := d.schemaFor(s.NewSchema, f.Name, -1)
	if schema.OID == f.SchemaOID {
		return d.Nothing()
	}
	if lookup.IsTemporaryName(schema.Name) {
		d.failf(-1, pgerr.FeatureNotSupported, "cannot move objects into or out of temporary schemas")
	}
	d.checkFunctionFree(f, schema.OID, f.Name)
	changed := d.Edit.Function(uint32(f.OID))
	changed.SchemaOID, changed.Schema = schema.OID, schema.Name
	return d.Finish()
}

func (d *Planner) checkFunctionFree(f *catalog.Function, schema uint32, name string) {
	if d.names.Catalog.FunctionWith(schema, name, f.ArgTypes) != nil {
		d.failf(-1, pgerr.DuplicateFunction, "function %s already exists in schema \"%s\"",
			typeconv.CallSignature([]string{name}, f.ArgTypes, nil, d.typeText), d.names.Catalog.SchemaByOID(schema).Name)
	}
}
