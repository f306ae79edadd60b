package plpgsql

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/typeconv"
	"polyreme/pgsql/types"
)

// SignatureOf is the signature of a declared function that errors call by name. Of a polymorphic
// one the actual types of its arguments are needed.
func SignatureOf(cat *catalog.Catalog, f *catalog.Function, name string, actual []types.OID) *Signature {
	concrete := func(oid types.OID) Type { return Type{typeconv.Concrete(oid, actual, f.Args), -1} }
	s := &Signature{Name: name, Result: concrete(f.Result), ReturnsSet: f.ReturnsSet, Procedure: f.Kind == 'p', Trigger: f.Result == types.TriggerOID}
	s.Event = f.Result == types.EventTriggerOID
	if rel := rowOf(cat, f.ResultType); rel != nil {
		s.Row = FieldsOf(rel)
	} else if rel := rowOf(cat, concrete(f.ResultType).OID); rel != nil && f.ReturnsSet { // of a polymorphic type
		s.Row, s.Packed = FieldsOf(rel), true
	}
	all, declared := f.AllArgs, f.AllTypes
	if all == nil {
		all, declared = f.Args, f.ArgTypes
	}
	for i, oid := range all {
		a := Argument{Mode: 'i', Type: concrete(oid)}
		if i < len(f.ArgModes) {
			a.Mode = f.ArgModes[i]
		}
		if i < len(f.ArgNames) {
			a.Name = f.ArgNames[i]
		}
		if rel := rowOf(cat, concrete(declared[i]).OID); rel != nil {
			a.Row = []string{rel.SchemaName, rel.Name}
		}
		s.Args = append(s.Args, a)
	}
	return s
}

// rowOf returns the relation whose rows a type is of, or nil.
func rowOf(cat *catalog.Catalog, oid types.OID) *catalog.Relation {
	if t := cat.TypeByOID(cat.BaseType(oid)); t != nil && t.Relation != 0 {
		return cat.RelationByOID(t.Relation)
	}
	return nil
}

// FieldsOf are the columns of a relation.
func FieldsOf(rel *catalog.Relation) []Field {
	fields := []Field{}
	for _, c := range rel.Columns {
		if !c.Dropped {
			fields = append(fields, fieldOf(c))
		}
	}
	return fields
}

func fieldOf(c *catalog.Column) Field {
	f := Field{Name: c.Name, Type: Type{c.Type, c.Typmod}}
	if c.Collation != catalog.TypeCollation(c.Type) {
		f.Collation = c.Collation
	}
	return f
}

// Column is what a variable gets from table.column%TYPE.
type Column struct {
	Field
	Domain string   // as it is written in a cast, or ""
	Row    []string // the name of its composite type, or nil
}

// ColumnOf describes a column for %TYPE.
func ColumnOf(cat *catalog.Catalog, c *catalog.Column) Column {
	column := Column{Field: fieldOf(c)}
	if rel := rowOf(cat, c.Type); rel != nil {
		column.Row = []string{rel.SchemaName, rel.Name}
	}
	domain, array := c.Domain, ""
	if types.IsDomainArray(domain) {
		domain, array = domain-1, "[]"
	}
	if d := cat.Domain(domain); d != nil {
		column.Domain = catalog.QualifiedName(cat.SchemaByOID(d[0].Schema).Name, d[0].Name) + array
	}
	return column
}
