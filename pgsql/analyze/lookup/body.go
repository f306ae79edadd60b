package lookup

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Names in a body with RETURN or BEGIN ATOMIC
//
// The search path of the caller has no say in such a body, which may run with the rights of its owner. A name means the object of its
// binding (catalog.Binding), and without one an object of pg_catalog.
//
// Release 0.3.0 and those before it stored no bindings. They wrote the schema before most names of relations, types and functions, but not
// before those of operators and collations, nor within constants. Such a name is looked up in all schemas that the owner may use, and means
// only an object that the owner has to trust anyway (trusts). The leader soon stores what it finds in this way as bindings (plan.BindStoredBody).

// CatalogPath is the search path of stored text: other names are qualified, marked or bound.
var CatalogPath = []string{"pg_catalog"}

// StoredText is implemented by the variables of a statement that may be a text of the catalog.
type StoredText interface {
	// StoredText says how the names in the statement are read. ok is false if the search path decides that.
	StoredText() (text Text, ok bool)
}

// BodyText says how the names in the body of a function are read, which has been written with RETURN or BEGIN ATOMIC.
func BodyText(f *catalog.Function, variables ast.Variables) Text {
	return Text{SQL: f.Body, SearchPath: CatalogPath, Variables: variables, Source: true, Body: f}
}

// CalledAs returns the name by which the text calls a relation that has the name now. A body keeps the one that it was written with.
func (l *Names) CalledAs(rv *ast.RangeVar, now string) string {
	if l.Options.Body != nil {
		return rv.Name
	}
	return now
}

// boundTo returns the objects of a class that a name is bound to in the present body.
func (l *Names) boundTo(class uint32, schema, name string) (oids []uint32) {
	if bindings := l.Options.Body.Bindings; bindings != nil {
		written := bindingName(schema, name)
		for _, b := range bindings {
			if b.Class == class && b.Name == written {
				oids = append(oids, b.OID)
			}
		}
	}
	return oids
}

// failGone raises the error for a binding whose object has been dropped, which a node of release 0.3.0 may allow.
func (l *Names) failGone(name string) {
	l.Fail(-1, pgerr.New(pgerr.UndefinedObject, "\"%s\", which %s %s uses, has been dropped", name, l.Options.Body.Word(), l.Options.Body.Name).
		WithHint("Run CREATE OR REPLACE for it again."))
}

// inBody returns the present schema and name of the relation, type or entity that a name means in a body. It returns the name as it is
// outside of a body, and where pg_catalog or the schema in the name decides.
func (l *Names) inBody(class uint32, schema, name string) (string, string) {
	f := l.Options.Body
	if f == nil {
		return schema, name
	}
	if oids := l.boundTo(class, schema, name); len(oids) > 0 {
		home, now := placeOf(l.Catalog, class, oids[0])
		if home == 0 {
			l.failGone(name)
		}
		return l.Catalog.SchemaByOID(home).Name, now
	}
	if f.Bound || schema != "" {
		return schema, name
	}
	oid := l.firstTrusted(class, func(path []string) uint32 { return l.findIn(class, path, name) })
	if home, _ := placeOf(l.Catalog, class, oid); home != 0 {
		schema = l.Catalog.SchemaByOID(home).Name
	}
	return schema, name
}

// namesInBody is inBody for a name that is a list.
func (l *Names) namesInBody(class uint32, names []string) []string {
	if l.Options.Body == nil {
		return names
	}
	schema, name := splitName(names)
	if schema, name = l.inBody(class, schema, name); schema != "" {
		return []string{schema, name}
	}
	return names
}

// PresentName returns the schema and the name that the object has now which a name in the body of a function is bound to. It returns the
// name as it is if that has no binding, or if its overloads have parted.
func PresentName(cat *catalog.Catalog, f *catalog.Function, class uint32, names []string) []string {
	var present []string
	for _, b := range f.Bindings {
		if b.Class != class || b.Name != bindingName(splitName(names)) {
			continue
		}
		home, name := placeOf(cat, class, b.OID)
		if home == 0 || present != nil && !slices.Equal(present, []string{cat.SchemaByOID(home).Name, name}) {
			return names
		}
		present = []string{cat.SchemaByOID(home).Name, name}
	}
	if present == nil {
		return names
	}
	return present
}

// placeOf returns the schema and the name of an object, or 0 if there is none.
func placeOf(cat *catalog.Catalog, class, oid uint32) (schema uint32, name string) {
	if r := cat.RelationByOID(oid); r != nil && class == catalog.PgClassOID {
		return r.Schema, r.Name
	} else if t := cat.TypeByOID(types.OID(oid)); t != nil && class == catalog.PgTypeOID {
		return t.Schema, t.Name
	} else if f := cat.Function(oid); f != nil && class == catalog.PgProcOID {
		return f.SchemaOID, f.Name
	} else if x := cat.Named(class, oid); x != nil {
		return x.Schema, x.Name
	} else if op := builtin.OperatorByOID(types.OID(oid)); op != nil && class == catalog.PgOperatorOID && cat.Extension(op.Extension) != nil {
		return cat.Extension(op.Extension).Schema, op.Name
	}
	return 0, ""
}

// findIn returns the relation, type or entity that a search path has under a name, or 0.
func (l *Names) findIn(class uint32, path []string, name string) uint32 {
	if class == catalog.PgClassOID || class == catalog.PgTypeOID {
		return (&UsedName{path: path, name: name, isType: class == catalog.PgTypeOID}).Means(l.Catalog)
	} else if x := l.Catalog.ResolveNamed(class, path, []string{name}); x != nil {
		return x.OID
	}
	return 0
}

