package catalog

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// Address is an object of any kind, or with Sub a column.
type Address struct {
	Class, OID uint32
	Sub        int32
}

// Identity is what pg_identify_object and pg_identify_object_as_address say of an object.
// https://www.postgresql.org/docs/15/functions-info.html#FUNCTIONS-INFO-OBJECT-TABLE
type Identity struct {
	Type         string
	Schema, Name string // "" where it is in none, and where the two do not tell it from all others
	Text         string // "" where there is no such object
	Names, Args  []string
	Home         string // the schema that it is in, or that of the relation whose part it is
}

// objectTypes are the words for the objects of each catalog, as far as they do not depend on the object.
var objectTypes = map[string]string{
	"pg_am": "access method", "pg_amop": "operator of access method", "pg_amproc": "function of access method", "pg_attrdef": "default value",
	"pg_authid": "role", "pg_cast": "cast", "pg_class": "relation", "pg_collation": "collation", "pg_constraint": "constraint",
	"pg_conversion": "conversion", "pg_database": "database", "pg_default_acl": "default acl", "pg_event_trigger": "event trigger",
	"pg_extension": "extension", "pg_foreign_data_wrapper": "foreign-data wrapper", "pg_foreign_server": "server", "pg_language": "language",
	"pg_largeobject": "large object", "pg_namespace": "schema", "pg_opclass": "operator class", "pg_operator": "operator",
	"pg_opfamily": "operator family", "pg_parameter_acl": "parameter ACL", "pg_policy": "policy", "pg_proc": "routine", "pg_publication": "publication",
	"pg_publication_namespace": "publication namespace", "pg_publication_rel": "publication relation", "pg_rewrite": "rule",
	"pg_statistic_ext": "statistics object", "pg_subscription": "subscription", "pg_tablespace": "tablespace", "pg_transform": "transform",
	"pg_trigger": "trigger", "pg_ts_config": "text search configuration", "pg_ts_dict": "text search dictionary",
	"pg_ts_parser": "text search parser", "pg_ts_template": "text search template", "pg_type": "type", "pg_user_mapping": "user mapping",
}

// nameColumns are those with the names of the objects that the system and extensions have.
var nameColumns = map[string]string{
	"pg_am": "amname", "pg_conversion": "conname", "pg_opclass": "opcname opcmethod", "pg_opfamily": "opfname opfmethod",
	"pg_ts_parser": "prsname", "pg_ts_template": "tmplname",
}

// className is the name of the catalog that a class is, "" for none.
func (c *Catalog) className(class uint32) string {
	if r := c.RelationByOID(class); r != nil && r.Schema == PgCatalogOID {
		return r.Name
	}
	return ""
}

// Identify names an object so that no search path matters. Type is "" where the class is none.
func (c *Catalog) Identify(a Address) Identity {
	catalog := c.className(a.Class)
	id := Identity{Type: objectTypes[catalog]}
	switch x := c.Named(a.Class, a.OID); {
	case id.Type == "":
	case catalog == "pg_class":
		c.identifyRelation(&id, c.RelationByOID(a.OID), int16(a.Sub))
	case catalog == "pg_proc":
		c.identifyFunction(&id, a.OID)
	case catalog == "pg_type":
		c.identifyType(&id, types.OID(a.OID))
	case catalog == "pg_operator":
		c.identifyOperator(&id, a.OID)
	case catalog == "pg_cast":
		c.identifyCast(&id, a.OID)
	case catalog == "pg_default_acl":
		c.identifyDefaults(&id, a.OID)
	case x != nil:
		c.identifyEntity(&id, x)
	case catalog == "pg_amop" || catalog == "pg_amproc":
		if f, _ := c.builtinRow(catalog, memberColumns[catalog], a.OID); f != nil {
			c.identifyFamilyMember(&id, fieldOID(f[0]), f[1], types.OID(fieldOID(f[2])), types.OID(fieldOID(f[3])))
		}
	case nameColumns[catalog] != "":
		c.identifyBuiltin(&id, catalog, a.OID)
	default:
		c.identifyOther(&id, a)
	}
	return id
}

