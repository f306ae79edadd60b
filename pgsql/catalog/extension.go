package catalog

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"polyreme/pgsql/builtin"
	_ "polyreme/pgsql/extension/bundled" // a catalog may have any of these extensions
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// Extension is an extension that is installed. The types and functions that a built-in one has in the program (pgsql/syscat,
// pgsql/builtin) are derived from it, as indexes are from their table: they are in the schema that the extension is in, and change
// with it. All else that an extension owns is an ordinary object, which Members lists.
type Extension struct {
	OID      uint32
	Name     string
	Schema   uint32
	Owner    uint32
	Edition  string        // extversion
	Fixed    bool          // it is not relocatable
	Members  []Named       // are in the order of their OIDs; the list is replaced, never changed
	Config   []ConfigTable // is replaced, never changed
	Requires []uint32      // other extensions, in the order of their OIDs
	Version  uint64        // of the schema that made or changed it

	altered map[types.OID]alteredFunction // it is replaced, never changed
}

// PgExtensionOID is the class of extensions.
const PgExtensionOID uint32 = 3079

// Extensions returns the installed extensions, in the order of OIDs.
func (c *Catalog) Extensions() []*Extension { return sortedValues(c.extensions) }

// Extension returns the installed extension of a name, or nil.
func (c *Catalog) Extension(name string) *Extension {
	for _, x := range c.extensions { // in any order: one has the name
		if x.Name == name {
			return x
		}
	}
	return nil
}

// ExtensionByOID returns the installed extension oid, or nil.
func (c *Catalog) ExtensionByOID(oid uint32) *Extension { return c.extensions[oid] }

// changeExtensions takes extensions away and adds others, with what they own.
func (c *Catalog) changeExtensions(changed map[uint32]*Extension) {
	if len(changed) == 0 {
		return
	}
	c.extensions = maps.Clone(c.extensions)
	for oid := range changed { // in any order: each has members of its own
		if old := c.extensions[oid]; old != nil {
			c.removeMembers(old)
			delete(c.extensions, oid)
		}
	}
	for oid, x := range changed { // in any order: each has members of its own
		if x != nil {
			c.addMembers(x)
			c.extensions[oid] = x
		}
	}
}

// Object is what has the version of the type: itself, or its extension.
func (t *Type) Object() uint32 { return cmp.Or(t.Extension, t.Relation, uint32(t.OID)) }

// addMembers adds the types and functions of an extension.
func (c *Catalog) addMembers(x *Extension) {
	for _, t := range x.types() {
		c.addType(t)
	}
	for _, f := range builtin.FunctionsOf(x.Name) {
		call, now := *f, x.function(f.OID)
		call.Schema, call.Volatility = c.schemas[x.Schema].Name, now.volatility
		if c.Domain(f.Result) != nil {
			call.Domain = f.Result
		}
		c.addFunction(&Function{
			Function: &call, SchemaOID: x.Schema, Owner: x.Owner, ArgTypes: f.Args, AllTypes: f.AllArgs, ResultType: f.Result,
			Language: "c", Config: now.config, Cost: 1, Version: x.Version, Extension: x.OID,
		})
	}
}

// removeMembers undoes addMembers.
func (c *Catalog) removeMembers(x *Extension) {
	for _, t := range x.types() {
		c.removeType(t)
	}
	for _, f := range builtin.FunctionsOf(x.Name) {
		c.removeFunction(c.functions.get(uint32(f.OID)))
	}
}