// constantInBody returns the object that a constant of regclass or its kin names in a body. It returns 0 outside of a body, and where
// pg_catalog or the schema in the name decides.
func (l *Names) constantInBody(kind types.OID, text string) uint32 {
	f, class := l.Options.Body, catalog.ClassNamedBy(kind)
	if f == nil || class == 0 {
		return 0
	} else if oids := l.boundTo(uint32(kind), "", text); oids != nil {
		return oids[0]
	} else if f.Bound {
		return 0
	}
	names := catalog.Functions{Current: func() *catalog.Catalog { return l.Catalog }}
	return l.firstTrusted(class, func(path []string) uint32 {
		oid, _, _ := names.Resolve(kind, text, path) // The error comes again if no schema has the name.
		return oid
	})
}

// functionsInBody is functionsNamed for a body. system are the built-in functions of the name.
func (l *Names) functionsInBody(system []*builtin.Function, schema, name string) []*builtin.Function {
	var declared []*builtin.Function
	for _, oid := range l.boundTo(catalog.PgProcOID, schema, name) {
		if l.Catalog.Function(oid) == nil {
			l.failGone(name)
		}
		declared = append(declared, asCalled(l.Catalog.Function(oid)))
	}
	if l.Options.Body.Bound {
		return l.unhidden(slices.Concat(declared, system))
	}
	var older []*builtin.Function
	for _, s := range l.schemasOfUnbound(schema) {
		for _, f := range l.Catalog.FunctionsNamed(s.OID, name) {
			if f.Extension != 0 || l.trusts(catalog.PgProcOID, uint32(f.OID)) {
				declared = append(declared, asCalled(f))
			} else if f.OID < l.Options.Body.OID {
				older = append(older, asCalled(f))
			}
		}
	}
	if declared == nil && schema != "" { // Release 0.1.0 wrote the schema before a call, but did not note the function.
		declared = older
	}
	return l.unhidden(slices.Concat(system, declared))
}

// operatorsInBody is DeclaredOperators for a body. all are the declared operators of the name.
func (l *Names) operatorsInBody(all []*catalog.Entity, schema, name string) (found []*catalog.Entity) {
	for _, oid := range l.boundTo(catalog.PgOperatorOID, schema, name) {
		if x := l.Catalog.Entity(oid); x != nil {
			found = append(found, x)
		} else if op := builtin.OperatorByOID(types.OID(oid)); op == nil || l.Catalog.Extension(op.Extension) == nil {
			l.failGone(name)
		}
	}
	if l.Options.Body.Bound || len(all) == 0 {
		return found
	}
	for _, s := range l.schemasOfUnbound(schema) {
		for _, x := range all {
			if x.Schema == s.OID && l.trusts(x.Class, x.OID) {
				found = append(found, x)
			}
		}
	}
	return found
}

// seesInBody tells whether an operator of an extension is one that a name with a schema, or with "", may mean in a body.
func (l *Names) seesInBody(op *builtin.Operator, x *catalog.Extension, schema string) bool {
	f := l.Options.Body
	if !f.Bound {
		return schema == "" || l.sees(x, schema)
	}
	return slices.Contains(l.boundTo(catalog.PgOperatorOID, schema, op.Name), uint32(op.OID)) ||
		schema == "" && slices.Contains(f.Bindings, catalog.Binding{Class: catalog.PgExtensionOID, OID: x.OID})
}

// boundCast returns the cast between two types that a body is bound to, or nil.
func boundCast(f *catalog.Function, source, target types.OID) *catalog.Cast {
	for _, b := range f.Bindings {
		if k := b.Cast(); k != nil && k.Source == source && k.Target == target {
			return k
		}
	}
	return nil
}

// trusts tells whether a body without bindings may mean an object: the object is built in, it belongs to a superuser or to the owner of the
// body, or CREATE FUNCTION has noted that the body names it.
func (l *Names) trusts(class, oid uint32) bool {
	f := l.Options.Body
	if oid < catalog.FirstUserOID || slices.Contains(f.Names, catalog.Named{Class: class, OID: oid}) {
		return true
	}
	o := l.Catalog.Object(class, oid)
	return o != nil && (o.Owner == f.Owner || l.Catalog.Attributes(o.Owner).Superuser)
}

// firstTrusted returns the object of a class that find gives for one of the schemas of a body without bindings: the one that CREATE FUNCTION
// has noted, or else the first that the body trusts. It returns 0 if there is none.
func (l *Names) firstTrusted(class uint32, find func(path []string) uint32) (first uint32) {
	for _, s := range l.schemasOfUnbound("") {
		switch oid := find([]string{s.Name}); {
		case slices.Contains(l.Options.Body.Names, catalog.Named{Class: class, OID: oid}):
			return oid
		case first == 0 && l.trusts(class, oid):
			first = oid
		}
	}
	return first
}

// schemasOfUnbound returns the schemas in which a body without bindings finds a name. If the name has none, these are pg_catalog, those of
// the function's SET clause, its own, public, and then all others from the oldest on, as far as its owner may use them and they are not temporary.
func (l *Names) schemasOfUnbound(written string) (list []*catalog.Schema) {
	f, cat := l.Options.Body, l.Catalog
	if written != "" {
		if s := cat.Schema(written); s != nil {
			list = append(list, s)
		}
		return list
	}
	path := slices.Concat(CatalogPath, SearchPath(f, cat.Attributes(f.Owner).Name, ""), []string{f.Schema, "public"})
	for _, s := range cat.Schemas() {
		path = append(path, s.Name)
	}
	seen := map[string]bool{}
	for _, name := range cat.Usable(f.Owner, path) {
		if s := cat.Schema(name); s != nil && !seen[name] && !IsTemporaryName(name) {
			list, seen[name] = append(list, s), true
		}
	}
	return list
}
