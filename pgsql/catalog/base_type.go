package catalog

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// Shell types and base types that schemas declare (docs/decisions/0132)
// https://www.postgresql.org/docs/15/sql-createtype.html

// TypeFunction is the place of a function in BaseForm.Functions.
type TypeFunction int

// The functions of a base type.
const (
	TypeInput TypeFunction = iota
	TypeOutput
	TypeReceive
	TypeSend
	TypeModIn
	TypeModOut
	TypeAnalyze
	TypeSubscript

	typeFunctions
)

// BaseForm is what CREATE TYPE has said about a base type. How its values are stored here follows from its OID alone.
type BaseForm struct {
	Functions [typeFunctions]uint32 // 0 for none
	Layout
	Default    string // the text of a value
	HasDefault bool
}

// Layout is how PostgreSQL stores the values of a type.
type Layout struct {
	Len            int16
	ByVal          bool
	Align, Storage byte
}

// Layout returns that of any type.
func (c *Catalog) Layout(oid types.OID) (l Layout) {
	if t := c.types.get(oid); t != nil && t.Form != nil {
		return t.Form.Layout
	}
	l.Len, l.ByVal, l.Align, l.Storage = physicalType(c.BaseType(oid))
	return l
}

// SetForm gives a base type its definition.
func (t *Type) SetForm(form BaseForm) {
	if t.Form, t.Default, t.DefaultText = &form, "", form.Default; form.HasDefault {
		t.Default = quote.Literal(form.Default) + "::" + TypeMark(t.OID)
	}
}

// Calls tells whether a type is a base type that has a function.
func (t *Type) Calls(function uint32) bool {
	return t.Form != nil && slices.Contains(t.Form.Functions[:], function)
}

func (e *Edit) newBaseOID(stored types.OID, kin bool) types.OID {
	for {
		if oid := types.BaseOID(stored, kin, e.NewOID()); e.peekType(oid) == nil { // long ago its number may have been another type's
			return oid
		}
	}
}

// NewShell creates a type that has only a name.
func (e *Edit) NewShell(schema *Schema, name string, owner uint32) *Type {
	t := &Type{OID: e.newBaseOID(0, false), Schema: schema.OID, Name: name, Kind: 'p', Typmod: -1, Owner: owner}
	e.types[t.OID] = t
	return t
}

// FillShell puts a base type into the place of a shell type, also in the signatures of functions. stored and kin are for types.BaseOID.
func (e *Edit) FillShell(shell *Type, stored types.OID, kin bool, form BaseForm) {
	t := *shell
	t.OID, t.Kind, t.ArrayName = e.newBaseOID(stored, kin), 'b', e.ArrayName(shell.Schema, shell.Name)
	t.Array = t.OID + 1
	t.SetForm(form)
	e.DropType(shell.OID)
	e.types[t.OID] = &t
	filled := func(list ...types.OID) []types.OID {
		list = slices.Clone(list)
		for i := range list {
			if list[i] == shell.OID {
				list[i] = t.OID
			}
		}
		return list
	}
	for _, old := range e.base.Functions() {
		if slices.Contains(old.usedTypes(), shell.OID) {
			f := e.Function(uint32(old.OID))
			f.ArgTypes, f.AllTypes, f.ResultType, f.Body = filled(f.ArgTypes...), filled(f.AllTypes...), filled(f.ResultType)[0], f.Internal
			f.CallInternal()
		}
	}
}

// The functions shell_in and shell_out.
const shellInput, shellOutput = 2398, 2399

// base writes the rows of a shell type, or of a base type and the array over it.
func (w *rowWriter) base(t *Type) {
	of, oid := types.ByOID(t.OID), uint32(t.OID)
	w.depend(PgTypeOID, oid, 0, PgNamespaceOID, t.Schema, 0, 'n')
	if t.Form == nil {
		w.baseRow(t, of.Category, BaseForm{Functions: [typeFunctions]uint32{shellInput, shellOutput}, Layout: Layout{of.Len, of.ByVal, of.Align, of.Storage}})
		return
	}
	w.baseRow(t, of.Category, *t.Form)
	for _, f := range t.Form.Functions {
		if f >= FirstUserOID {
			w.depend(PgTypeOID, oid, 0, PgProcOID, f, 0, 'n')
		}
	}
	s := arraySupport
	array := BaseForm{
		Functions: [...]uint32{s.input, s.output, s.receive, s.send, t.Form.Functions[TypeModIn], t.Form.Functions[TypeModOut], s.analyze, s.subscript},
		Layout:    Layout{Len: -1, Align: s.align, Storage: 'x'},
	}
	if t.Form.Align == 'd' {
		array.Align = 'd'
	}
	w.baseRow(t.arrayOver(), s.category, array)
	w.depend(PgTypeOID, uint32(t.Array), 0, PgTypeOID, oid, 0, 'i')
}

