package ddl

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Shell types and base types (docs/decisions/0132)
// https://www.postgresql.org/docs/15/sql-createtype.html

// typeFunctionOptions are the attributes that name functions, by their catalog.TypeFunction.
var typeFunctionOptions = []string{"input", "output", "receive", "send", "typmod_in", "typmod_out", "analyze", "subscript"}

// fixedTypeOptions are the other attributes that ALTER TYPE cannot change.
var fixedTypeOptions = []string{
	"internallength", "passedbyvalue", "alignment", "like", "category", "preferred", "default", "element", "delimiter", "collatable",
}

// CreateBaseType plans CREATE TYPE for a shell type or a base type. (DefineType)
func (d *Planner) CreateBaseType(s *ast.CreateBaseTypeStmt) *Change {
	d.mustBeSuperuser("create a base type")
	if s.Options == nil {
		d.newShell(s.Name)
		return d.Finish()
	}
	rv := RangeVarOf(s.Name)
	shell := d.names.Catalog.Type(d.schemaFor(rv.Schema, rv.Name, -1).OID, rv.Name)
	if shell == nil || shell.Elem != 0 {
		d.fail(-1, pgerr.New(pgerr.DuplicateObject, "type \"%s\" does not exist", rv.Name).
			WithHint("Create the type as a shell type, then create its I/O functions, then do a full CREATE TYPE."))
	} else if !types.IsShell(shell.OID) {
		d.failf(-1, pgerr.DuplicateObject, "type \"%s\" already exists", rv.Name)
	}
	t := typeDefinition{Planner: d, oid: shell.OID, given: map[string]*ast.DefElem{}}
	for i, o := range s.Options {
		switch name := typeOptionName(o); {
		case name != "storage" && !slices.Contains(typeFunctionOptions, name) && !slices.Contains(fixedTypeOptions, name):
			d.names.Warning(pgerr.SyntaxError, "type attribute \"%s\" not recognized", o.Name)
		case t.given[name] != nil:
			d.failf(o.Pos(), pgerr.SyntaxError, "conflicting or redundant options")
		default:
			t.given[name] = &s.Options[i]
		}
	}
	t.readLayout()
	for _, name := range typeFunctionOptions[:catalog.TypeReceive] {
		if t.given[name] == nil {
			d.failf(-1, pgerr.InvalidObjectDefinition, "type %s function must be specified", name)
		}
	}
	t.readFunctions()
	t.checkStorage()
	t.readDefault()
	d.Edit.FillShell(shell, t.stored.OID, t.readCategory(), t.BaseForm)
	return d.Finish()
}

func typeOptionName(o ast.DefElem) string { return strings.Replace(o.Name, "analyse", "analyze", 1) }

func (d *Planner) newShell(names []string) *catalog.Type {
	schema, name := d.newTypeName(names)
	return d.Edit.NewShell(schema, name, d.names.Role().OID)
}

// AlterBaseType plans ALTER TYPE … SET (…). (AlterType)
func (d *Planner) AlterBaseType(s *ast.AlterBaseTypeStmt) *Change {
	d.mustBeSuperuser("alter a type")
	oid, _, domain := d.names.ValueType(&ast.TypeName{At: ast.NoPos, Names: s.Name})
	if types.IsBuiltin(oid) && domain == 0 || types.OfExtension(oid) {
		d.fail(-1, pgerr.Unsupported("changing the type %s is not supported", d.typeText(oid)).WithHint("Only a type that CREATE TYPE has made can be changed."))
	} else if !types.IsBase(oid) || domain != 0 {
		d.failf(-1, pgerr.WrongObjectType, "%s is not a base type", d.typeText(cmp.Or(domain, oid)))
	}
	changed := d.Edit.Type(oid)
	t := typeDefinition{Planner: d, BaseForm: *changed.Form, oid: oid, stored: types.ByOID(types.StoredAs(oid)), given: map[string]*ast.DefElem{}}
	for i, o := range s.Options {
		switch name := typeOptionName(o); {
		case name == "input" || name == "output" || slices.Contains(fixedTypeOptions, name):
			d.failf(-1, pgerr.SyntaxError, "type attribute \"%s\" cannot be changed", o.Name)
		case name != "storage" && !slices.Contains(typeFunctionOptions, name):
			d.failf(-1, pgerr.SyntaxError, "type attribute \"%s\" not recognized", o.Name)
		default:
			t.given[name] = &s.Options[i]
		}
	}
	if t.readLayout(); t.Storage == 'p' && changed.Form.Storage != 'p' {
		d.failf(-1, pgerr.InvalidObjectDefinition, "cannot change type's storage to PLAIN")
	}
	t.checkStorage()
	t.readFunctions()
	changed.SetForm(t.BaseForm)
	return d.Finish()
}

// typeDefinition is that of a base type while a statement's attributes are read.
type typeDefinition struct {
	*Planner
	catalog.BaseForm
	oid    types.OID   // which the signatures of its functions have
	stored *types.Type // nil until its input function is known
	given  map[string]*ast.DefElem
}