// place makes it that of an object with a name of its own, in a schema unless that is 0.
func (c *Catalog) place(id *Identity, schema uint32, name string) {
	id.Name, id.Text, id.Names = name, QuoteIdent(name), []string{name}
	if s := c.SchemaByOID(schema); s != nil {
		id.Schema = s.Name
		if _, temporary := TemporaryNumber(s.Name); temporary {
			id.Schema = TemporaryAlias
		}
		id.Home, id.Text, id.Names = id.Schema, QualifiedName(id.Schema, name), []string{id.Schema, name}
	}
}

func (c *Catalog) identifyEntity(id *Identity, x *Entity) {
	switch def := x.Definition.(type) {
	case *UserMapping:
		id.Names, id.Args = []string{c.MappedUser(x.Owner)}, []string{c.Entity(def.Server).Name}
		id.Text = QuoteIdent(id.Names[0]) + " on server " + id.Args[0]
	case *Published:
		member := Address{Class: PgClassOID, OID: def.Member}
		if x.Class == PgPublicationNamespaceOID {
			member.Class = PgNamespaceOID
		}
		id.Names, id.Args = c.Identify(member).Names, []string{c.Entity(def.Publication).Name}
		id.Text = c.Identify(member).Text + " in publication " + id.Args[0]
	case *FamilyMember:
		c.identifyFamilyMember(id, def.Family, strconv.Itoa(def.Number), def.Left, def.Right)
	default:
		if c.place(id, x.Schema, x.Name); x.Method() != 0 {
			id.using(x.Method())
		}
	}
}

// using adds the access method of an operator class or family.
func (id *Identity) using(method uint32) {
	name := AccessMethodName(method)
	id.Text, id.Names = id.Text+" USING "+name, append([]string{name}, id.Names...)
}

func (c *Catalog) identifyRelation(id *Identity, r *Relation, num int16) {
	if r == nil || r.On() != 0 {
		return
	}
	id.Type = r.Word()
	if c.place(id, r.Schema, r.Name); num == 0 {
		return
	}
	id.Type += " column"
	if column := r.ColumnByNum(num); column == nil {
		*id = Identity{Type: id.Type}
	} else {
		id.Text, id.Names = id.Text+"."+QuoteIdent(column.Name), append(id.Names, column.Name)
	}
}

// qualifiedType is format_type_be_qualified.
func (c *Catalog) qualifiedType(oid types.OID) string {
	if t := c.anyType(oid); t != nil && t.Kind == 'b' && t.Elem != 0 {
		return c.qualifiedType(t.Elem) + "[]"
	} else if t != nil {
		var id Identity
		c.place(&id, t.Schema, t.Name)
		return id.Text
	}
	text := types.FormatType(oid, types.TypmodUnknown)
	bare := strings.TrimSuffix(text, "[]")
	if types.SQLName(bare) == "" {
		return "pg_catalog." + text
	}
	return text
}

func (c *Catalog) qualifiedTypes(oids ...types.OID) (names []string) {
	for _, oid := range oids {
		names = append(names, c.qualifiedType(oid))
	}
	return names
}

func (c *Catalog) identifyType(id *Identity, oid types.OID) {
	if t := c.anyType(oid); t != nil {
		c.place(id, t.Schema, t.Name)
	} else if types.IsBuiltin(oid) {
		c.place(id, PgCatalogOID, types.ByOID(oid).Name)
	} else {
		return
	}
	id.Text = c.qualifiedType(oid)
	id.Names = []string{id.Text}
}

func (c *Catalog) identifyFunction(id *Identity, oid uint32) {
	f, ok := loadProcedures().byOID[oid]
	if own := c.Function(oid); own != nil {
		f = procedure{own.Name, own.SchemaOID, own.ArgTypes}
	} else if !ok {
		return
	}
	id.Type = "function"
	if fn := c.AnyFunction(oid); fn != nil {
		id.Type = cmp.Or(map[byte]string{'a': "aggregate", 'p': "procedure"}[fn.Kind], id.Type)
	}
	c.place(id, f.schema, f.name)
	id.Name, id.Args = "", c.qualifiedTypes(f.args...)
	id.Text += "(" + strings.Join(id.Args, ",") + ")"
}

