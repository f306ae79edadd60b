package ddl

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// targetFunction resolves a function that DROP names.
func (d *dropper) targetFunction(s *ast.DropStmt, o *ast.ObjectWithArgs) {
	if f := d.findFunction(s.Object, o, s.MissingOk); f != nil {
		if f.Kind == 'a' && s.Object == ast.ObjectFunction {
			d.fail(-1, pgerr.New(pgerr.WrongObjectType, "\"%s\" is an aggregate function", strings.Join(o.Name, ".")).WithHint("Use DROP AGGREGATE to drop aggregate functions."))
		}
		if x := d.names.Catalog.ExtensionByOID(f.Extension); x != nil {
			d.required("function "+d.signatureText(f), "extension "+x.Name)
		} else if f.Constructs() {
			d.required("function "+d.signatureText(f), "type "+d.typeText(f.ResultType))
		}
		d.roots = append(d.roots, root{name: "function " + d.signatureText(f), function: f})
	}
}

// dropFunction notes that a function goes, and what calls it.
func (d *dropper) dropFunction(f *catalog.Function, name string) {
	if d.functions[uint32(f.OID)] {
		return
	}
	d.functions[uint32(f.OID)] = true
	d.needing(name, catalog.Named{Class: catalog.PgProcOID, OID: uint32(f.OID)})
	for _, t := range d.names.Catalog.Types() {
		if t.Calls(uint32(f.OID)) && !d.types[t.OID] {
			d.dropDependentType(t, name)
		}
	}
	for _, other := range d.names.Catalog.Functions() {
		if d.bodyCalls(other, f) {
			d.dropDependentFunction(other, name)
		}
	}
	d.triggerUsers(name, func(t *catalog.Trigger) bool { return t.Function == uint32(f.OID) })
	d.users(name, func(text string) bool { return slices.Contains(catalog.UsedFunctions(text), uint32(f.OID)) })
}

// bodyCalls tells whether a function with BEGIN ATOMIC or RETURN calls f for certain. Earlier releases have noted all functions of a
// name for each call, so a body that names several of them may not mean f.
func (d *dropper) bodyCalls(caller, f *catalog.Function) bool {
	names := func(g *catalog.Function) bool {
		return slices.Contains(caller.Names, catalog.Named{Class: catalog.PgProcOID, OID: uint32(g.OID)})
	}
	rival := func(g *catalog.Function) bool { return g != f && names(g) }
	return names(f) && (caller.Bound || !slices.ContainsFunc(d.names.Catalog.FunctionsNamed(f.SchemaOID, f.Name), rival))
}

// bodiesNaming notes the functions with BEGIN ATOMIC or RETURN whose bodies name an object.
func (d *dropper) bodiesNaming(name string, class, oid uint32) {
	for _, f := range d.names.Catalog.Functions() {
		if slices.Contains(f.Names, catalog.Named{Class: class, OID: oid}) {
			d.dropDependentFunction(f, name)
		}
	}
}

// users notes what has a text that uses something.
func (d *dropper) users(name string, uses func(text string) bool) {
	var list []dependent
	for _, r := range d.names.Catalog.Relations() {
		switch {
		case r.System || r.Index != nil || d.gone[r.OID] || d.going[r.OID]:
		case r.View != nil && uses(r.View.SQL), uses(r.Key.Expressions()):
			list = append(list, dependent{r.OID, func() { d.depend(r, d.describe(r)+" depends on "+name) }})
		case r.Stored() || r.Kind == catalog.KindView:
			list = append(list, d.callsInTable(r, name, uses)...)
		}
	}
	for _, t := range d.names.Catalog.Types() {
		switch {
		case d.types[t.OID]:
		case uses(t.Default):
			list = append(list, dependent{uint32(t.OID), func() { d.dropDependentType(t, name) }})
		default:
			for _, k := range t.Checks {
				if uses(k.Expr) {
					list = append(list, dependent{k.OID, func() { d.dropDomainCheck(t, k, name) }})
				}
			}
		}
	}
	for _, other := range d.names.Catalog.Functions() {
		if slices.ContainsFunc(other.Defaults, uses) {
			list = append(list, dependent{uint32(other.OID), func() { d.dropDependentFunction(other, name) }})
		}
	}
	d.inOrder(list)
	d.triggerUsers(name, func(t *catalog.Trigger) bool { return uses(t.When) })
}

