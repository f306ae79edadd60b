package plpgsql

import (
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/types"
)

// SignatureOf is the signature of a declared function that errors call by name. Of a polymorphic
// one the actual types of its arguments are needed.
func SignatureOf(cat *catalog.Catalog, f *catalog.Function, name string, actual []types.OID) *Signature {
	concrete := func(oid types.OID) Type { return Type{typeconv.Concrete(oid, actual, f.Args), -1} }
	s := &Signature{OID: f.OID, Name: name, Result: concrete(f.Result), ReturnsSet: f.ReturnsSet, Procedure: f.Kind == 'p', Trigger: f.Result == types.TriggerOID}
	s.Event, s.internal = f.Result == types.EventTriggerOID, f.Internal != ""
	if f.Atomic {
		s.atomic = f
	}
	if rel := rowOf(cat, f.ResultType); rel != nil {
		s.Row, s.rowOf = FieldsOf(rel), rel
	} else if rel := rowOf(cat, concrete(f.ResultType).OID); rel != nil && f.ReturnsSet { // of a polymorphic type
		s.Row, s.rowOf, s.Packed = FieldsOf(rel), rel, true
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
			a.Row = types.OID(rel.RowType)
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

// FieldsOfType are the fields of a composite type, nil if there is no such.
func FieldsOfType(cat *catalog.Catalog, oid types.OID) []Field {
	if rel := rowOf(cat, oid); rel != nil {
		return FieldsOf(rel)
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

// Column is what a variable gets from table.column%TYPE. It has its types by their OIDs: they may be renamed, or lie in a schema
// that the caller may not enter.
type Column struct {
	Field
	Domain     types.OID // or 0
	DomainName string    // as errors show it
	Row        types.OID // its composite type, or 0
}

// ColumnOf describes a column for %TYPE.
func ColumnOf(cat *catalog.Catalog, c *catalog.Column) Column {
	column := Column{Field: fieldOf(c)}
	if rel := rowOf(cat, c.Type); rel != nil {
		column.Row = types.OID(rel.RowType)
	}
	if d := cat.Declared(c.Domain); d != nil {
		column.Domain, column.DomainName = c.Domain, quote.Ident(d.Name)
	}
	return column
}

// Outdated tells whether the function is to be compiled again: the type of its result has changed, or one is gone that a variable
// has from a column.
func (f *Function) Outdated(cat *catalog.Catalog) bool {
	if f.rowOf != nil && cat.RelationByOID(f.rowOf.OID) != f.rowOf {
		return true
	}
	return slices.ContainsFunc(f.copied, func(oid types.OID) bool { return oid != 0 && cat.TypeByOID(oid) == nil })
}

// CompileDeclared is Compile or CompileSQL, by the language of a function.
func CompileDeclared(s *Signature, f *catalog.Function, in Types) (*Function, error) {
	if f.Language == "sql" {
		return CompileSQL(s, f.Body, in)
	}
	return Compile(s, f.Body, in)
}

// SplitArguments takes apart those of a builtin.FunctionCaller. actual is nil unless the function is polymorphic.
func SplitArguments(f *catalog.Function, args []types.Value) (actual []types.OID, values []types.Value) {
	if !slices.ContainsFunc(f.Args, typeconv.IsPolymorphic) {
		return nil, args
	}
	for i := 0; i+1 < len(args); i += 2 {
		actual, values = append(actual, types.OID(args[i].Int64())), append(values, args[i+1])
	}
	return actual, values
}
