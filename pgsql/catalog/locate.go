package catalog

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Locate is pg_get_object_address: the inverse of Identify, where names may leave their schema to a search path.
// Whether a large object exists is for the caller to find out.
func (c *Catalog) Locate(typ string, names, args, path []string) (Address, error) {
	class := c.classOf(typ)
	switch {
	case class == 0 && slices.Contains(unaddressed, typ):
		return Address{}, pgerr.New(pgerr.InvalidParameterValue, "unsupported object type \"%s\"", typ)
	case class == 0:
		return Address{}, pgerr.New(pgerr.InvalidParameterValue, "unrecognized object type \"%s\"", typ)
	}
	l := locator{c, class, typ, names, args, path}
	if err := l.checkLengths(); err != nil {
		return Address{}, err
	}
	oid, sub, err := l.locate()
	if err == nil && oid == 0 {
		err = l.missing()
	}
	return Address{class, oid, sub}, err
}

// unaddressed are types that Identify tells and Locate does not take.
var unaddressed = []string{
	"toast table", "composite type", "index column", "sequence column", "toast table column", "view column", "materialized view column", "composite type column",
}

// inNoSchema are the types whose objects have a plain name.
var inNoSchema = []string{
	"access method", "database", "event trigger", "extension", "foreign-data wrapper", "language", "large object", "parameter ACL", "publication",
	"role", "schema", "server", "subscription", "tablespace",
}

func (c *Catalog) classOf(typ string) uint32 {
	switch typ {
	case "table", "index", "sequence", "view", "materialized view", "foreign table", "table column", "foreign table column":
		return PgClassOID
	case "function", "aggregate", "procedure":
		return PgProcOID
	case "table constraint", "domain constraint":
		return PgConstraintOID
	case "relation", "routine", "constraint":
		return 0
	}
	for catalog, word := range objectTypes { // in any order: one has it
		if word == typ {
			return c.Relation(PgCatalogOID, catalog).OID
		}
	}
	return 0
}

// locator is a call of Locate.
type locator struct {
	*Catalog
	class             uint32
	typ               string
	names, args, path []string
}

func (l locator) checkLengths() error {
	wrong := func(list, how string, n int) error {
		return pgerr.New(pgerr.InvalidParameterValue, "%s list length must be %s %d", list, how, n)
	}
	member := strings.HasSuffix(l.typ, " of access method")
	least := map[string]int{"operator class": 2, "operator family": 2, "operator of access method": 3, "function of access method": 3}[l.typ]
	oneArg := slices.Contains([]string{"domain constraint", "cast", "user mapping", "publication namespace", "publication relation", "default acl", "transform"}, l.typ)
	oneName := slices.Contains(inNoSchema, l.typ) || l.typ == "type" || oneArg && l.typ != "publication relation" && l.typ != "default acl"
	switch {
	case len(l.names) == 0 && !oneName:
		return wrong("name", "at least", 1)
	case len(l.names) != 1 && oneName:
		return wrong("name", "exactly", 1)
	case len(l.names) < least:
		return wrong("name", "at least", least)
	case len(l.args) != 1 && oneArg:
		return wrong("argument", "exactly", 1)
	case len(l.args) != 2 && (member || l.typ == "operator"):
		return wrong("argument", "exactly", 2)
	}
	return nil
}

func (l locator) missing() error {
	code := map[string]string{"schema": pgerr.InvalidSchemaName, "database": pgerr.InvalidCatalogName}[l.typ]
	name := `"` + strings.Join(l.names, ".") + `"`
	if n := len(l.names); l.class == PgAmopOID || l.class == PgAmprocOID {
		return pgerr.New(pgerr.UndefinedObject, "%s %s (%s) of operator family %s for access method %s does not exist",
			strings.Fields(l.typ)[0], l.names[n-1], strings.Join(l.args, ", "), strings.Join(l.names[1:n-1], "."), l.names[0])
	}
	if l.class == PgProcOID || l.class == PgOperatorOID {
		code, name = pgerr.UndefinedFunction, strings.Join(l.names, ".")+"("+strings.Join(l.args, ", ")+")"
	}
	return pgerr.New(cmp.Or(code, pgerr.UndefinedObject), "%s %s does not exist", l.typ, name)
}

func (l locator) locate() (oid uint32, sub int32, err error) {
	catalog, last := l.className(l.class), l.names[len(l.names)-1]
	switch catalog {
	case "pg_class", "pg_attrdef", "pg_trigger", "pg_rewrite", "pg_policy", "pg_constraint":
		if l.typ != "domain constraint" {
			return l.inRelation()
		}
		of, err := l.typeNamed(last)
		for _, k := range cmp.Or(l.TypeByOID(of), &Type{}).Constraints() {
			if k.Name == l.args[0] {
				oid = k.OID
			}
		}
		return oid, 0, err
	case "pg_type":
		of, err := l.typeNamed(last)
		return uint32(of), 0, err
	case "pg_proc":
		oid, _, err = l.procedureBySignature(quotedName(l.names)+"("+strings.Join(l.args, ",")+")", l.path)
	case "pg_operator":
		name := strings.TrimPrefix(quotedName(l.names[:len(l.names)-1])+"."+last, ".")
		oid, _, err = l.operatorBySignature(name+"("+strings.Join(l.args, ",")+")", l.path)
	case "pg_largeobject":
		v, err := types.ParseText(types.OidOID, -1, []byte(last), nil)
		return uint32(v.Int64()), 0, err
	default:
		oid, err = l.search(catalog)
	}
	return oid, 0, err
}

