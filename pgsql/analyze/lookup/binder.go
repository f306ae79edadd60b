package lookup

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// Binder notes what the names in the body of a function mean, while CREATE FUNCTION analyzes it under the search path of its client.
type Binder struct {
	met       []metName
	constants []MetConstant
	rows      map[int]types.OID // by position
}

// metName is a name that a Binder has met.
type metName struct {
	catalog.Binding
	Pos    int    // in the text, or -1
	Schema string // of the object
}

// MetConstant is a quoted constant of the text, with the value that it has got.
type MetConstant struct {
	Pos   int
	Text  string
	Type  types.OID
	Value types.Value
}

// Bindings returns those that the catalog has to keep. The objects that pg_catalog is born with need none.
func (b *Binder) Bindings() (list []catalog.Binding) {
	for _, m := range b.met {
		if born := m.Schema == "pg_catalog" && m.OID < catalog.FirstUserOID; !born && !slices.Contains(list, m.Binding) {
			list = append(list, m.Binding)
		}
	}
	return list
}

// SchemaAt returns the schema of what a name of a class means at a position of the text. It returns "" if that is nothing, or objects
// of several schemas, as where rows are compared.
func (b *Binder) SchemaAt(class uint32, name string, pos int) (schema string) {
	for _, m := range b.met {
		if m.Class != class || m.Pos != pos || m.Name != bindingName("", name) {
			continue
		} else if schema != "" && schema != m.Schema {
			return ""
		}
		schema = m.Schema
	}
	return schema
}

// ConstantAt returns the quoted constant at a position of the text. ok is false if that has got no type, or several.
func (b *Binder) ConstantAt(pos int, text string) (found MetConstant, ok bool) {
	for _, c := range b.constants {
		if c.Pos != pos || c.Text != text {
			continue
		} else if ok && c.Type != found.Type && found.Type != types.TextOID { // A field of ROW(…) is a text until the row has a type.
			return found, false
		}
		found, ok = c, true
	}
	return found, ok
}

// RowAt returns the composite type that the ROW(…) at a position of the text has got, or 0.
func (b *Binder) RowAt(pos int) types.OID { return b.rows[pos] }

// bindingName is catalog.Binding.Name for a name with its schema, which may be "".
func bindingName(schema, name string) string {
	if schema == "" {
		return catalog.QuoteIdent(name)
	}
	return catalog.QualifiedName(schema, name)
}

// splitName returns the schema of a name, "" if it has none, and its last part.
func splitName(names []string) (schema, name string) {
	return lastOf(names[:len(names)-1]), names[len(names)-1]
}

func lastOf(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return names[len(names)-1]
}

// bind tells the binder, if there is one, of an object that a name has meant. home is the schema of the object.
func (l *Names) bind(class uint32, schema, name string, pos int, oid, home uint32) {
	if b := l.Options.Binder; b != nil {
		m := metName{Binding: catalog.Binding{Class: class, Name: bindingName(schema, name), OID: oid}, Pos: pos}
		if s := l.Catalog.SchemaByOID(home); s != nil {
			m.Schema = s.Name
		}
		b.met = append(b.met, m)
	}
}

// bindUnnamed is bind for what has no name in the text.
func (l *Names) bindUnnamed(binding catalog.Binding) {
	if b := l.Options.Binder; b != nil {
		b.met = append(b.met, metName{Binding: binding, Pos: -1})
	}
}

// bindOperator is bind for an operator. It also notes the extensions in sight that have one of that name: where a body becomes a part of
// its caller's statement, the fields of its arguments may be compared one by one.
func (l *Names) bindOperator(name ast.Operator, op *builtin.Operator, pos int) {
	if l.Options.Binder == nil {
		return
	}
	home := catalog.PgCatalogOID
	if op.Declared() {
		home = l.Catalog.Entity(uint32(op.OID)).Schema
	} else if x := l.Catalog.Extension(op.Extension); x != nil {
		home = x.Schema
	}
	l.bind(catalog.PgOperatorOID, lastOf(name.Schema), name.Name, pos, uint32(op.OID), home)
	for _, added := range builtin.AddedOperators(name.Name) {
		if x := l.Catalog.Extension(added.Extension); x != nil && l.seesOperator(added, x, "") {
			l.bindUnnamed(catalog.Binding{Class: catalog.PgExtensionOID, OID: x.OID})
		}
	}
}

// BindConstant tells the binder, if there is one, of the value that a quoted constant has got.
func (l *Names) BindConstant(pos int, text []byte, oid types.OID, v types.Value) {
	if b := l.Options.Binder; b != nil {
		b.constants = append(b.constants, MetConstant{pos, string(text), oid, v.Clone()})
	}
}

// BindRow tells the binder, if there is one, of the composite type that a ROW(…) has got.
func (l *Names) BindRow(pos int, oid types.OID) {
	if b := l.Options.Binder; b != nil {
		if b.rows == nil {
			b.rows = map[int]types.OID{}
		}
		b.rows[pos] = oid
	}
}
