package catalog

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Function is a function or a procedure that a schema declares.
type Function struct {
	*builtin.Function // by which calls are resolved, as those of built-in ones
	SchemaOID, Owner  uint32

	// The types as they were declared. Args, AllArgs and Result have what their values are: in the
	// place of a domain the type that it is over, in that of a table's rows record.
	ArgTypes   []types.OID
	AllTypes   []types.OID // with the OUT arguments, or nil where there are none
	ResultType types.OID

	Language    string    // "sql", "plpgsql"
	Body        string    // prosrc; of one with BEGIN ATOMIC or RETURN the text of its statements
	Internal    string    // the built-in function that it calls, if it was declared in the language internal
	Atomic      bool      // the body is such a text
	Names       []Named   // what such a body names, so that a dump has that first
	Bound       bool      // such a body has Bindings for all its names; one of release 0.3.0 has none
	Bindings    []Binding // are replaced, never changed
	Config      []string  // SET clauses, "name=value"
	Definer     bool      // SECURITY DEFINER
	Leakproof   bool
	Parallel    byte // 'u', 'r', 's'
	Cost, Rows  float64
	Version     uint64       // of the schema that made or changed it
	Extension   uint32       // that brought it, 0 for none
	Aggregation *Aggregation // of an aggregate; it is replaced, never changed
}

// Named is an object of any kind.
type Named struct{ Class, OID uint32 }

// Object is what has the version of the function: itself, or its extension.
func (f *Function) Object() uint32 { return cmp.Or(f.Extension, uint32(f.OID)) }

// Procedure tells whether it is called by CALL.
func (f *Function) Procedure() bool { return f.Kind == 'p' }

// Word is what the statements about it call it.
func (f *Function) Word() string {
	if f.Procedure() {
		return "procedure"
	}
	return "function"
}

// Function returns the declared function oid, or nil.
func (c *Catalog) Function(oid uint32) *Function { return c.functions.get(oid) }

// FunctionsNamed returns the declared functions of a name in a schema, in the order of OIDs.
func (c *Catalog) FunctionsNamed(schema uint32, name string) []*Function {
	return c.functionNames.get(objectName{schema, name})
}

// HasFunctionNamed tells whether any schema declares one.
func (c *Catalog) HasFunctionNamed(name string) bool {
	for schema := range c.schemas { // in any order: one is enough
		if len(c.FunctionsNamed(schema, name)) > 0 {
			return true
		}
	}
	return false
}

// Functions returns the functions that schemas declare, in the order of OIDs.
func (c *Catalog) Functions() []*Function {
	var all []*Function
	for _, f := range c.functions.all() {
		all = append(all, f)
	}
	return all
}

// FunctionWith returns the declared function of a schema with exactly these argument types, or nil.
func (c *Catalog) FunctionWith(schema uint32, name string, args []types.OID) *Function {
	for _, f := range c.FunctionsNamed(schema, name) {
		if slices.Equal(f.ArgTypes, args) {
			return f
		}
	}
	return nil
}

// addFunction adds a declared function to the catalog.
func (c *Catalog) addFunction(f *Function) {
	f.Args, f.AllArgs, f.Result = c.valueTypes(f.ArgTypes), c.valueTypes(f.AllTypes), c.valueType(f.ResultType)
	for i, oid := range f.AllTypes {
		if types.IsComposite(oid) && (f.ArgModes[i] == 'o' || f.ArgModes[i] == 't') { // a column of the result
			f.AllArgs[i] = oid
		}
	}
	if f.Kind == 'a' && f.Extension == 0 {
		f.DeclareAggregate()
	} else if f.Constructs() {
		f.asConstructor()
	} else if f.Called() {
		f.Declare()
	}
	c.functions.set(uint32(f.OID), f)
	name := objectName{f.SchemaOID, f.Name}
	list := c.functionNames.get(name)
	at, _ := slices.BinarySearchFunc(list, f, func(a, b *Function) int { return cmp.Compare(a.OID, b.OID) })
	c.functionNames.set(name, slices.Insert(slices.Clone(list), at, f))
}