// types are the types of the extension, without the arrays over them.
func (x *Extension) types() (all []*Type) {
	of := syscat.ExtensionNamed(x.Name)
	if of == nil {
		return nil
	}
	for f := range of.Select("pg_type", "oid typname typtype typarray typbasetype") {
		if f[3] == "0" {
			continue
		}
		t := &Type{
			OID: types.OID(fieldOID(f[0])), Schema: x.Schema, Name: f[1], Kind: fieldChar(f[2]), Array: types.OID(fieldOID(f[3])), ArrayName: "_" + f[1],
			Base: types.OID(fieldOID(f[4])), Owner: x.Owner, Typmod: -1, Version: x.Version, Extension: x.OID,
		}
		for name, expr := range of.DomainChecks(f[0]) {
			oid := uint32(t.Array) + 1 + uint32(len(t.Checks)) // they follow that of the domain's array
			t.Checks = append(t.Checks, &Constraint{OID: oid, Name: name, Kind: Check, Validated: true, Expr: markMembers(of, expr)})
		}
		all = append(all, t)
	}
	return all
}

// listBrought notes the types of the extensions that were read, since columns may have their domains.
func (l *loader) listBrought() error {
	l.brought = map[types.OID]*Type{}
	for _, x := range l.extensions { // in any order: it makes a map
		if x != nil {
			for _, t := range x.types() {
				l.brought[t.OID] = t
			}
		}
	}
	return nil
}

// markMembers makes a text of the catalog of an expression in an extension's definition. It may name the types and functions
// of the extension, and of those that this requires.
func markMembers(of *syscat.Extension, expr string) string {
	var marks []string
	for _, name := range append(slices.Clone(of.Requires), of.Name) {
		for f := range syscat.ExtensionNamed(name).Select("pg_type", "oid typname") {
			marks = append(marks, "::"+f[1], `::"`+f[0]+`"`)
		}
		for _, f := range builtin.FunctionsOf(name) {
			marks = append(marks, f.Name+"(", FunctionMark(f)+"(")
		}
	}
	return strings.NewReplacer(marks...).Replace(expr)
}

// NewExtension installs an extension in the schema.
func (e *Edit) NewExtension(schema *Schema, name, edition string, owner uint32) *Extension {
	x := &Extension{OID: e.NewOID(), Name: name, Schema: schema.OID, Owner: owner, Edition: edition}
	e.extensions[x.OID] = x
	return x
}

// Extension returns the installed extension oid for change.
func (e *Edit) Extension(oid uint32) *Extension {
	if x, changed := e.extensions[oid]; changed {
		return x
	}
	x := *e.base.extensions[oid]
	e.extensions[oid] = &x
	return &x
}

// DropExtension drops an extension with what it has in the program. Its members, and what uses any of that, are the caller's to drop.
func (e *Edit) DropExtension(oid uint32) {
	e.extensions[oid] = nil
	e.dropComments(PgExtensionOID, oid)
}

var pgExtension = newTable("pg_extension", `oid* extname extowner extnamespace extrelocatable extversion extconfig extcondition`)

// withoutSharedMembers returns two versions of an extension without the first and the last members that both have. Each statement of a script adds
// a member, and must not compare the rows of all others. Either version may be nil.
func withoutSharedMembers(was, is *Extension) (_, _ *Extension) {
	if was == nil || is == nil {
		return was, is
	}
	a, b := was.Members, is.Members
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	was, is = new(*was), new(*is)
	was.Members, is.Members = a, b
	return was, is
}

// extension writes the rows of an extension and of what it owns.
func (w *rowWriter) extension(x *Extension) {
	if x == nil {
		return
	}
	var tables []uint32
	var conditions []string
	for _, c := range x.Config {
		tables, conditions = append(tables, c.Relation), append(conditions, c.Condition)
	}
	w.add(pgExtension, cells{
		"oid": number(x.OID), "extname": text(x.Name), "extowner": number(x.Owner), "extnamespace": number(x.Schema), "extrelocatable": flag(!x.Fixed),
		"extversion": text(x.Edition), "extconfig": array(tables), "extcondition": textArray(conditions),
	})
	w.depend(PgExtensionOID, x.OID, 0, PgNamespaceOID, x.Schema, 0, 'n')
	for _, m := range x.Members {
		w.depend(m.Class, m.OID, 0, PgExtensionOID, x.OID, 0, 'e')
	}
	for _, other := range x.Requires {
		w.depend(PgExtensionOID, x.OID, 0, PgExtensionOID, other, 0, 'n')
	}
	for _, t := range x.types() {
		for _, k := range t.Checks {
			w.domainConstraint(t, k)
		}
	}
	of := syscat.ExtensionNamed(x.Name)
	for _, r := range loadSystem().relations {
		if of != nil && slices.Contains(syscat.MemberCatalogs, r.Name) {
			w.members(x, r, of.Open(r.Name))
		}
	}
}

