package catalog

import (
	"iter"
	"slices"
	"strconv"
	"strings"
	"sync"

	"polyreme/pgsql/level"
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// procedures is the names of pg_proc and pg_operator, for regproc and regoper.
type procedures struct {
	byOID      map[uint32]procedure
	byName     map[string][]uint32
	later      map[string][]uint32 // by name: those that pg_proc lists from level 18 on
	operators  map[uint32]procedure
	operatorOf map[string][]uint32
}

type procedure struct {
	name   string
	schema uint32
	args   []types.OID
}

// qualified is the name with its schema where that is not searched by itself.
func (p procedure) qualified() string {
	if p.schema != PgCatalogOID {
		return QualifiedName("information_schema", p.name)
	}
	return QuoteIdent(p.name)
}

// loadProcedures reads the rows of syscat when a regproc is first printed.
var loadProcedures = sync.OnceValue(func() *procedures {
	p := &procedures{
		byOID: map[uint32]procedure{}, byName: map[string][]uint32{}, later: map[string][]uint32{},
		operators: map[uint32]procedure{}, operatorOf: map[string][]uint32{},
	}
	read := func(rows func(catalog, columns string) iter.Seq[[]string], byName map[string][]uint32) {
		for f := range rows("pg_proc", "oid proname pronamespace proargtypes") {
			one := procedure{name: f[1], schema: fieldOID(f[2])}
			for _, arg := range fieldNumbers(f[3]) {
				one.args = append(one.args, types.OID(arg))
			}
			p.byOID[fieldOID(f[0])] = one
			byName[one.name] = append(byName[one.name], fieldOID(f[0]))
		}
	}
	read(syscat.Select, p.byName)
	read(syscat.Select18, p.later)
	for f := range syscat.Select("pg_operator", "oid oprname oprnamespace oprleft oprright") {
		one := procedure{f[1], fieldOID(f[2]), []types.OID{types.OID(fieldOID(f[3])), types.OID(fieldOID(f[4]))}}
		p.operators[fieldOID(f[0])] = one
		p.operatorOf[one.name] = append(p.operatorOf[one.name], fieldOID(f[0]))
	}
	return p
})

// named returns the built-in functions of a name that pg_proc lists at a level.
func (p *procedures) named(name string, at level.Level) []uint32 {
	if at.Has(level.Catalogs) {
		return slices.Concat(p.byName[name], p.later[name])
	}
	return p.byName[name]
}

// undefinedSchema is the error of a qualified name whose schema is missing.
func undefinedSchema(name string) error {
	return pgerr.New(pgerr.InvalidSchemaName, `schema "%s" does not exist`, name)
}

// checkQualifier returns an error where name has a schema that does not exist.
func (c *Catalog) checkQualifier(name string, path []string) error {
	parts, ok := ParseName(name)
	if n := len(parts); ok && n > 1 && c.SchemaNamed(path, parts[n-2]) == nil {
		return undefinedSchema(parts[n-2])
	}
	return nil
}

// inSchema tells whether an object of a schema is found by a name with these
// parts: in the schema that it gives, or in one of the search path.
func (c *Catalog) inSchema(schema uint32, parts, path []string) bool {
	if n := len(parts); n > 1 {
		s := c.SchemaNamed(path, parts[n-2])
		return s != nil && s.OID == schema
	}
	s := c.SchemaByOID(schema)
	return schema == PgCatalogOID || s != nil && slices.Contains(path, s.Name)
}

// proceduresNamed returns the functions that a name, taken apart, may mean.
func (c *Catalog) proceduresNamed(name string, parts, path []string) ([]uint32, error) {
	if err := c.checkQualifier(name, path); err != nil {
		return nil, err
	}
	all := loadProcedures()
	var found []uint32
	for _, oid := range all.named(parts[len(parts)-1], c.Level) {
		if c.inSchema(all.byOID[oid].schema, parts, path) {
			found = append(found, oid)
		}
	}
	for _, s := range c.Schemas() {
		for _, f := range c.FunctionsNamed(s.OID, parts[len(parts)-1]) {
			if c.inSchema(s.OID, parts, path) {
				found = append(found, uint32(f.OID))
			}
		}
	}
	return found, nil
}

// procedureArgs returns the types of the arguments of any function.
func (c *Catalog) procedureArgs(oid uint32) []types.OID {
	if f := c.Function(oid); f != nil {
		return f.ArgTypes
	}
	return loadProcedures().byOID[oid].args
}

// procedureByName is regproc's input: the name must be unique.
func (c *Catalog) procedureByName(name string, parts, path []string) (oid uint32, ok bool, err error) {
	oids, err := c.proceduresNamed(name, parts, path)
	switch {
	case len(oids) == 0:
		return 0, false, err
	case len(oids) > 1:
		return 0, false, pgerr.New(pgerr.AmbiguousFunction, `more than one function named "%s"`, name)
	}
	return oids[0], true, nil
}

// procedureBySignature is regprocedure's input: name(type, ...).
func (c *Catalog) procedureBySignature(text string, path []string) (oid uint32, ok bool, err error) {
	name, args, err := c.parseSignature(text, path)
	if err != nil {
		return 0, false, err
	}
	parts, valid := ParseName(name)
	if !valid {
		return 0, false, pgerr.New(pgerr.InvalidName, "invalid name syntax")
	}
	oids, err := c.proceduresNamed(name, parts, path)
	for _, oid := range oids {
		if slices.Equal(c.procedureArgs(oid), args) {
			return oid, true, nil
		}
	}
	return 0, false, err
}

// parseSignature takes name(type, ...) apart; a type may be NONE.
func (c *Catalog) parseSignature(text string, path []string) (name string, args []types.OID, err error) {
	syntax := func(expected string) error {
		return pgerr.New(pgerr.InvalidTextRepresentation, "expected a %s", expected)
	}
	name, list, ok := strings.Cut(text, "(")
	if !ok {
		return "", nil, syntax("left parenthesis")
	}
	if list, ok = strings.CutSuffix(strings.TrimSpace(list), ")"); !ok {
		return "", nil, syntax("right parenthesis")
	}
	if strings.TrimSpace(list) == "" {
		return name, nil, nil
	}
	for _, one := range strings.Split(list, ",") {
		one = strings.TrimSpace(one)
		if one == "" {
			return "", nil, syntax("type name")
		}
		if strings.EqualFold(one, "none") {
			args = append(args, 0)
			continue
		}
		oid, ok := c.typeByText(one, path)
		if !ok {
			if err := c.checkQualifier(one, path); err != nil {
				return "", nil, err
			}
			return "", nil, types.UndefinedName(types.RegtypeOID, one)
		}
		args = append(args, types.OID(oid))
	}
	return name, args, nil
}

// procedureName is the output of regproc and regprocedure.
func (p *Printer) procedureName(oid uint32, kind types.OID) (string, bool) {
	f := p.Catalog.Function(oid)
	switch {
	case f == nil:
		return systemProcedureName(oid, kind)
	case kind == types.RegprocedureOID:
		return p.Signature(f), true
	}
	found, err := p.Catalog.proceduresNamed(QuoteIdent(f.Name), []string{f.Name}, p.Path)
	if err != nil || len(found) != 1 || found[0] != oid {
		return QualifiedName(f.Schema, f.Name), true
	}
	return QuoteIdent(f.Name), true
}

// Signature is the name of a declared function with the types of its arguments.
func (p *Printer) Signature(f *Function) string {
	names := make([]string, len(f.ArgTypes))
	for i, arg := range f.ArgTypes {
		names[i] = p.TypeName(arg, types.TypmodUnknown)
	}
	return p.FunctionName(f) + "(" + strings.Join(names, ",") + ")"
}

func systemProcedureName(oid uint32, kind types.OID) (string, bool) {
	p := loadProcedures()
	one, ok := p.byOID[oid]
	switch {
	case !ok:
		return "", false
	case kind == types.RegprocOID && len(p.byName[one.name]) > 1:
		return "pg_catalog." + QuoteIdent(one.name), true
	case kind == types.RegprocOID:
		return one.qualified(), true
	}
	return one.qualified() + "(" + argTypes(one.args, ",") + ")", true
}

// operatorsNamed returns the operators of a name and, before it, a schema.
func (c *Catalog) operatorsNamed(name string, path []string) (found []uint32, err error) {
	parts := []string{strings.TrimSpace(name)}
	if dot := strings.LastIndexByte(name, '.'); dot >= 0 {
		schema, ok := ParseName(name[:dot])
		if !ok {
			return nil, pgerr.New(pgerr.InvalidName, "invalid name syntax")
		}
		if parts = []string{schema[len(schema)-1], strings.TrimSpace(name[dot+1:])}; c.SchemaNamed(path, parts[0]) == nil {
			return nil, undefinedSchema(parts[0])
		}
	}
	if name = parts[len(parts)-1]; c.inSchema(PgCatalogOID, parts, path) {
		found = slices.Clone(loadProcedures().operatorOf[name])
	}
	for _, x := range c.EntitiesNamed(PgOperatorOID, name) {
		if c.inSchema(x.Schema, parts, path) {
			found = append(found, x.OID)
		}
	}
	return found, nil
}

// operatorByName is regoper's input: the name must be unique.
func (c *Catalog) operatorByName(name string, path []string) (oid uint32, ok bool, err error) {
	oids, err := c.operatorsNamed(name, path)
	switch {
	case len(oids) == 0:
		return 0, false, err
	case len(oids) > 1:
		return 0, false, pgerr.New(pgerr.AmbiguousFunction, "more than one operator named %s", name)
	}
	return oids[0], true, nil
}

// operatorBySignature is regoperator's input: name(left, right).
func (c *Catalog) operatorBySignature(text string, path []string) (oid uint32, ok bool, err error) {
	name, args, err := c.parseSignature(text, path)
	switch {
	case err != nil:
		return 0, false, err
	case len(args) == 1:
		return 0, false, pgerr.New(pgerr.UndefinedParameter, "missing argument").
			WithHint("Use NONE to denote the missing argument of a unary operator.")
	case len(args) != 2:
		return 0, false, pgerr.New(pgerr.TooManyArguments, "too many arguments").
			WithHint("Provide two argument types for operator.")
	}
	oids, err := c.operatorsNamed(name, path)
	if pgerr.Code(err) == pgerr.InvalidSchemaName {
		err = nil // as PostgreSQL, which reports the whole operator here
	}
	for _, oid := range oids {
		if x := c.Entity(oid); x != nil && x.Operator().Operands == [2]types.OID(args) || slices.Equal(loadProcedures().operators[oid].args, args) {
			return oid, true, nil
		}
	}
	return 0, false, err
}

func operatorName(oid uint32, kind types.OID) (string, bool) {
	p := loadProcedures()
	one, ok := p.operators[oid]
	switch {
	case !ok:
		return strconv.FormatUint(uint64(oid), 10), false
	case kind == types.RegoperOID && len(p.operatorOf[one.name]) > 1:
		return "pg_catalog." + one.name, true
	case kind == types.RegoperOID:
		return one.name, true
	}
	return one.name + "(" + argTypes(one.args, ",") + ")", true
}

func argTypes(args []types.OID, separator string) string {
	names := make([]string, len(args))
	for i, arg := range args {
		names[i] = "NONE"
		if t := loadSystemTypes().byOID[arg]; t != nil { // a row of a catalog
			names[i] = QuoteIdent(t.Name)
		} else if arg != 0 {
			names[i] = types.FormatType(arg, types.TypmodUnknown)
		}
	}
	return strings.Join(names, separator)
}