var (
	typeAlignments = map[string]byte{"double": 'd', "float8": 'd', "int4": 'i', "int2": 's', "char": 'c', "bpchar": 'c'}
	typeStorages   = map[string]byte{"plain": 'p', "external": 'e', "extended": 'x', "main": 'm'}
)

func (t *typeDefinition) readLayout() {
	if o := t.given["like"]; o != nil {
		like, _, _ := t.names.ValueType(t.optionType(o))
		t.Layout = t.names.Catalog.Layout(like)
	} else if t.Len == 0 {
		t.Layout = catalog.Layout{Len: -1, Align: 'i', Storage: 'p'}
	}
	if o := t.given["internallength"]; o != nil {
		n, err := strconv.ParseInt(strings.Replace(strings.ToLower(t.optionText(o)), "variable", "-1", 1), 10, 16)
		if t.Len = int16(n); err != nil {
			t.failf(-1, pgerr.SyntaxError, "invalid argument for %s: \"%s\"", o.Name, t.optionText(o))
		} else if n == 0 || n < -2 {
			t.failf(-1, pgerr.InvalidObjectDefinition, "invalid type internal size %d", n)
		}
	}
	if o := t.given["passedbyvalue"]; o != nil {
		t.ByVal = t.optionFlag(o)
	}
	choose := func(name string, to *byte, words map[string]byte) {
		if o := t.given[name]; o != nil {
			if *to = words[strings.TrimPrefix(strings.ToLower(t.optionText(o)), "pg_catalog.")]; *to == 0 {
				t.failf(-1, pgerr.InvalidParameterValue, "%s \"%s\" not recognized", name, t.optionText(o))
			}
		}
	}
	choose("alignment", &t.Align, typeAlignments)
	choose("storage", &t.Storage, typeStorages)
}

func (t *typeDefinition) checkStorage() {
	if t.ByVal && !slices.Contains([]int16{1, 2, 4, 8}, t.Len) {
		t.failf(-1, pgerr.InvalidObjectDefinition, "internal size %d is invalid for passed-by-value type", t.Len)
	} else if t.Storage != 'p' && t.Len != -1 {
		t.failf(-1, pgerr.InvalidObjectDefinition, "fixed-size types must have storage PLAIN")
	}
}

// readFunctions finds the functions that are given. The input function comes first, and decides how values are stored.
func (t *typeDefinition) readFunctions() {
	var found [len(t.Functions)]*builtin.Function
	for i, name := range typeFunctionOptions {
		if o := t.given[name]; o != nil && o.Arg != nil && o.Arg != ast.DefArg(ast.DefString("none")) {
			found[i] = t.function(catalog.TypeFunction(i), t.optionNames(o))
			t.Functions[i] = uint32(found[i].OID)
		} else if o != nil && catalog.TypeFunction(i) <= catalog.TypeOutput {
			t.failf(-1, pgerr.SyntaxError, "%s requires a parameter", name)
		} else if o != nil {
			t.Functions[i] = 0
		}
	}
	for i, fn := range found[:catalog.TypeAnalyze] {
		if fn != nil {
			t.checkSource(catalog.TypeFunction(i), fn)
		}
	}
}

// function finds one of the type's functions, and checks its signature.
func (t *typeDefinition) function(which catalog.TypeFunction, name []string) *builtin.Function {
	want := [...]struct {
		word        string
		arg, result types.OID
	}{
		{"type input", types.CstringOID, t.oid},
		{"type output", t.oid, types.CstringOID},
		{"type receive", types.InternalOID, t.oid},
		{"type send", t.oid, types.ByteaOID},
		{"typmod_in", types.CstringArrayOID, types.Int4OID},
		{"typmod_out", types.Int4OID, types.CstringOID},
		{"type analyze", types.InternalOID, types.BoolOID},
		{"type subscripting", types.InternalOID, types.InternalOID},
	}[which]
	var fn *builtin.Function
	if want.result == t.oid {
		fn = t.exactFunction(name, want.arg, types.OidOID, types.Int4OID)
	}
	if fn == nil {
		fn = t.requireFunction(name, want.arg)
	}
	if written := strings.Join(name, "."); t.resultOf(fn) != want.result {
		t.failf(-1, pgerr.InvalidObjectDefinition, "%s function %s must return type %s", want.word, written, t.typeText(want.result))
	} else if fn.Volatility == 'v' && which <= catalog.TypeSend {
		t.names.Warning(pgerr.InvalidObjectDefinition, "%s function %s should not be volatile", want.word, written)
	}
	return fn
}

