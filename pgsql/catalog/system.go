package catalog

import (
	"iter"
	"sync"

	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// system is what every database has from genesis: PostgreSQL's own relations,
// access methods, operator classes, collations and roles. It is never changed.
type system struct {
	schemas    []*Schema
	relations  []*Relation // tables and views, without the derived index relations
	methods    map[string]uint32
	methodName map[uint32]string
	opClasses  []OpClass
	classByOID map[uint32]*OpClass
	named      systemNamed
	domains    map[types.OID]domain
	// domainChecks are the definitions of the domains' constraints, plain and pretty.
	domainChecks map[uint32][2]string
}

type domain struct {
	name   string
	base   types.OID
	typmod int32
}

// OpClass is a row of pg_opclass.
type OpClass struct {
	OID     uint32
	Method  uint32
	Name    string
	Input   types.OID
	Default bool

	Extension string // that brings it, "" for none
}

// loadSystem reads the rows of syscat, once.
var loadSystem = sync.OnceValue(func() *system {
	s := &system{
		methods:    map[string]uint32{},
		methodName: map[uint32]string{},
		classByOID: map[uint32]*OpClass{},
		domains:    map[types.OID]domain{},

		domainChecks: map[uint32][2]string{},
	}
	s.readSchemas()
	s.readDomains()
	byOID := s.readClasses()
	s.readAttributes(byOID, syscat.Select)
	s.readConstraints(byOID)
	s.readIndexes(byOID)
	for f := range syscat.Select("views", "oid query") {
		r := byOID[fieldOID(f[0])]
		r.View = &View{SQL: systemQuery(r, f[1])}
	}
	s.readMethods()
	for _, r := range byOID { // in any order: each for itself
		if r.Kind == KindTable {
			completeSystemTable(r)
		}
	}
	return s
})

func (s *system) readSchemas() {
	for f := range syscat.Select("pg_namespace", "oid nspname nspowner") {
		oid := fieldOID(f[0])
		s.schemas = append(s.schemas, &Schema{OID: oid, Name: f[1], Owner: fieldOID(f[2]), System: oid != PublicOID})
	}
}

func (s *system) readDomains() {
	for f := range syscat.Select("pg_type", "typtype oid typname typbasetype typtypmod") {
		if f[0] == "d" {
			s.domains[types.OID(fieldOID(f[1]))] = domain{f[2], types.OID(fieldOID(f[3])), int32(fieldInt(f[4]))}
		}
	}
	for f := range syscat.Select("domain_checks", "oid plain pretty") {
		s.domainChecks[fieldOID(f[0])] = [2]string{f[1], f[2]}
	}
}

func (s *system) readClasses() map[uint32]*Relation {
	schemas := map[uint32]string{}
	for _, schema := range s.schemas {
		schemas[schema.OID] = schema.Name
	}
	byOID := map[uint32]*Relation{}
	for f := range syscat.Select("pg_class", "oid relname relnamespace reltype relowner relkind") {
		r := &Relation{
			OID: fieldOID(f[0]), Name: f[1], Schema: fieldOID(f[2]), RowType: fieldOID(f[3]),
			Owner: fieldOID(f[4]), Persistence: 'p', Kind: fieldChar(f[5]), System: true, Version: 1,
		}
		r.SchemaName = schemas[r.Schema]
		if r.Kind == KindTable {
			r.Physical = r.Name
			if r.OfLargeObjects() {
				r.Physical = TablePhysical(r.OID)
			} else if r.Schema != PgCatalogOID {
				r.Physical = r.SchemaName + "_" + r.Name
			}
		}
		byOID[r.OID] = r
		if r.Kind != KindIndex {
			s.relations = append(s.relations, r)
		}
	}
	return byOID
}

func (s *system) readAttributes(byOID map[uint32]*Relation, rows func(catalog, columns string) iter.Seq[[]string]) {
	for f := range rows("pg_attribute", "attrelid attnum attname atttypid atttypmod attnotnull attcollation") {
		r := byOID[fieldOID(f[0])]
		column := &Column{
			Num: int16(fieldInt(f[1])), Name: f[2], Type: types.OID(fieldOID(f[3])),
			Typmod: int32(fieldInt(f[4])), NotNull: fieldBool(f[5]), Collation: fieldOID(f[6]),
		}
		if d, ok := s.domains[column.Type]; ok {
			column.Type, column.Typmod = d.base, d.typmod
		}
		if r.Kind == KindTable {
			column.Physical = column.Name
		}
		r.Columns = append(r.Columns, column)
	}
}

func (s *system) readConstraints(byOID map[uint32]*Relation) {
	for f := range syscat.Select("pg_constraint", "conrelid oid conname contype conindid conkey") {
		r := byOID[fieldOID(f[0])]
		if r == nil {
			continue // of a domain
		}
		k := &Constraint{
			OID: fieldOID(f[1]), Name: f[2], Kind: fieldChar(f[3]), Index: fieldOID(f[4]), Validated: true, NoInherit: true,
		}
		for _, num := range fieldNumbers(f[5]) {
			k.Columns = append(k.Columns, int16(num))
		}
		r.Constraints = append(r.Constraints, k)
	}
}

func (s *system) readIndexes(byOID map[uint32]*Relation) {
	const columns = "indexrelid indrelid indisunique indisprimary indkey indcollation indclass indoption"
	for f := range syscat.Select("pg_index", columns) {
		relation, r := byOID[fieldOID(f[0])], byOID[fieldOID(f[1])]
		i := &Index{
			OID: relation.OID, Table: r.OID, Name: relation.Name, Method: "btree",
			Unique: fieldBool(f[2]), Primary: fieldBool(f[3]),
		}
		collations, classes, options := fieldNumbers(f[5]), fieldNumbers(f[6]), fieldNumbers(f[7])
		for n, num := range fieldNumbers(f[4]) {
			column := r.Columns[num-1]
			i.Columns = append(i.Columns, IndexColumn{
				Num: column.Num, Name: column.Name, Type: column.Type, Typmod: column.Typmod,
				Desc: options[n]&1 != 0, NullsFirst: options[n]&2 != 0,
				OpClass: uint32(classes[n]), Collation: uint32(collations[n]),
			})
		}
		for _, k := range r.Constraints {
			if k.Index == i.OID {
				i.Constraint = k.OID
			}
		}
		r.Indexes = append(r.Indexes, i)
	}
}

func (s *system) readMethods() {
	read := func(extension string, rows func(catalog, columns string) iter.Seq[[]string]) {
		for f := range rows("pg_am", "oid amname") {
			s.methods[f[1]] = fieldOID(f[0])
			s.methodName[fieldOID(f[0])] = f[1]
		}
		for f := range rows("pg_opclass", "oid opcmethod opcname opcintype opcdefault") {
			s.opClasses = append(s.opClasses, OpClass{
				OID: fieldOID(f[0]), Method: fieldOID(f[1]), Name: f[2], Input: types.OID(fieldOID(f[3])), Default: fieldBool(f[4]),
				Extension: extension,
			})
		}
	}
	read("", syscat.Select)
	for _, x := range syscat.Extensions() {
		read(x.Name, x.Select)
	}
	for i := range s.opClasses {
		s.classByOID[s.opClasses[i].OID] = &s.opClasses[i]
	}
}

// completeSystemTable gives a system table its rowid and its indexes' names.
func completeSystemTable(r *Relation) {
	r.RowID = RowIDColumn
	if len(r.Columns) > 0 && r.Columns[0].Name == "oid" {
		r.RowID = "oid"
	}
	for _, i := range r.Indexes {
		if servedIndex(r, i) {
			i.Physical = i.Name
		}
	}
}

// servedIndex tells whether the system index i exists in SQLite: not where it
// is the rowid, and not on tables that have no rows here.
func servedIndex(r *Relation, i *Index) bool {
	if len(i.Columns) == 1 && i.Columns[0].Name == "oid" {
		return false
	}
	switch r.Name {
	case "pg_aggregate", "pg_amop", "pg_amproc", "pg_attrdef", "pg_attribute", "pg_auth_members", "pg_authid",
		"pg_cast", "pg_class", "pg_collation", "pg_constraint", "pg_database", "pg_depend", "pg_description",
		"pg_enum", "pg_index", "pg_inherits", "pg_largeobject", "pg_namespace", "pg_opclass", "pg_operator", "pg_opfamily",
		"pg_proc", "pg_range", "pg_rewrite", "pg_sequence", "pg_shdescription", "pg_trigger", "pg_type":
		return true
	}
	return false
}

// Empty returns the schema of a database after Genesis.
var Empty = sync.OnceValue(func() *Catalog {
	c := newCatalog(1, FirstUserOID)
	c.comments.set(PublicOID, []comment{{class: PgNamespaceOID, text: "standard public schema"}})
	return c
})

// newCatalog returns a catalog with the system's objects.
func newCatalog(version uint64, nextOID uint32) *Catalog {
	s := loadSystem()
	c := &Catalog{
		Version: version, NextOID: nextOID, entities: newEntities(),
		schemas: make(map[uint32]*Schema, len(s.schemas)), grants: newVersioned[uint32, []grant](),
		relations: newVersioned[uint32, *Relation](), types: newVersioned[types.OID, *Type](),
		functions: newVersioned[uint32, *Function](), extensions: map[uint32]*Extension{}, functionNames: newVersionedBy[objectName, []*Function](objectName.compare),
		comments: newVersioned[uint32, []comment](), relationNames: newVersionedBy[objectName, *Relation](objectName.compare),
		typeNames: newVersionedBy[objectName, *Type](objectName.compare), constraintHome: newVersioned[uint32, uint32](),
		constraintUses: newVersionedBy[objectName, int](objectName.compare),
		dependents: dependents{
			referencing: newVersioned[uint32, []uint32](), viewsOver: newVersioned[uint32, []uint32](),
			ownedSequences: newVersioned[uint32, []uint32](), children: newVersioned[uint32, []uint32](),
		},
	}
	for _, schema := range s.schemas {
		c.schemas[schema.OID] = schema
	}
	for _, r := range s.relations {
		c.addRelation(r)
	}
	c.Shared = c.firstShared()
	c.deriveSchemas()
	return c
}

// OfLargeObjects tells whether r is one of the two catalogs whose rows change as those of users' tables do.
func (r *Relation) OfLargeObjects() bool {
	return r.OID == PgLargeObjectOID || r.OID == PgLargeObjectMetadataOID
}