// dropDomainCheck drops a constraint of a domain because of something else.
func (d *dropper) dropDomainCheck(of *catalog.Type, k *catalog.Constraint, on string) {
	if d.types[of.OID] || !slices.Contains(d.Edit.Domain(of.OID).Checks(), k) {
		return
	}
	if d.note("constraint "+catalog.QuoteIdent(k.Name), on); !d.cascade {
		return
	}
	t := d.Edit.Type(of.OID)
	t.Checks = slices.DeleteFunc(slices.Clone(t.Checks), func(other *catalog.Constraint) bool { return other == k })
	for _, r := range d.domainUsers(t) {
		if !d.gone[r.OID] && !d.going[r.OID] {
			d.add(d.defineOp(d.Edit.Relation(r.OID), r.Physical))
		}
	}
}

// goes tells whether a column is dropped with its type.
func (d *dropper) goes(r *catalog.Relation, num int16) bool {
	if num <= 0 {
		return false
	}
	t := d.names.Catalog.Declared(cmp.Or(r.Columns[num-1].Domain, r.Columns[num-1].Type))
	return t != nil && d.types[t.OID]
}

// callsInTable finds the defaults, constraints and indexes of a table that call a function.
func (d *dropper) callsInTable(r *catalog.Relation, name string, uses func(string) bool) (list []dependent) {
	add := func(made uint32, text string, u typeUser) {
		list = append(list, dependent{made, func() { d.useOfType(text, name, u) }})
	}
	on := " of " + d.describe(r)
	for _, c := range r.Columns {
		switch {
		case !uses(c.Default) || d.goes(r, c.Num):
		case c.Generated != 0:
			add(c.DefaultOID, "column "+catalog.QuoteIdent(c.Name)+on, typeUser{table: r.OID, column: c.Num})
		default:
			add(c.DefaultOID, "default value for column "+catalog.QuoteIdent(c.Name)+on, typeUser{table: r.OID, column: c.Num, byName: true})
		}
	}
	for _, k := range r.Constraints {
		if k.Kind == catalog.Check && uses(k.Expr) && !slices.ContainsFunc(k.Columns, func(num int16) bool { return d.goes(r, num) }) {
			add(k.OID, "constraint "+catalog.QuoteIdent(k.Name)+" on "+d.describe(r), typeUser{table: r.OID, object: k.OID})
		}
	}
	for _, i := range r.Indexes {
		if slices.ContainsFunc(i.Columns, func(key catalog.IndexColumn) bool { return d.goes(r, key.Num) }) {
			continue
		}
		if slices.ContainsFunc(i.Texts(), uses) {
			add(i.OID, "index "+catalog.QuoteIdent(i.Name), typeUser{table: r.OID, object: i.OID})
		}
	}
	return list
}

// dropDependentFunction notes that a function goes because of something else.
func (d *dropper) dropDependentFunction(f *catalog.Function, on string) {
	if d.functions[uint32(f.OID)] {
		return
	}
	text := "function " + d.signatureText(f)
	if !f.Constructs() {
		d.note(text, on)
	}
	d.dropFunction(f, text)
}

// functionsOfType notes the functions that have a type in their signature, or are bound to it.
func (d *dropper) functionsOfType(name string, is func(types.OID) bool) {
	named := func(n catalog.Named) bool { return n.Class == catalog.PgTypeOID && is(types.OID(n.OID)) }
	for _, f := range d.names.Catalog.Functions() {
		if is(f.ResultType) || slices.ContainsFunc(f.ArgTypes, is) || slices.ContainsFunc(f.AllTypes, is) || slices.ContainsFunc(f.Names, named) {
			d.dropDependentFunction(f, name)
		}
	}
	d.entitiesNeeding(name, named)
}