// checkSource refuses a function that is not the one which the built-in type has in its place. Only that one is ever run.
func (t *typeDefinition) checkSource(which catalog.TypeFunction, fn *builtin.Function) {
	source := t.sourceOf(uint32(fn.OID))
	for _, oid := range types.BaseStorages() {
		if which == catalog.TypeInput && catalog.SystemTypeFunction(oid, which) == source {
			t.stored = types.ByOID(oid)
		}
	}
	if t.stored == nil {
		t.fail(-1, pgerr.Unsupported("a type with the input function %s is not supported", fn.Name).
			WithHint("Declare the function in the language internal, as that of a built-in type such as int4in or textin."))
	} else if own := catalog.SystemTypeFunction(t.stored.OID, which); source != own || own == "" {
		t.fail(-1, pgerr.Unsupported("a type whose %s function does not belong to its input function is not supported", typeFunctionOptions[which]).
			WithHint("Use the functions of the type %s.", t.typeText(t.stored.OID)))
	}
}

// sourceOf returns the prosrc of a function in the language internal, and "" for any other.
func (d *Planner) sourceOf(function uint32) string {
	if f := d.names.Catalog.Function(function); f != nil {
		return f.Internal
	}
	return builtin.FunctionByOID(types.OID(function)).Source
}

func (t *typeDefinition) readDefault() {
	if o := t.given["default"]; o != nil {
		t.Default, t.HasDefault = t.optionText(o), true
		_, err := types.ParseText(t.stored.OID, -1, []byte(t.Default), t.names.InputEnv(t.stored.OID))
		t.names.Check(-1, err)
	}
}

// readCategory tells whether the type has the category of the one that it is stored as. It refuses what else an OID cannot say.
func (t *typeDefinition) readCategory() (kin bool) {
	text := func(name, usual string) string {
		if t.given[name] == nil {
			return usual
		}
		return t.optionText(t.given[name])
	}
	on := func(name string) bool { return t.given[name] != nil && t.optionFlag(t.given[name]) }
	category := text("category", "U")
	for _, attribute := range []struct {
		name    string
		refused bool
	}{
		{"CATEGORY", category != "U" && category != string(t.stored.Category)},
		{"DELIMITER", text("delimiter", ",") != ","},
		{"ELEMENT", t.given["element"] != nil},
		{"PREFERRED", on("preferred")},
		{"COLLATABLE", on("collatable")},
	} {
		if attribute.refused {
			t.fail(-1, pgerr.Unsupported("this %s of a base type is not supported", attribute.name).WithHint("Leave it out, or use a domain."))
		}
	}
	return category != "U"
}

// signatureType is lookup.Names.SignatureType for a function, which may have a shell type if it is in the language internal.
func (d *Planner) signatureType(f *catalog.Function, t *ast.TypeName, result bool) types.OID {
	name, verb, word := strings.Join(t.Names, "."), "accept", "argument"
	if result {
		verb, word = "return", "return"
	}
	switch shell := d.names.Shell(t); {
	case shell != nil && f.Language == "sql":
		d.failf(-1, pgerr.InvalidFunctionDefinition, "SQL function cannot %s shell type %s", verb, name)
	case shell != nil:
		d.names.Notice(pgerr.WrongObjectType, "%s type %s is only a shell", word, name)
		return shell.OID
	case result && f.Language == "internal" && !d.names.TypeExists(t) && t.ArrayBounds == nil && t.Typmods == nil:
		d.names.Notice(pgerr.UndefinedObject, "type \"%s\" is not yet defined", name)
		return d.newShell(t.Names).OID
	}
	return d.names.SignatureType(t)
}

// makeDefaultClass has an operator class be the default of a base type. One for B-trees has to compare as the stored values do,
// because sorts and indexes go by those.
func (d *Planner) makeDefaultClass(x *catalog.Entity, class *catalog.OperatorClass, members []*catalog.FamilyMember) {
	method, stored := catalog.AccessMethodName(class.Method), types.StoredAs(class.Input)
	if old := d.names.Catalog.DefaultClass(method, class.Input); old != nil {
		d.failSecondDefault(x, class, old.Name)
	}
	comparesAsStored := func(m *catalog.FamilyMember) bool {
		return m.Function && m.Number == 1 && m.Left == class.Input && m.Right == class.Input && d.sourceOf(m.Object) == d.names.Catalog.Comparison(stored)
	}
	if method != "hash" && (method != "btree" || types.Unordered(stored) || !slices.ContainsFunc(members, comparesAsStored)) {
		d.fail(-1, pgerr.Unsupported("this default operator class is not supported").
			WithHint("Use btree, and declare FUNCTION 1 in the language internal as the comparison of the type %s.", d.typeText(stored)))
	}
	class.Default = true
}

// classUsers notes the indexes that need an operator class as the default of their base type.
func (d *dropper) classUsers(x *catalog.Entity, name string) {
	class, _ := x.Definition.(*catalog.OperatorClass)
	if class == nil || !class.Default || catalog.AccessMethodName(class.Method) != "btree" || d.types[class.Input] {
		return
	}
	for _, r := range d.names.Catalog.Relations() {
		for _, i := range r.Indexes {
			if !d.going[r.OID] && slices.ContainsFunc(i.Columns, func(key catalog.IndexColumn) bool { return key.Type == class.Input }) {
				d.useOfType("index "+catalog.QuoteIdent(i.Name), name, typeUser{table: r.OID, object: cmp.Or(i.Constraint, i.OID)})
			}
		}
	}
}