// members writes what an extension has in one catalog.
func (w *rowWriter) members(x *Extension, r *Relation, rows *syscat.Table) {
	t := &table{name: r.Physical, columns: rows.Columns, key: []int{0}}
	for fields := range rows.Rows {
		values := make([]types.Value, len(fields))
		for i, column := range r.Columns {
			switch {
			case strings.HasSuffix(column.Name, "namespace"):
				values[i] = number(x.Schema)
			case strings.HasSuffix(column.Name, "owner"):
				values[i] = number(x.Owner)
			case column.Name == "provolatile":
				values[i] = char(x.function(types.OID(fieldOID(fields[0]))).volatility)
			case column.Name == "proconfig":
				values[i] = textArray(x.function(types.OID(fieldOID(fields[0]))).config)
			default:
				values[i] = fieldValue(column, fields[i])
			}
		}
		w.rows = append(w.rows, row{t, values})
		switch r.Name {
		case "pg_aggregate", "pg_amop", "pg_amproc":
			continue // parts of others
		case "pg_type":
			if elem := fieldOID(fields[slices.Index(rows.Columns, "typelem")]); elem != 0 {
				w.depend(r.OID, fieldOID(fields[0]), 0, r.OID, elem, 0, 'i')
				continue
			}
		}
		w.depend(r.OID, fieldOID(fields[0]), 0, PgExtensionOID, x.OID, 0, 'e')
	}
}

// readExtensions reads the extensions that have changed.
func (l *loader) readExtensions() error {
	const requires = "(SELECT group_concat(refobjid, ' ' ORDER BY refobjid) FROM pg_depend WHERE classid = 3079 AND objid = relation AND refclassid = 3079)"
	const columns = "oid, extname, extnamespace, extowner, extversion, extrelocatable, " + requires + ", extconfig, extcondition"
	return l.changed(columns, "pg_extension ON oid = relation", func(v []types.Value) error {
		x := &Extension{OID: oidOf(v[0]), Name: stringOf(v[1]), Schema: oidOf(v[2]), Owner: oidOf(v[3]), Edition: stringOf(v[4]), Fixed: !v[5].Bool()}
		conditions := textsOf(v[8])
		for i, table := range numbersOf(v[7]) {
			x.Config = append(x.Config, ConfigTable{uint32(table), conditions[i]})
		}
		for other := range strings.FieldsSeq(stringOf(v[6])) {
			x.Requires = append(x.Requires, fieldOID(other))
		}
		x.Version = l.versions[x.OID]
		l.extensions[x.OID] = x
		delete(l.relations, x.OID)
		return nil
	})
}

// Texts of the catalog name an operator of an extension or of a schema by its OID, OPERATOR("2130706433=".=), as
// the search path says whether clients see the schema that it is in.

// OperatorMark is the operator in texts of the catalog.
func OperatorMark(op *builtin.Operator) string {
	return `OPERATOR("` + oidText(uint32(op.OID)) + `=".` + op.Name + ")"
}

// MarkedOperator returns the OID that a schema in OperatorMark means, or 0.
func MarkedOperator(schema string) uint32 {
	digits, ok := strings.CutSuffix(schema, "=")
	oid, err := strconv.ParseUint(digits, 10, 32)
	if !ok || err != nil {
		return 0
	}
	return uint32(oid)
}