func quotedName(parts []string) string {
	quoted := make([]string, len(parts))
	for i, part := range parts {
		quoted[i] = QuoteIdent(part)
	}
	return strings.Join(quoted, ".")
}

func (l locator) typeNamed(name string) (types.OID, error) {
	oid, ok := l.typeByText(name, l.path)
	if !ok {
		return 0, cmp.Or[error](l.checkQualifier(name, l.path), types.UndefinedName(types.RegtypeOID, name))
	}
	return types.OID(oid), nil
}

func (l locator) relation(names []string) (*Relation, error) {
	oid, ok, err := l.classByParts(names, l.path)
	if err == nil && !ok {
		err = pgerr.New(pgerr.UndefinedTable, "relation \"%s\" does not exist", strings.Join(names, "."))
	}
	return l.RelationByOID(oid), err
}

// inRelation finds a relation, or a part of one.
func (l locator) inRelation() (oid uint32, sub int32, err error) {
	names, last := l.names, l.names[len(l.names)-1]
	whole := l.class == PgClassOID && !strings.HasSuffix(l.typ, " column")
	if !whole {
		if names = names[:len(names)-1]; len(names) == 0 {
			return 0, 0, pgerr.New(pgerr.SyntaxError, "must specify relation and object name")
		}
	}
	r, err := l.relation(names)
	switch {
	case err != nil:
		return 0, 0, err
	case whole && r.Word() != l.typ:
		return 0, 0, pgerr.New(pgerr.WrongObjectType, "\"%s\" is not %s", r.Name, Indefinite(l.typ))
	case whole:
		return r.OID, 0, nil
	}
	switch column := cmp.Or(r.Column(last), &Column{}); {
	case l.class == PgClassOID && column.Num == 0:
		return 0, 0, pgerr.New(pgerr.UndefinedColumn, "column \"%s\" of relation \"%s\" does not exist", last, strings.Join(names, "."))
	case l.class == PgClassOID:
		return r.OID, int32(column.Num), nil
	case l.class == PgAttrdefOID:
		return column.DefaultOID, 0, nil
	}
	return l.Part(r, l.class, last), 0, nil
}

// Part returns the OID of the constraint, trigger, rule or policy of a relation that has a name, or 0.
func (c *Catalog) Part(r *Relation, class uint32, name string) uint32 {
	named := func(list []*Relation) uint32 {
		if at := slices.IndexFunc(list, func(part *Relation) bool { return part.Name == name }); at >= 0 {
			return list[at].OID
		}
		return 0
	}
	switch {
	case class == PgConstraintOID:
		return cmp.Or(r.Constraint(name), &Constraint{}).OID
	case class == PgTriggerOID:
		return cmp.Or(r.Trigger(name), &Trigger{}).OID
	case class == PgPolicyOID:
		return named(c.Policies(r.OID))
	case name == "_RETURN" && r.View != nil:
		return r.View.RuleOID
	}
	return named(c.Rules(r))
}

// search finds the other objects by comparing their identities.
func (l locator) search(catalog string) (uint32, error) {
	if kind := kindOf(l.class); kind != nil && catalog != "pg_cast" && nameColumns[catalog] == "" && len(l.args) == 0 {
		return cmp.Or(l.ResolveNamed(l.class, l.path, l.names), &Entity{}).OID, nil
	}
	names, args := slices.Clone(l.names), slices.Clone(l.args)
	for _, list := range map[string][][]string{"pg_cast": {names, args}, "pg_amop": {args}, "pg_amproc": {args}}[catalog] {
		for i := range list {
			oid, err := l.typeNamed(list[i])
			if err != nil {
				return 0, err
			}
			list[i] = l.qualifiedType(oid)
		}
	}
	for _, oid := range l.candidates(catalog, names[len(names)-1]) {
		id := l.Identify(Address{Class: l.class, OID: oid})
		if !slices.Equal(id.Args, args) {
			continue
		}
		visible := func(name string) bool { return name == "pg_catalog" || slices.Contains(l.path, name) }
		if at := slices.IndexFunc(id.Names, visible); slices.Equal(id.Names, names) || at >= 0 && slices.Equal(slices.Delete(id.Names, at, at+1), names) {
			return oid, nil
		}
	}
	return 0, nil
}

// candidates returns the objects of the class whose last name may be that.
func (l locator) candidates(catalog, name string) (oids []uint32) {
	for _, x := range l.Entities(l.class) {
		oids = append(oids, x.OID)
	}
	switch catalog {
	case "pg_namespace":
		return []uint32{cmp.Or(l.Schema(name), &Schema{}).OID}
	case "pg_authid":
		return []uint32{cmp.Or(l.Role(name), &Role{}).OID}
	case "pg_database":
		return []uint32{cmp.Or(l.Database(name), &Database{}).OID}
	case "pg_tablespace":
		return []uint32{cmp.Or(l.Tablespace(name), &Tablespace{}).OID}
	case "pg_extension":
		oids = []uint32{cmp.Or(l.Extension(name), &Extension{}).OID}
	case "pg_default_acl":
		for _, d := range l.Defaults {
			oids = append(oids, d.OID)
		}
	}
	if !slices.Contains(syscat.Names, catalog) {
		return oids
	}
	columns := cmp.Or(nameColumns[catalog], memberColumns[catalog])
	for f := range l.builtinRows(catalog, columns) {
		if columns == "" || slices.Contains(f[1:], name) {
			oids = append(oids, fieldOID(f[0]))
		}
	}
	return oids
}