func (w *rowWriter) baseRow(t *Type, category byte, form BaseForm) {
	f, byDefault := form.Functions, null
	if form.HasDefault {
		byDefault = text(form.Default)
	}
	w.add(pgType, cells{
		"oid": number(t.OID), "typname": text(t.Name), "typnamespace": number(t.Schema), "typowner": number(t.Owner), "typlen": number(form.Len),
		"typbyval": flag(form.ByVal), "typtype": char(t.Kind), "typcategory": char(category), "typispreferred": flag(false),
		"typisdefined": flag(t.Kind == 'b'), "typdelim": char(','), "typrelid": zero, "typsubscript": number(f[TypeSubscript]),
		"typelem": number(t.Elem), "typarray": number(t.Array), "typinput": number(f[TypeInput]), "typoutput": number(f[TypeOutput]),
		"typreceive": number(f[TypeReceive]), "typsend": number(f[TypeSend]), "typmodin": number(f[TypeModIn]), "typmodout": number(f[TypeModOut]),
		"typanalyze": number(f[TypeAnalyze]), "typalign": char(form.Align), "typstorage": char(form.Storage), "typnotnull": flag(false),
		"typbasetype": zero, "typtypmod": number(-1), "typndims": zero, "typcollation": zero, "typdefault": byDefault,
	})
}

// readBaseTypes reads the shell types and base types that have changed.
func (l *loader) readBaseTypes() error {
	const columns = `t.typinput, t.typoutput, t.typreceive, t.typsend, t.typmodin, t.typmodout, t.typanalyze, t.typsubscript,
		t.oid, t.typname, t.typnamespace, t.typowner, t.typtype, t.typarray, a.typname, t.typlen, t.typbyval, t.typalign, t.typstorage, t.typdefault`
	return l.changed(columns, "pg_type AS t ON t.oid = relation AND t.typtype IN ('b', 'p') LEFT JOIN pg_type AS a ON a.oid = t.typarray", func(v []types.Value) error {
		var form BaseForm
		for i := range form.Functions {
			form.Functions[i] = oidOf(v[i])
		}
		v = v[typeFunctions:]
		t := &Type{
			OID: types.OID(oidOf(v[0])), Name: stringOf(v[1]), Schema: oidOf(v[2]), Owner: oidOf(v[3]), Kind: charOf(v[4]),
			Array: types.OID(oidOf(v[5])), ArrayName: stringOf(v[6]), Typmod: -1, Version: l.versions[oidOf(v[0])],
		}
		if types.IsBase(t.OID) {
			form.Layout = Layout{int16(v[7].Int64()), v[8].Bool(), charOf(v[9]), charOf(v[10])}
			form.Default, form.HasDefault = stringOf(v[11]), !v[11].IsNull()
			t.SetForm(form)
		} else if !types.IsShell(t.OID) {
			return nil
		}
		l.types[t.OID] = t
		return nil
	})
}

// DefaultClass returns the default operator class of an access method that a schema declares for a base type, or nil.
func (c *Catalog) DefaultClass(method string, oid types.OID) *Entity {
	for _, x := range c.Entities(PgOpclassOID) {
		if k := x.Definition.(*OperatorClass); k.Default && k.Input == oid && k.Method == AccessMethodOID(method) {
			return x
		}
	}
	return nil
}

// SystemTypeFunction returns the name of a function of a built-in type, or "" where the type has none.
func SystemTypeFunction(oid types.OID, which TypeFunction) string {
	const columns = "typinput typoutput typreceive typsend typmodin typmodout typanalyze typsubscript oid"
	for f := range syscat.Select("pg_type", columns) {
		if fieldOID(f[typeFunctions]) == uint32(oid) {
			return sourceOf(f[which])
		}
	}
	return ""
}

// Comparison returns the name of the function by which B-trees order a built-in type, or "" where it has no order.
func (c *Catalog) Comparison(oid types.OID) string {
	class, _ := c.builtinRow("pg_opclass", "opcfamily opcintype", DefaultOpClass("btree", oid))
	for f := range syscat.Select("pg_amproc", "amprocfamily amproclefttype amprocrighttype amprocnum amproc") {
		if class != nil && f[0] == class[0] && f[1] == class[1] && f[2] == class[1] && f[3] == "1" {
			return sourceOf(f[4])
		}
	}
	return ""
}

// sourceOf returns the prosrc of the function that a field names.
func sourceOf(field string) string {
	return cmp.Or(builtin.FunctionByOID(types.OID(fieldOID(field))), &builtin.Function{}).Source
}