// Most operators of a view's text have no mark, and those of CASE, NULLIF or USING cannot have one. They are looked up among
// those of all extensions, but for the ones that a comment at its end names: the search path did not have these when it was made.
const unseenMark = " /*without "

// WithUnseen returns the text of a view that does not see the operators of some extensions.
func WithUnseen(text string, extensions []string) string {
	if len(extensions) == 0 {
		return text
	}
	return text + unseenMark + strings.Join(extensions, " ") + "*/"
}

// CutUnseen undoes WithUnseen.
func CutUnseen(text string) (query string, extensions []string) {
	if rest, ok := strings.CutSuffix(text, "*/"); ok {
		at := max(strings.LastIndex(rest, " /*"), 0)
		if names, ok := strings.CutPrefix(rest[at:], unseenMark); ok {
			return rest[:at], strings.Fields(names)
		}
	}
	return text, nil
}

// OperatorName is an operator as the search path requires it.
func (p *Printer) OperatorName(op *builtin.Operator) string {
	if own := p.Catalog.Entity(uint32(op.OID)); own != nil && p.operatorSchema(own) != "" {
		return "OPERATOR(" + p.operatorSchema(own) + op.Name + ")"
	}
	x := p.Catalog.Extension(op.Extension)
	if x == nil {
		return op.Name
	}
	if p.sees(x.Name) {
		return op.Name
	}
	return "OPERATOR(" + QuoteIdent(p.Catalog.SchemaByOID(x.Schema).Name) + "." + op.Name + ")"
}

// sees tells whether the search path has the schema of an extension.
func (p *Printer) sees(extension string) bool {
	x := p.Catalog.Extension(extension)
	return x != nil && slices.Contains(p.Path, p.Catalog.SchemaByOID(x.Schema).Name)
}

// memberName is the name of what an extension owns, or the system where it has none.
func (p *Printer) memberName(extension, name string) string {
	x := p.Catalog.Extension(extension)
	if x == nil || p.sees(extension) {
		return QuoteIdent(name)
	}
	return QualifiedName(p.Catalog.SchemaByOID(x.Schema).Name, name)
}

// operatorSignature is the output of regoper and regoperator.
func (p *Printer) operatorSignature(op *builtin.Operator, kind types.OID) string {
	name := op.Name
	if x := p.Catalog.Extension(op.Extension); x != nil && !p.sees(op.Extension) {
		name = QuoteIdent(p.Catalog.SchemaByOID(x.Schema).Name) + "." + name
	}
	if kind == types.RegoperOID {
		return name
	}
	left := "NONE"
	if op.Left != 0 {
		left = p.TypeName(op.Left, -1)
	}
	return name + "(" + left + "," + p.TypeName(op.Right, -1) + ")"
}

// member is an object of an extension that has no place of its own in Catalog.
type member struct {
	extension string
	fields    []string
}

type memberKey struct {
	catalog string
	oid     uint32
}

var loadMembers = sync.OnceValue(func() map[memberKey]member {
	all := map[memberKey]member{}
	for catalog, columns := range map[string]string{ // in any order: it makes a map
		"pg_operator": "oid", "pg_cast": "oid castsource casttarget", "pg_opclass": "oid opcname opcmethod", "pg_opfamily": "oid opfname opfmethod",
		"pg_ts_dict": "oid dictname", "pg_ts_template": "oid tmplname",
	} {
		for _, x := range syscat.Extensions() {
			for f := range x.Select(catalog, columns) {
				all[memberKey{catalog, fieldOID(f[0])}] = member{x.Name, slices.Clone(f[1:])}
			}
		}
	}
	return all
})

// showOperators puts the names of operators in their places.
func (p *Printer) showOperators(text string) string {
	return replaceOperators(text, func(oid uint32) string {
		if op := p.Catalog.AnyOperator(oid); op != nil {
			return p.OperatorName(op)
		}
		return oidText(oid)
	})
}