func (c *Catalog) identifyOperator(id *Identity, oid uint32) {
	op, ok := loadProcedures().operators[oid]
	if x := c.Named(PgOperatorOID, oid); x != nil {
		op = procedure{x.Name, x.Schema, x.Operator().Operands[:]}
	} else if other := c.AnyOperator(oid); other != nil && c.Extension(other.Extension) != nil {
		op = procedure{other.Name, c.Extension(other.Extension).Schema, []types.OID{other.Left, other.Right}}
	} else if !ok {
		return
	}
	c.place(id, op.schema, op.name)
	left := "NONE"
	if op.args[0] != 0 {
		left = c.qualifiedType(op.args[0])
		id.Args = []string{left}
	}
	id.Name, id.Args = "", append(id.Args, c.qualifiedType(op.args[1]))
	id.Text = QuoteIdent(id.Schema) + "." + op.name + "(" + left + "," + c.qualifiedType(op.args[1]) + ")"
}

// castTypes returns those of any cast, or zeros.
func (c *Catalog) castTypes(oid uint32) (source, target types.OID) {
	if x := c.Named(PgCastOID, oid); x != nil {
		return x.Definition.(*Cast).Source, x.Definition.(*Cast).Target
	}
	if f, _ := c.builtinRow("pg_cast", "castsource casttarget", oid); f != nil {
		return types.OID(fieldOID(f[0])), types.OID(fieldOID(f[1]))
	}
	return 0, 0
}

func (c *Catalog) identifyCast(id *Identity, oid uint32) {
	if source, target := c.castTypes(oid); source != 0 {
		id.Names, id.Args = c.qualifiedTypes(source), c.qualifiedTypes(target)
		id.Text = "(" + id.Names[0] + " AS " + id.Args[0] + ")"
	}
}

// defaultWords are what default privileges are on.
var defaultWords = map[acl.Kind]string{
	acl.Table: "tables", acl.Sequence: "sequences", acl.Function: "functions", acl.Type: "types", acl.Schema: "schemas", acl.LargeObject: "large objects",
}

func (d *DefaultACL) letter() string { return strings.Replace(string(d.Kind), "s", "S", 1) }

func (c *Catalog) identifyDefaults(id *Identity, oid uint32) {
	d := first(c.Defaults, func(d *DefaultACL) bool { return d.OID == oid })
	if d == nil {
		return
	}
	id.Names, id.Args = []string{c.Attributes(d.Role).Name}, []string{d.letter()}
	id.Text = "for role " + QuoteIdent(id.Names[0])
	if s := c.SchemaByOID(d.Schema); s != nil {
		id.Text, id.Names = id.Text+" in schema "+QuoteIdent(s.Name), append(id.Names, s.Name)
	}
	id.Text += " on " + defaultWords[d.Kind]
}

// builtinRows yields the OID and some more columns of the rows that the system and the installed extensions have in a
// catalog, each with its schema.
func (c *Catalog) builtinRows(catalog, columns string) iter.Seq2[[]string, uint32] {
	return func(yield func([]string, uint32) bool) {
		for f := range syscat.Select(catalog, "oid "+columns) {
			if !yield(f, PgCatalogOID) {
				return
			}
		}
		for _, x := range syscat.Extensions() {
			if installed := c.Extension(x.Name); installed != nil {
				for f := range x.Select(catalog, "oid "+columns) {
					if !yield(f, installed.Schema) {
						return
					}
				}
			}
		}
	}
}

// builtinRow returns some columns of one of them, or nil.
func (c *Catalog) builtinRow(catalog, columns string, oid uint32) (fields []string, schema uint32) {
	for f, schema := range c.builtinRows(catalog, columns) {
		if f[0] == oidText(oid) {
			return slices.Clone(f[1:]), schema
		}
	}
	return nil, 0
}