// valueType returns the type that the values of a type have: that which a domain is over.
func (c *Catalog) valueType(oid types.OID) types.OID {
	oid = c.BaseType(oid)
	if t := c.TypeByOID(oid); t != nil && t.Relation != 0 {
		return types.RecordOID
	}
	return oid
}

func (c *Catalog) valueTypes(oids []types.OID) []types.OID {
	if len(oids) == 0 {
		return nil
	}
	values := make([]types.OID, len(oids))
	for i, oid := range oids {
		values[i] = c.valueType(oid)
	}
	return values
}

// removeFunction undoes addFunction.
func (c *Catalog) removeFunction(f *Function) {
	if f == nil {
		return
	}
	c.functions.drop(uint32(f.OID))
	name := objectName{f.SchemaOID, f.Name}
	list := slices.DeleteFunc(slices.Clone(c.functionNames.get(name)), func(other *Function) bool { return other == f })
	if len(list) == 0 {
		c.functionNames.drop(name)
	} else {
		c.functionNames.set(name, list)
	}
}

// NewFunction creates a function in the schema.
func (e *Edit) NewFunction(schema *Schema, f *Function) *Function {
	f.OID = types.OID(e.NewOID())
	f.SchemaOID, f.Schema = schema.OID, schema.Name
	e.functions[uint32(f.OID)] = f
	return f
}

// Function returns the declared function oid for change, or nil.
func (e *Edit) Function(oid uint32) *Function {
	if f, changed := e.functions[oid]; changed {
		return f
	}
	f := e.base.Function(oid)
	if f == nil {
		return nil
	}
	if f.Extension != 0 {
		panic(pgerr.Unsupported("functions of extensions cannot be changed"))
	}
	changed, call := *f, *f.Function
	changed.Function = &call
	e.functions[oid] = &changed
	return &changed
}

// DropFunction drops a declared function. What uses it is the caller's to drop.
func (e *Edit) DropFunction(oid uint32) {
	e.functions[oid] = nil
	e.dropComments(PgProcOID, oid)
}

// languages are those that functions may be written in.
var languages = sync.OnceValue(func() map[string]uint32 {
	m := map[string]uint32{}
	for f := range syscat.Select("pg_language", "oid lanname") {
		m[f[1]] = fieldOID(f[0])
	}
	return m
})

// function writes the row of a declared function, and what it depends on.
func (w *rowWriter) function(f *Function) {
	if f == nil {
		return
	}
	source, body := text(f.shownBody()), null
	if f.Atomic {
		source, body = text(""), text(f.storedBody())
	}
	w.add(pgProc, cells{
		"oid": number(f.OID), "proname": text(f.Name), "pronamespace": number(f.SchemaOID), "proowner": number(f.Owner),
		"prolang": number(languages()[f.ShownLanguage()]), "procost": types.FloatValue(f.Cost), "prorows": types.FloatValue(f.Rows),
		"provariadic": number(f.Variadic), "prosupport": zero, "prokind": char(f.Kind), "prosecdef": flag(f.Definer),
		"proleakproof": flag(f.Leakproof), "proisstrict": flag(f.Strict), "proretset": flag(f.ReturnsSet), "provolatile": char(f.Volatility),
		"proparallel": char(f.Parallel), "pronargs": number(len(f.ArgTypes)), "pronargdefaults": number(len(f.Defaults)),
		"prorettype": number(f.ResultType), "proargtypes": vector(f.ArgTypes), "proallargtypes": array(f.AllTypes),
		"proargmodes": textArray(strings.Split(f.ArgModes, "")), "proargnames": textArray(f.ArgNames), "proargdefaults": expr(joinExprs(f.Defaults)),
		"prosrc": source, "prosqlbody": body, "proconfig": textArray(f.Config),
	})
	w.depend(PgProcOID, uint32(f.OID), 0, PgNamespaceOID, f.SchemaOID, 0, 'n')
	if f.Constructs() {
		w.depend(PgProcOID, uint32(f.OID), 0, PgTypeOID, uint32(f.ResultType), 0, 'i')
	}
	for _, oid := range f.usedTypes() {
		w.depend(PgProcOID, uint32(f.OID), 0, PgTypeOID, uint32(oid), 0, 'n')
	}
	w.aggregation(uint32(f.OID), f.Aggregation)
	w.functions(PgProcOID, uint32(f.OID), f.Defaults...)
	for _, named := range f.Names {
		if named.OID != uint32(f.OID) && !slices.Contains(UsedFunctions(joinExprs(f.Defaults)), named.OID) && !slices.Contains(f.usedTypes(), types.OID(named.OID)) {
			w.depend(PgProcOID, uint32(f.OID), 0, named.Class, named.OID, 0, 'n')
		}
	}
}

