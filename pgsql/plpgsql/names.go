package plpgsql

import (
	"cmp"
	"slices"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// scope has the names that are declared at one place, and those around it.
type scope struct {
	parent   *scope
	end      int // of soFar: one more than the number of variables that there were; else 0
	label    string
	names    map[string]int
	function *Function
	conflict ast.VariableConflict
}

func (s *scope) child(label string) *scope {
	return &scope{parent: s, label: label, names: map[string]int{}, function: s.function, conflict: s.conflict}
}

// soFar is the scope without what is declared in it later.
func (s *scope) soFar() *scope {
	earlier := *s
	earlier.end = len(s.function.variables) + 1
	return &earlier
}

func (s *scope) declare(name string, number int) { s.names[name] = number }

// find returns the variable that a qualified name begins with, and the names behind it: the
// field of a record, if any. (plpgsql_ns_lookup)
func (s *scope) find(names []string) (number int, rest []string, ok bool) {
	fits := func(s *scope, names []string) bool {
		number, ok = s.names[names[0]]
		return ok && (s.end == 0 || number+1 < s.end) && (len(names) == 1 || s.function.variables[number].record)
	}
	for ; s != nil; s = s.parent {
		if fits(s, names) {
			return number, names[1:], true
		}
		if s.label == names[0] && len(names) > 1 && fits(s, names[1:]) {
			return number, names[2:], true
		}
	}
	return 0, nil, false
}

// mention is a variable that an expression may mean, or a field of it.
type mention struct {
	variable int
	field    string // "" is the whole variable
}

func mentionOf(number int, rest []string) mention {
	if len(rest) == 0 {
		return mention{variable: number}
	}
	return mention{number, rest[0]}
}

// shape is what fields a record has.
type shape struct {
	fields []Field
	typ    types.OID // the composite type that they are of, or 0
	// of is the definition of that type, and attributes has the numbers of the fields in it. Either may be nil.
	of         *catalog.Relation
	attributes []int16
}

// Field is a column of a result, or a field of a record.
type Field struct {
	Name      string
	Type      Type
	Collation uint32 // of a table's column that has another than its type; else 0
}

func (s *shape) index(name string) int {
	return slices.IndexFunc(s.fields, func(f Field) bool { return f.Name == name })
}

// is compares a shape, which may be nil.
func (s *shape) is(fields []Field, typ types.OID) bool {
	return s != nil && s.typ == typ && slices.Equal(s.fields, fields)
}

// shapeOf returns the shape of records with some fields: the same for the same.
func (c *call) shapeOf(fields []Field, typ types.OID) *shape {
	of := c.definitionOf(typ)
	for _, s := range c.shapes {
		if s.of == of && s.is(fields, typ) {
			return s
		}
	}
	s := &shape{fields, typ, of, attributesOf(of, fields)}
	if len(c.shapes) == shapesMax {
		c.shapes = c.shapes[:0]
	}
	c.shapes = append(c.shapes, s)
	return s
}

// shapesMax is how many shapes a function keeps: EXECUTE may give ever new ones.
const shapesMax = 64

// source is where the value of a statement's parameter comes from: a variable or its field, or,
// where the variable is -1, a transition table.
type source struct{ variable, field int }

// visible is what a statement sees of the variables, by the shapes that its records have.
type visible struct {
	scope   *scope
	known   map[mention]seen
	sources []source
	types   []types.OID
	tables
}

type seen struct {
	variable *ast.Variable
	err      error
}

// look makes parameters of the variables that an expression mentions.
func look(e *expression, records []record, t *transitions) *visible {
	v := &visible{scope: e.scope, known: map[mention]seen{}}
	v.tables = t.in(e.text, func(i int) int {
		return v.parameter("", Type{types.ByteaOID, -1}, source{-1, i}).Param
	})
	for i, m := range e.mentioned {
		if _, ok := v.known[m]; ok {
			continue
		}
		v.known[m] = v.see(m, records[i])
	}
	return v
}

func (v *visible) see(m mention, r record) seen {
	declared, s := v.scope.function.variables[m.variable], r.shape
	if !declared.record {
		scalar := v.parameter(declared.name, declared.typ, source{m.variable, -1})
		scalar.Collate, scalar.Collation = declared.collate, cmp.Or(declared.collation, v.scope.function.Collation)
		return seen{variable: scalar}
	}
	if s == nil && m.field == "" {
		return seen{variable: &ast.Variable{Name: declared.name, Conflict: v.scope.conflict, Null: true}}
	}
	if s == nil {
		return seen{err: errUnassigned(declared.name)}
	}
	if m.field != "" {
		i := s.index(m.field)
		if i < 0 {
			return v.systemColumn(m, r)
		}
		return seen{variable: v.field(s.fields[i], source{m.variable, i})}
	}
	row := &ast.Variable{Name: declared.name, Type: uint32(s.typ), Conflict: v.scope.conflict, Null: r.null, Attributes: s.attributes}
	for i, f := range s.fields {
		row.Fields = append(row.Fields, *v.field(f, source{m.variable, i}))
	}
	return seen{variable: row}
}

// systemColumn is see for a field that a record lacks. The rows of a trigger have those of their table.
func (v *visible) systemColumn(m mention, r record) seen {
	f := v.scope.function
	if f.Trigger && (m.variable == f.trigger || m.variable == f.trigger+1) {
		switch m.field {
		case "tableoid":
			if r.null {
				return v.nullOf(types.OidOID)
			}
			at := slices.IndexFunc(triggerVariables, func(v variable) bool { return v.name == "tg_relid" })
			return v.see(mention{variable: f.trigger + at}, record{})
		case "xmin":
			if r.null {
				return v.nullOf(types.XidOID)
			}
			row := v.see(mention{variable: m.variable}, r)
			at := slices.IndexFunc(triggerVariables, func(v variable) bool { return v.name == f.variables[m.variable].name+"\x00xmin" })
			row.variable.Version = v.see(mention{variable: f.trigger + at}, record{}).variable
			return row
		case "ctid", "xmax", "cmin", "cmax":
			return seen{err: pgerr.Unsupported("system column \"%s\" is not supported in a trigger's row", m.field).WithHint("Use the primary key.")}
		}
	}
	return seen{err: errNoField(f.variables[m.variable].name, m.field)}
}

// nullOf is a system column of a row that the trigger's event does not have, such as OLD of an INSERT.
func (v *visible) nullOf(oid types.OID) seen {
	return seen{variable: &ast.Variable{Type: uint32(oid), Typmod: -1, Conflict: v.scope.conflict, Null: true}}
}

func (v *visible) field(f Field, from source) *ast.Variable {
	p := v.parameter(f.Name, f.Type, from)
	p.Collation = f.Collation
	return p
}

func (v *visible) parameter(name string, t Type, from source) *ast.Variable {
	v.sources, v.types = append(v.sources, from), append(v.types, t.OID)
	return &ast.Variable{Param: len(v.sources), Name: name, Type: uint32(t.OID), Typmod: t.Typmod, Conflict: v.scope.conflict}
}

// Internal implements lookup.InternalBody.
func (v *visible) Internal() bool { return v.scope.function.internal }

// StoredText implements lookup.StoredText.
func (v *visible) StoredText() (text lookup.Text, ok bool) {
	if f := v.scope.function.atomic; f != nil {
		return lookup.BodyText(f, v), true
	}
	return text, false
}

// Variable implements ast.Variables.
func (v *visible) Variable(names []string) (*ast.Variable, error) {
	number, rest, ok := v.scope.find(names)
	if !ok || len(rest) > 1 {
		return nil, nil
	}
	s := v.known[mentionOf(number, rest)]
	return s.variable, s.err
}

func errUnassigned(record string) error {
	return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "record \"%s\" is not assigned yet", record).
		WithDetail("The tuple structure of a not-yet-assigned record is indeterminate.")
}

func errNoField(record, field string) error {
	return pgerr.New(pgerr.UndefinedColumn, "record \"%s\" has no field \"%s\"", record, field)
}
