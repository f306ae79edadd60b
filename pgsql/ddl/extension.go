package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CreateExtension plans CREATE EXTENSION.
func (d *Planner) CreateExtension(s *ast.CreateExtensionStmt) *Change {
	if !d.installExtension(s, d.names.Role().OID) {
		return d.Nothing()
	}
	return d.Finish()
}

// AlterExtension plans ALTER EXTENSION … UPDATE.
func (d *Planner) AlterExtension(s *ast.AlterExtensionStmt) *Change {
	d.updateExtension(s)
	return d.Nothing()
}

// alterMember is ALTER FUNCTION for one of an extension. It takes what programs do to have such a function in an index, and
// nothing that would let a key differ between nodes. None of these functions looks up names, so search_path holds as it is.
func (d *Planner) alterMember(old *catalog.Function, options []ast.DefElem) *Change {
	f, call := *old, *old.Function
	f.Function, f.Config = &call, slices.Clone(old.Config)
	d.readAttributes(&f, options)
	mayBeImmutable := slices.Contains(extension.Named(call.Extension).MayBeImmutable, f.Name) && f.Volatility != 'v'
	otherOption := func(o ast.DefElem) bool { return o.Name != "volatility" && o.Name != "set" }
	otherSetting := func(setting string) bool { return optionKey(setting) != "search_path" || f.Called() }
	if f.Volatility != old.Volatility && !mayBeImmutable || slices.ContainsFunc(options, otherOption) || slices.ContainsFunc(f.Config, otherSetting) {
		d.fail(-1, pgerr.Unsupported("this change of an extension's function is not supported").WithHint("Call it from a function of your own."))
	}
	d.Edit.AlterMember(&f)
	return d.Finish()
}

// targetExtension resolves a name of DROP EXTENSION.
func (d *dropper) targetExtension(s *ast.DropStmt, name string) {
	if s.MissingOk && name != languageExtension && d.names.Catalog.Extension(name) == nil {
		d.names.Notice(pgerr.SuccessfulCompletion, "extension \"%s\" does not exist, skipping", name)
		return
	}
	d.roots = append(d.roots, root{name: "extension " + name, extension: d.installedExtension(name)})
}

// extensionsOfSchema lists the extensions of a schema.
func (d *dropper) extensionsOfSchema(schema uint32, on string) (list []dependent) {
	for _, x := range d.names.Catalog.Extensions() {
		if x.Schema != schema {
			continue
		}
		list = append(list, dependent{x.OID, func() {
			if text := "extension " + x.Name; !d.gone[x.OID] {
				d.note(text, on)
				d.dropExtension(x)
			}
		}})
	}
	return list
}

// dropExtension notes that an extension goes with what it owns, and what uses that. PostgreSQL looks
// at the newest of these first and tells of the oldest first.
func (d *dropper) dropExtension(x *catalog.Extension) {
	if d.gone[x.OID] {
		return
	}
	d.gone[x.OID] = true
	for _, other := range d.names.Catalog.Extensions() {
		named := slices.ContainsFunc(d.roots, func(r root) bool { return r.extension == other })
		if slices.Contains(other.Requires, x.OID) && !d.gone[other.OID] {
			if !named {
				d.note("extension "+other.Name, "extension "+x.Name)
			}
			d.dropExtension(other)
		}
	}
	at := len(d.blockers)
	d.dropMembers(x)
	if f := extension.Named(x.Name).Filter; f != nil {
		d.filterUsers(f)
	}
	functions := builtin.FunctionsOf(x.Name)
	for _, f := range functions {
		d.functions[uint32(f.OID)] = true
	}
	for _, t := range d.names.Catalog.Types() {
		if t.Extension == x.OID {
			d.types[t.OID] = true
		}
	}
	for _, class := range slices.Backward(catalog.OpClassesOf(x.Name)) {
		d.sooner(at, func() { d.indexesOfClass(class) })
	}
	views := viewOperators(d.names.Catalog)
	for _, op := range slices.Backward(builtin.OperatorsOf(x.Name)) {
		d.sooner(at, func() { d.usersOfOperator(op, views) })
	}
	for _, f := range slices.Backward(functions) {
		name := "function " + d.signatureText(d.names.Catalog.Function(uint32(f.OID)))
		d.sooner(at, func() {
			d.needing(name, catalog.Named{Class: catalog.PgProcOID, OID: uint32(f.OID)})
			d.bodiesNaming(name, catalog.PgProcOID, uint32(f.OID))
			d.users(name, func(text string) bool { return slices.Contains(catalog.UsedFunctions(text), uint32(f.OID)) })
			d.triggerUsers(name, func(t *catalog.Trigger) bool { return t.Function == uint32(f.OID) })
		})
	}
	for _, t := range slices.Backward(d.names.Catalog.Types()) {
		if t.Extension == x.OID {
			d.sooner(at, func() { d.dropType(t, "type "+d.typeText(t.OID)) })
		}
	}
}

// indexesOfClass notes the indexes with an operator class.
func (d *dropper) indexesOfClass(class *catalog.OpClass) {
	name := "operator class " + class.Name + " for access method " + catalog.AccessMethodName(class.Method)
	for _, r := range d.names.Catalog.Relations() {
		if r.System || !r.Stored() || d.gone[r.OID] || d.going[r.OID] {
			continue
		}
		for _, i := range slices.Backward(r.Indexes) {
			goes := slices.ContainsFunc(i.Columns, func(key catalog.IndexColumn) bool { return d.goes(r, key.Num) })
			if !goes && slices.ContainsFunc(i.Columns, func(key catalog.IndexColumn) bool { return key.OpClass == class.OID }) {
				d.useOfType("index "+catalog.QuoteIdent(i.Name), name, typeUser{table: r.OID, object: i.OID})
			}
		}
	}
}

// usersOfOperator notes what uses an operator.
func (d *dropper) usersOfOperator(op *builtin.Operator, views map[uint32][]*builtin.Operator) {
	text, _ := (&catalog.Functions{Current: func() *catalog.Catalog { return d.names.Catalog }}).Name(types.RegoperatorOID, uint32(op.OID), d.names.Options.SearchPath)
	name := "operator " + text
	for _, r := range d.names.Catalog.Relations() {
		if slices.Contains(views[r.OID], op) && !d.gone[r.OID] && !d.going[r.OID] {
			d.depend(r, d.describe(r)+" depends on "+name)
		}
	}
	d.bodiesNaming(name, catalog.PgOperatorOID, uint32(op.OID))
	mark := catalog.OperatorMark(op)
	d.users(name, func(text string) bool { return strings.Contains(text, mark) })
}
