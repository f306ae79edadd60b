package catalog

import (
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Functions answers what SQL functions ask about the schema: the reg* types,
// pg_get_*def, *_is_visible, obj_description, has_*_privilege. It is the
// Catalog that pgsql/builtin's Env wants.
type Functions struct {
	// Current returns the catalog of the snapshot that the connection reads.
	Current func() *Catalog
	// Later, unless nil, may return a newer catalog. A row that is read anew after a wait can have a value of an enum that only this one knows.
	Later func() *Catalog
	// Path returns the session's search path, for the printing of names where
	// the caller does not give one. Nil is an empty path.
	Path func() []string
	// Expr and Query are the Printer's.
	Expr  func(c *Catalog, path []string, text string, pretty bool) string
	Query func(c *Catalog, path []string, view *Relation, pretty bool) string
	// Body and Collation are the Printer's.
	Body      func(c *Catalog, path []string, f *Function) string
	Collation func(c *Catalog, r *Relation, text string) uint32
	// Values is the Printer's.
	Values func() *types.Env
	// Writable is Updatable of a view.
	Writable func(c *Catalog, view *Relation, column int16, byTriggers bool) int
	// Origins returns for each column of a view the one that it shows as it is, or zeros.
	Origins func(c *Catalog, view *Relation) []ViewDependency
	// Size returns the bytes that a relation ("main", "indexes", "total", ...)
	// takes; nil answers 0.
	Size func(part string, r *Relation) (int64, error)
}

// Updatable returns the events that a relation takes. If column is not 0 only that one counts.
func (f *Functions) Updatable(oid uint32, column int16, byTriggers bool) int {
	switch r := f.Current().RelationByOID(oid); {
	case r == nil:
	case r.Kind == KindView && f.Writable != nil:
		return f.Writable(f.Current(), r, column, byTriggers)
	case r.Kind == KindTable && r.Foreign == nil:
		return builtin.EventUpdate | builtin.EventInsert | builtin.EventDelete
	}
	return 0
}

func (f *Functions) path() []string {
	if f.Path == nil {
		return nil
	}
	return f.Path()
}

// printer returns a Printer for the search path.
func (f *Functions) printer(path []string) *Printer {
	c := f.Current()
	p := &Printer{Catalog: c, Path: path, Values: f.Values}
	if f.Expr != nil {
		p.Expr = func(text string, pretty bool) string { return f.Expr(c, path, text, pretty) }
	}
	if f.Collation != nil {
		p.Collation = func(r *Relation, text string) uint32 { return f.Collation(c, r, text) }
	}
	if f.Body != nil {
		p.Body = func(of *Function) string { return f.Body(c, path, of) }
	}
	if f.Query != nil {
		p.Query = func(view *Relation, pretty bool) string { return f.Query(c, path, view, pretty) }
	}
	return p
}

// Resolve looks up the object that an identifier names for the reg* type kind.
func (f *Functions) Resolve(kind types.OID, name string, path []string) (oid uint32, ok bool, err error) {
	c := f.Current()
	switch kind {
	case types.RegtypeOID:
		if oid, ok = c.typeByText(name, path); !ok {
			err = c.checkQualifier(name, path)
		}
		return oid, ok, err
	case types.RegprocedureOID:
		return c.procedureBySignature(name, path)
	case types.RegoperOID:
		return c.operatorByName(name, path)
	case types.RegoperatorOID:
		return c.operatorBySignature(name, path)
	}
	parts, valid := ParseName(name)
	if !valid || len(parts) > 1 && (kind == types.RegnamespaceOID || kind == types.RegroleOID) {
		return 0, false, pgerr.New(pgerr.InvalidName, "invalid name syntax")
	}
	switch kind {
	case types.RegclassOID:
		return c.classByParts(parts, path)
	case types.RegnamespaceOID:
		if s := c.Schema(parts[0]); s != nil {
			return s.OID, true, nil
		}
	case types.RegroleOID:
		if r := c.Role(parts[0]); r != nil {
			return r.OID, true, nil
		}
	case types.RegcollationOID, types.RegconfigOID, types.RegdictionaryOID:
		if err := c.checkQualifier(name, path); err != nil {
			return 0, false, err
		}
		if o := c.ResolveNamed(kindOf(uint32(kind)).class, path, parts); o != nil {
			return o.OID, true, nil
		}
	case types.RegprocOID:
		return c.procedureByName(name, parts, path)
	}
	return 0, false, nil
}

// classByParts resolves a name of one to three parts to a relation.
func (c *Catalog) classByParts(parts, path []string) (oid uint32, ok bool, err error) {
	var r *Relation
	switch len(parts) {
	case 1:
		r = c.Resolve(path, parts[0])
	case 2, 3:
		s := c.SchemaNamed(path, parts[len(parts)-2])
		if s == nil {
			return 0, false, undefinedSchema(parts[len(parts)-2])
		}
		r = c.Relation(s.OID, parts[len(parts)-1])
	default:
		return 0, false, pgerr.New(pgerr.SyntaxError, "improper relation name (too many dotted names): %s", strings.Join(parts, "."))
	}
	if r == nil {
		return 0, false, nil
	}
	return r.OID, true, nil
}

// typeByText resolves a type's name, SQL's spellings, modifiers and [] included.
func (c *Catalog) typeByText(name string, path []string) (oid uint32, ok bool) {
	name = strings.TrimSpace(name)
	array := false
	for strings.HasSuffix(name, "]") {
		open := strings.LastIndexByte(name, '[')
		if open < 0 {
			return 0, false
		}
		name, array = strings.TrimSpace(name[:open]), true
	}
	if open := strings.IndexByte(name, '('); open >= 0 && !strings.HasPrefix(name, `"`) {
		end := strings.IndexByte(name, ')')
		if end < open {
			return 0, false
		}
		name = strings.TrimSpace(name[:open]) + name[end+1:]
	}
	found := c.typeByBareName(name, path)
	if found != 0 && array {
		element := types.OID(found)
		if found = uint32(types.ArrayOf(element)); found == 0 {
			if t := c.anyType(element); t != nil {
				found = uint32(t.Array)
			}
		}
	}
	return found, found != 0
}

func (c *Catalog) typeByBareName(name string, path []string) uint32 {
	if sql := types.SQLName(strings.Join(strings.Fields(asciiLower(name)), " ")); sql != "" {
		return uint32(types.ByName(sql).OID)
	}
	parts, ok := ParseName(name)
	if !ok || len(parts) > 2 {
		return 0
	}
	last := parts[len(parts)-1]
	if len(parts) == 1 || parts[0] == "pg_catalog" {
		if t := types.ByName(last); t != nil {
			return uint32(t.OID)
		}
	}
	var t *Type
	if len(parts) == 1 {
		if t = c.systemType(path, last); t == nil {
			t = c.ResolveType(path, last)
		}
	} else if s := c.SchemaNamed(path, parts[0]); s != nil {
		if t = c.Type(s.OID, last); t == nil && s.System {
			t = c.systemType([]string{s.Name}, last)
		}
	}
	if t == nil {
		return 0
	}
	return uint32(t.OID)
}

// Name is the inverse of Resolve: the name as the search path requires it.
func (f *Functions) Name(kind types.OID, oid uint32, path []string) (name string, ok bool) {
	c := f.Current()
	switch kind {
	case types.RegclassOID:
		if r := c.RelationByOID(oid); r != nil {
			return c.RelationName(r, path), true
		}
	case types.RegtypeOID:
		if types.IsBuiltin(types.OID(oid)) || c.anyType(types.OID(oid)) != nil {
			return f.printer(path).TypeName(types.OID(oid), types.TypmodUnknown), true
		}
	case types.RegnamespaceOID:
		if s := c.SchemaByOID(oid); s != nil {
			return QuoteIdent(s.Name), true
		}
	case types.RegroleOID:
		if r := c.RoleByOID(oid); r != nil {
			return QuoteIdent(r.Name), true
		}
	case types.RegcollationOID, types.RegconfigOID, types.RegdictionaryOID:
		if o := c.Named(kindOf(uint32(kind)).class, oid); o != nil {
			return c.NameOf(o, path), true
		}
	case types.RegprocOID, types.RegprocedureOID:
		return f.printer(path).procedureName(oid, kind)
	case types.RegoperOID, types.RegoperatorOID:
		if x := c.Entity(oid); x != nil && x.Operator() != nil {
			if kind == types.RegoperatorOID {
				return x.Definition.describe(f.printer(path), x), true
			}
			if all, _ := c.operatorsNamed(x.Name, path); !slices.Equal(all, []uint32{oid}) {
				return QuoteIdent(c.SchemaByOID(x.Schema).Name) + "." + x.Name, true
			}
			return x.Name, true
		}
		if op := builtin.OperatorByOID(types.OID(oid)); op != nil && op.Extension != "" {
			return f.printer(path).operatorSignature(op, kind), c.Extension(op.Extension) != nil
		}
		return operatorName(oid, kind)
	}
	return "", false
}

// Enum returns an enum, or nil.
func (f *Functions) Enum(oid types.OID) *types.Enum {
	e := f.Current().Enum(oid)
	if e == nil || f.Later == nil {
		return e
	}
	if later := f.Later(); later != nil && later.Version > f.Current().Version {
		if now := later.Enum(oid); now != nil && len(now.Values) > len(e.Values) {
			return now
		}
	}
	return e
}

// Fields returns those of a composite type.
func (f *Functions) Fields(oid types.OID) []types.RecordField { return f.Current().Fields(oid) }

// FormatType names types that are not built in.
func (f *Functions) FormatType(oid types.OID, typmod int32) (string, bool) {
	if f.Current().anyType(oid) == nil {
		return "", false
	}
	return f.printer(f.path()).TypeName(oid, typmod), true
}

// Visible tells whether an object is found by its bare name.
func (f *Functions) Visible(class string, oid uint32, path []string) (visible, ok bool) {
	c := f.Current()
	switch class {
	case "pg_class":
		r := c.RelationByOID(oid)
		if r == nil {
			return false, false
		}
		return c.Resolve(path, r.Name) == r, true
	case "pg_type":
		if types.IsBuiltin(types.OID(oid)) {
			return true, true
		}
		t := c.anyType(types.OID(oid))
		if t == nil {
			return false, false
		}
		return c.typeVisible(t, path), true
	case "pg_proc":
		if f := c.Function(oid); f != nil {
			return c.functionVisible(f, path), true
		}
		if one, ok := loadProcedures().byOID[oid]; ok {
			return one.schema == PgCatalogOID, true
		}
	}
	if o := c.Entity(oid); o != nil && kindOf(o.Class).bornWith() {
		return c.ResolveNamed(o.Class, path, []string{o.Name}) == o, true
	}
	if x := c.Entity(oid); x != nil {
		return f.printer(path).seesEntity(x), true
	}
	if m, ok := loadMembers()[memberKey{class, oid}]; ok {
		return f.printer(path).sees(m.extension), true
	}
	return oid < FirstUserOID, oid < FirstUserOID
}

// Definition is the text of pg_get_<what>def.
func (f *Functions) Definition(what string, oid uint32, sub int, pretty bool) (text string, ok bool) {
	c, p := f.Current(), f.printer(f.path())
	switch what {
	case "constraint":
		if r, k := c.ConstraintByOID(oid); k != nil {
			return p.Constraint(r, k, pretty), true
		}
		if _, k := c.DomainCheck(oid); k != nil {
			return p.Constraint(nil, k, pretty), true
		}
		if texts, ok := loadSystem().domainChecks[oid]; ok {
			if pretty {
				return texts[1], true
			}
			return texts[0], true
		}
	case "index":
		i := c.Index(oid)
		if i == nil {
			return "", false
		}
		r := c.RelationByOID(i.Table)
		if sub > 0 {
			return p.IndexColumn(r, i, sub-1, pretty), true
		}
		return p.Index(r, i, pretty), true
	case "partkey", "partition_constraint":
		text = p.partitioning(what, c.RelationByOID(oid))
		return text, text != ""
	case "statisticsobj", "statisticsobj_columns", "statisticsobj_expression":
		return p.statistics(c.Entity(oid), what, sub)
	case "rule":
		return p.rule(oid, pretty)
	case "trigger":
		return p.trigger(oid, pretty)
	case "view_tree":
		if r := c.RelationByOID(oid); r != nil && r.View != nil && f.Origins != nil {
			return viewTree(f.Origins(c, r)), true
		}
	case "view":
		if r := c.RelationByOID(oid); r != nil && r.View != nil {
			return p.View(r, pretty), true
		}
	case "function", "function_arguments", "function_identity_arguments", "function_result", "function_arg_default", "sqlbody":
		if f := c.Function(oid); f != nil {
			return p.function(f, what, sub)
		}
		if what == "function" || what == "sqlbody" {
			return p.systemFunction(oid, what)
		}
	}
	return "", false
}

// IndexMethod returns the name of a relation, "" for none, and its access method if it is an index.
func (f *Functions) IndexMethod(oid uint32) (name, method string) {
	if i := f.Current().Index(oid); i != nil {
		return i.Name, i.Method
	} else if r := f.Current().RelationByOID(oid); r != nil {
		return r.Name, ""
	}
	return "", ""
}

// AccessMethod implements builtin.Catalog.
func (f *Functions) AccessMethod(oid uint32) string { return AccessMethodName(oid) }

// IndexColumnProperty is pg_index_column_has_property for a column, counted from 1. ok is false where that is NULL.
func (f *Functions) IndexColumnProperty(index uint32, column int, name string) (has, ok bool) {
	i := f.Current().Index(index)
	switch {
	case i == nil || column < 1 || column > len(i.Columns)+len(i.Include):
		return false, false
	case column > len(i.Columns):
		return name == "returnable", name == "returnable" || name == "orderable" || name == "distance_orderable"
	}
	key, btree, tree := i.Columns[column-1], i.Method == "btree", i.Method == "gist" || i.Method == "spgist"
	switch name {
	case "asc":
		return btree && !key.Desc, true
	case "desc":
		return key.Desc, true
	case "nulls_first":
		return key.NullsFirst, true
	case "nulls_last":
		return btree && !key.NullsFirst, true
	case "orderable", "search_array":
		return btree, true
	case "search_nulls":
		return btree || tree || i.Method == "brin", true
	case "distance_orderable":
		return tree && f.Current().familyHas(key.OpClass, "pg_amop", "amopfamily amoppurpose", "o"), true
	case "returnable":
		supports := func(number string) bool {
			return f.Current().familyHas(key.OpClass, "pg_amproc", "amprocfamily amprocnum", number)
		}
		compress, fetch := map[string]string{"gist": "3", "spgist": "6"}, "9" // the support functions that make a key lossy, and undo that
		return btree || tree && !supports(compress[i.Method]) || i.Method == "gist" && supports(fetch), true
	}
	return false, false
}

// ExprText is pg_get_expr of an expression of the catalog.
func (f *Functions) ExprText(text string, pretty bool) string {
	return f.printer(f.path()).ExprText(text, pretty)
}

// Database is current_database.
func (f *Functions) Database() string { return f.Current().Current().Name }

// RoleName is pg_get_userbyid.
func (f *Functions) RoleName(oid uint32) (name string, ok bool) {
	if r := f.Current().RoleByOID(oid); r != nil {
		return r.Name, true
	}
	return "", false
}

// RoleByName is the inverse of RoleName.
func (f *Functions) RoleByName(name string) (oid uint32, ok bool) {
	if r := f.Current().Role(name); r != nil {
		return r.OID, true
	}
	return 0, false
}

// SerialSequence is pg_get_serial_sequence.
func (f *Functions) SerialSequence(relation uint32, column string) (name string, ok bool, err error) {
	c := f.Current()
	r := c.RelationByOID(relation)
	if r == nil {
		return "", false, nil
	}
	found := r.Column(column)
	if found == nil {
		return "", false, pgerr.New(pgerr.UndefinedColumn, `column "%s" of relation "%s" does not exist`, column, r.Name)
	}
	for _, s := range c.OwnedSequences(relation) {
		if s.Sequence.OwnedColumn == found.Num {
			return QualifiedName(temporaryName(s, f.path()), s.Name), true, nil
		}
	}
	return "", false, nil
}

// RelationSize is the size in bytes.
func (f *Functions) RelationSize(part string, oid uint32) (size int64, ok bool, err error) {
	r := f.Current().RelationByOID(oid)
	if r != nil && f.Size != nil {
		size, err = f.Size(part, r)
	}
	return size, r != nil, err
}

// Serve has input and output find names, labels and fields here.
func (f *Functions) Serve(env *types.Env) {
	env.RegIn = func(kind types.OID, name string) (int64, error) {
		oid, ok, err := f.Resolve(kind, name, f.Path())
		if err == nil && !ok {
			err = types.UndefinedName(kind, name)
		}
		return int64(oid), err
	}
	env.RegOut = func(kind types.OID, oid int64) string {
		name, _ := f.Name(kind, uint32(oid), f.Path())
		return name
	}
	env.Enum, env.Fields, env.Level = f.Enum, f.Fields, f.Level
}