func (c *Catalog) identifyBuiltin(id *Identity, catalog string, oid uint32) {
	f, schema := c.builtinRow(catalog, nameColumns[catalog], oid)
	if f == nil {
		return
	} else if catalog == "pg_am" {
		schema = 0
	}
	if c.place(id, schema, f[0]); len(f) > 1 {
		id.using(fieldOID(f[1]))
	}
}

// memberColumns say which operator or function of which family a row is.
var memberColumns = map[string]string{
	"pg_amop": "amopfamily amopstrategy amoplefttype amoprighttype", "pg_amproc": "amprocfamily amprocnum amproclefttype amprocrighttype",
}

func (c *Catalog) identifyFamilyMember(id *Identity, of uint32, number string, left, right types.OID) {
	family := c.Identify(Address{Class: PgOpfamilyOID, OID: of})
	id.Names, id.Args = append(family.Names, number), c.qualifiedTypes(left, right)
	id.Text = strings.Fields(id.Type)[0] + " " + number + " (" + strings.Join(id.Args, ", ") + ") of " + family.Text
}

// identifyOther is for what is in no schema, and for the parts of relations and domains.
func (c *Catalog) identifyOther(id *Identity, a Address) {
	switch on, name, column := c.partOf(a); {
	case on != nil && column != 0:
		c.identifyRelation(id, on, column)
		id.Type, id.Schema, id.Name, id.Text = "default value", "", "", "for "+id.Text
	case on != nil:
		c.place(id, on.Schema, on.Name)
		id.Name, id.Text, id.Names = "", QuoteIdent(name)+" on "+id.Text, append(id.Names, name)
		if a.Class == PgConstraintOID {
			id.Type = "table constraint"
		} else if id.Schema = ""; a.Class == PgRewriteOID {
			id.Home = ""
		}
	case a.Class == PgConstraintOID:
		if t, k := c.DomainCheck(a.OID); k != nil {
			c.identifyType(id, t.OID)
			id.Type, id.Name, id.Text, id.Args = "domain constraint", "", QuoteIdent(k.Name)+" on "+id.Text, []string{k.Name}
		}
	case a.Class == PgAuthIDOID && c.RoleByOID(a.OID) != nil:
		c.place(id, 0, c.RoleByOID(a.OID).Name)
	case a.Class == PgLargeObjectOID && a.OID != 0:
		id.Text, id.Names = oidText(a.OID), []string{oidText(a.OID)}
	case c.Object(a.Class, a.OID) != nil:
		c.place(id, 0, c.Object(a.Class, a.OID).Name)
	case a.Class == PgExtensionOID:
		if f, _ := c.builtinRow("pg_extension", "extname", a.OID); f != nil {
			c.place(id, 0, f[0])
		}
	}
}

// partOf returns the relation of a constraint, trigger, rule or policy with its name, or of a default with its column.
func (c *Catalog) partOf(a Address) (on *Relation, name string, column int16) {
	switch r := c.RelationByOID(a.OID); {
	case a.Class == PgConstraintOID:
		if r, k := c.ConstraintByOID(a.OID); k != nil {
			return r, k.Name, 0
		}
	case a.Class == PgTriggerOID:
		r := cmp.Or(c.RelationByOID(c.constraintHome.get(a.OID)), &Relation{})
		if t := first(r.Triggers, func(t **Trigger) bool { return (*t).OID == a.OID }); t != nil {
			return r, (*t).Name, 0
		}
	case r != nil && (a.Class == PgPolicyOID && r.Policy != nil || a.Class == PgRewriteOID && r.Rule != nil):
		return c.RelationByOID(r.On()), r.Name, 0
	case a.OID != 0 && (a.Class == PgRewriteOID || a.Class == PgAttrdefOID):
		for _, r := range c.relations.all() {
			if a.Class == PgRewriteOID && r.View != nil && r.View.RuleOID == a.OID {
				return r, "_RETURN", 0
			}
			if at := slices.IndexFunc(r.Columns, func(c *Column) bool { return c.DefaultOID == a.OID }); a.Class == PgAttrdefOID && at >= 0 {
				return r, "", r.Columns[at].Num
			}
		}
	}
	return nil, "", 0
}