// usedTypes are the types of users in the signature.
func (f *Function) usedTypes() []types.OID {
	used := append(slices.Concat(f.ArgTypes, f.AllTypes), f.ResultType)
	slices.Sort(used)
	return slices.DeleteFunc(slices.Compact(used), func(oid types.OID) bool { return uint32(oid) < FirstUserOID })
}

// functions writes that an object depends on the functions and operators that its texts name.
func (w *rowWriter) functions(class, oid uint32, texts ...string) {
	for _, text := range texts {
		for _, used := range UsedFunctions(text) {
			w.depend(class, oid, 0, PgProcOID, used, 0, 'n')
		}
		for _, used := range UsedCollations(text) {
			w.dependsOnCollation(class, oid, 0, used)
		}
		for _, used := range UsedOperators(text) {
			w.depend(class, oid, 0, PgOperatorOID, used, 0, 'n')
		}
		scanTextSearch(text, func(of, used uint32) string {
			w.depend(class, oid, 0, of, used, 0, 'n')
			return ""
		})
	}
}

// readFunctions reads the declared functions that have changed.
func (l *loader) readFunctions() error {
	name := map[uint32]string{}
	for language, oid := range languages() { // in any order: it makes a map
		name[oid] = language
	}
	columns := `oid, proname, pronamespace, proowner, prolang, procost, prorows, provariadic, prokind, prosecdef, proleakproof,
		proisstrict, proretset, provolatile, proparallel, prorettype, proargtypes, proallargtypes, proargmodes, proargnames,
		proargdefaults, prosrc, prosqlbody, proconfig`
	err := l.changed(columns, "pg_proc ON oid = relation AND oid >= 16384", func(v []types.Value) error {
		schema := l.schema(oidOf(v[2]))
		if schema == nil {
			return fmt.Errorf("function %d: no schema %d", oidOf(v[0]), oidOf(v[2]))
		}
		f := &Function{
			Function: &builtin.Function{
				OID: types.OID(oidOf(v[0])), Name: stringOf(v[1]), Schema: schema.Name, Variadic: types.OID(oidOf(v[7])), Kind: charOf(v[8]),
				Strict: v[11].Bool(), ReturnsSet: v[12].Bool(), Volatility: charOf(v[13]),
				ArgModes: strings.Join(textsOf(v[18]), ""), ArgNames: textsOf(v[19]), Defaults: splitExprs(stringOf(v[20])),
			},
			SchemaOID: schema.OID, Owner: oidOf(v[3]), Language: name[oidOf(v[4])], Cost: v[5].Float64(), Rows: v[6].Float64(),
			Definer: v[9].Bool(), Leakproof: v[10].Bool(), Parallel: charOf(v[14]), ResultType: types.OID(oidOf(v[15])),
			ArgTypes: typesOf(v[16]), AllTypes: typesOf(v[17]), Body: stringOf(v[21]), Config: textsOf(v[23]),
		}
		if !v[22].IsNull() {
			if err := f.readStoredBody(stringOf(v[22])); err != nil {
				return err
			}
		}
		if f.Language == internalLanguage && f.Kind != 'a' && !f.Constructs() {
			f.CallInternal()
		}
		f.Version = l.versions[uint32(f.OID)]
		l.functions[uint32(f.OID)] = f
		delete(l.relations, uint32(f.OID))
		return nil
	})
	if err != nil {
		return err
	}
	const named = "pg_depend ON classid = 1255 AND objid = relation AND deptype = 'n' AND refclassid <> 2615"
	return l.changed("objid, refclassid, refobjid", named, func(v []types.Value) error {
		if f := l.functions[oidOf(v[0])]; f != nil && f.Atomic {
			f.Names = append(f.Names, Named{oidOf(v[1]), oidOf(v[2])})
		}
		return nil
	})
}

