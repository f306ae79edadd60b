package plpgsql

import (
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
)

// Signature is what a function is declared with. Its types are those of one call: none is
// polymorphic.
type Signature struct {
	OID        types.OID // 0 for a block of DO
	Name       string    // in the context of errors: "f(integer)"
	Args       []Argument
	Result     Type // OID 0: void, or a row of the OUT arguments
	ReturnsSet bool
	Procedure  bool
	Trigger    bool
	Event      bool    // it is that of an event trigger
	Collation  uint32  // of the arguments of the call, which all variables get; 0 for the default
	Row        []Field // of the result where it is a row; nil otherwise, or where it is not known (record)
	Packed     bool    // the caller takes each row of a set as one value

	rowOf    *catalog.Relation // that Row is of
	internal bool              // the function was declared in the language internal
	atomic   *catalog.Function // the function, if its body is written with RETURN or BEGIN ATOMIC
}

// Argument is one of a function: its Mode is that of pg_proc.proargmodes.
type Argument struct {
	Name string
	Mode byte // 'i', 'o', 'b', 'v' or 't'
	Type Type
	Row  types.OID // its composite type, or 0
}

func (a *Argument) isIn() bool  { return a.Mode != 'o' && a.Mode != 't' }
func (a *Argument) isOut() bool { return a.Mode != 'i' && a.Mode != 'v' && a.Mode != 0 }

// label is the name by which a body may qualify the function's arguments.
func (s *Signature) label() string {
	name, quoted := s.Name, false
	start := 0
	for i := 0; i < len(name); i++ {
		switch {
		case name[i] == '"':
			quoted = !quoted
		case quoted:
		case name[i] == '.':
			start = i + 1
		case name[i] == '(':
			name = name[:i]
		}
	}
	if name = name[start:]; strings.HasPrefix(name, `"`) {
		name = strings.ReplaceAll(strings.Trim(name, `"`), `""`, `"`)
	}
	return name
}

// isVoid tells whether a function gives nothing but by its OUT arguments.
func (s *Signature) isVoid() bool {
	return s.Event || !s.Trigger && (s.Result.OID == 0 || s.Result.OID == types.VoidOID)
}

// givesRow tells whether the result is a row, or rows.
func (f *Function) givesRow() bool {
	return f.Row != nil || f.Trigger || f.Result.OID == types.RecordOID || f.Procedure && len(f.out) > 0 || len(f.out) > 1
}

// fields are the columns of the result, nil where only the rows know them.
func (f *Function) fields() []Field {
	switch {
	case f.Row != nil:
		return f.Row
	case len(f.out) > 0:
		fields := make([]Field, len(f.out))
		for i, number := range f.out {
			fields[i] = Field{Name: f.variables[number].name, Type: f.variables[number].typ}
		}
		return fields
	case f.givesRow():
		return nil
	}
	return []Field{{Name: f.label(), Type: f.Result}}
}

// triggerVariables are those of a trigger function, in the order of Trigger.variables.
var triggerVariables = []variable{
	{name: "new", record: true},
	{name: "old", record: true},
	{name: "tg_name", typ: Type{types.NameOID, -1}},
	{name: "tg_when", typ: Type{types.TextOID, -1}},
	{name: "tg_level", typ: Type{types.TextOID, -1}},
	{name: "tg_op", typ: Type{types.TextOID, -1}},
	{name: "tg_relid", typ: Type{types.OidOID, -1}},
	{name: "tg_relname", typ: Type{types.NameOID, -1}},
	{name: "tg_table_name", typ: Type{types.NameOID, -1}},
	{name: "tg_table_schema", typ: Type{types.NameOID, -1}},
	{name: "tg_nargs", typ: Type{types.Int4OID, -1}},
	{name: "tg_argv", typ: Type{types.TextArrayOID, -1}},
	{name: "new\x00xmin", typ: Type{types.XidOID, -1}}, // no function can spell these
	{name: "old\x00xmin", typ: Type{types.XidOID, -1}},
}

// arguments declares the variables that a function has from its signature. (do_compile)
func (p *parser) arguments() {
	f := p.function
	for i := range f.Args {
		a := &f.Args[i]
		byNumber := "$" + strconv.Itoa(i+1)
		v := &variable{name: a.Name, typ: a.Type, record: types.IsRow(a.Type.OID), rowType: a.Row}
		if v.name == "" {
			v.name = byNumber
		}
		number := p.declareAs(v)
		p.scope.declare(byNumber, number)
		if a.isIn() {
			f.in = append(f.in, number)
		}
		if a.isOut() {
			f.out = append(f.out, number)
		}
	}
	if len(f.out) == 0 && !f.isVoid() && !f.givesRow() {
		p.declare("$0", f.Result)
	}
	if f.Trigger {
		f.trigger = len(f.variables)
		for _, v := range slices.Clone(triggerVariables) {
			p.declareAs(&v)
		}
	}
	if f.Event {
		f.trigger = p.declare("tg_event", Type{types.TextOID, -1})
		p.declare("tg_tag", Type{types.TextOID, -1})
	}
	f.found = p.declare("found", Type{types.BoolOID, -1})
}