func typesOf(v types.Value) []types.OID {
	var oids []types.OID
	for _, n := range numbersOf(v) {
		oids = append(oids, types.OID(n))
	}
	return oids
}

// Texts of the catalog name a declared function by its OID, "16400() f"(x), so that it may be
// renamed, or moved to another schema. The name that it had is that of the column.

// FunctionMark is the name of a declared function in texts of the catalog.
func FunctionMark(f *builtin.Function) string {
	return `"` + oidText(uint32(f.OID)) + "() " + strings.ReplaceAll(f.Name, `"`, `""`) + `"`
}

// MarkedFunction is the inverse of FunctionMark, without the quotes; it returns 0 and the name for
// others.
func MarkedFunction(mark string) (oid uint32, name string) {
	digits, name, ok := strings.Cut(mark, "() ")
	if !ok || digits == "" || digits[0] < '1' || digits[0] > '9' {
		return 0, mark
	}
	n, err := strconv.ParseUint(digits, 10, 32)
	if err != nil {
		return 0, mark
	}
	return uint32(n), name
}

// UsedFunctions returns the declared functions that a text of the catalog calls.
func UsedFunctions(text string) []uint32 {
	var used []uint32
	replaceFunctions(text, func(oid uint32) string {
		if !slices.Contains(used, oid) {
			used = append(used, oid)
		}
		return ""
	})
	return used
}

// showFunctions puts the names of functions in their places.
func (p *Printer) showFunctions(text string) string {
	return replaceFunctions(text, func(oid uint32) string {
		if f := p.Catalog.Function(oid); f != nil {
			return p.FunctionName(f)
		}
		return oidText(oid)
	})
}

func replaceFunctions(text string, name func(oid uint32) string) string {
	if !strings.Contains(text, "() ") {
		return text
	}
	var b strings.Builder
	for i := 0; i < len(text); {
		if text[i] != '\'' && text[i] != '"' {
			b.WriteByte(text[i])
			i++
			continue
		}
		end := QuotedEnd(text, i)
		part := text[i:end]
		if text[i] == '"' {
			if oid, _ := MarkedFunction(part[1 : len(part)-1]); oid != 0 {
				part = name(oid)
			}
		}
		b.WriteString(part)
		i = end
	}
	return b.String()
}

// FunctionName returns the name of a function as the search path requires it.
func (p *Printer) FunctionName(f *Function) string {
	if p.Catalog.functionVisible(f, p.Path) {
		return QuoteIdent(f.Name)
	}
	return QualifiedName(f.Schema, f.Name)
}

// functionVisible tells whether a call by the bare name, with just these argument types, is one of f.
func (c *Catalog) functionVisible(f *Function, path []string) bool {
	system := func() bool {
		all := loadProcedures()
		return slices.ContainsFunc(all.named(f.Name, c.Level), func(oid uint32) bool {
			return all.byOID[oid].schema == PgCatalogOID && slices.Equal(all.byOID[oid].args, f.ArgTypes)
		})
	}
	if !slices.Contains(path, "pg_catalog") && system() {
		return false
	}
	for _, name := range path {
		s := c.schemaNames[name]
		switch {
		case s == nil:
		case s.OID == f.SchemaOID:
			return true
		case s.OID == PgCatalogOID && system(), c.FunctionWith(s.OID, f.Name, f.ArgTypes) != nil:
			return false
		}
	}
	return false
}
