package catalog

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// Entity is an object that is nothing but its rows in the catalogs, such as an operator, a cast or a collation.
// What all have in common is here, so that they are found, renamed, given away and dropped in one way.
// A new kind needs a Definition and a row in entityKinds.
type Entity struct {
	Class, OID uint32
	Name       string // PairName where its kind has none
	Schema     uint32 // 0 where its kind is in none
	Owner      uint32 // 0 where its kind has none
	Version    uint64
	Definition Definition // it is replaced, never changed
}

// Definition is what only the entities of one kind have.
type Definition interface {
	// Needs returns the objects that the entity cannot be without.
	Needs() []Named
	row(w *rowWriter, x *Entity)
	describe(p *Printer, x *Entity) string
}

// scattered is a Definition that is not all in the row of its entity.
type scattered interface {
	readRest(l *loader, x *Entity) error
}

// entityKind says how the entities of a class are kept.
type entityKind struct {
	class uint32
	word  string
	reg   types.OID // the type whose values name one, or 0
	table *table
	read  func(v []types.Value) *Entity // the inverse of Definition.row, but for the class and the OID
}

var entityKinds = []entityKind{
	{PgOperatorOID, "operator", 0, pgOperator, readOperator},
	{PgCastOID, "cast", 0, pgCast, readCast},
	{PgStatisticExtOID, "statistics object", 0, pgStatisticExt, readStatistics},
	{PgCollationOID, "collation", types.RegcollationOID, pgCollation, readCollation},
	{PgTSDictOID, "text search dictionary", types.RegdictionaryOID, pgTSDict, readDictionary},
	{PgTSConfigOID, "text search configuration", types.RegconfigOID, pgTSConfig, readTextConfig},
	{PgEventTriggerOID, "event trigger", 0, pgEventTrigger, readEventTrigger},
	{PgForeignDataWrapperOID, "foreign-data wrapper", 0, pgForeignDataWrapper, readWrapper},
	{PgForeignServerOID, "server", 0, pgForeignServer, readServer},
	{PgUserMappingOID, "user mapping", 0, pgUserMapping, readUserMapping},
	{PgPublicationOID, "publication", 0, pgPublication, readPublication},
	{PgPublicationRelOID, "publication of", 0, pgPublicationRel, readPublished},
	{PgPublicationNamespaceOID, "publication of", 0, pgPublicationNamespace, readPublished},
	{PgSubscriptionOID, "subscription", 0, pgSubscription, readSubscription},
	{PgOpfamilyOID, "operator family", 0, pgOpfamily, readOperatorFamily},
	{PgOpclassOID, "operator class", 0, pgOpclass, readOperatorClass},
	{PgAmopOID, "operator", 0, pgAmop, readFamilyMember},
	{PgAmprocOID, "function", 0, pgAmproc, readFamilyMember},
	{PgAmOID, "access method", 0, pgAm, readTableMethod},
	{PgConversionOID, "conversion", 0, pgConversion, readConversion},
	{PgTSParserOID, "text search parser", 0, pgTSParser, readTextParser},
	{PgTSTemplateOID, "text search template", 0, pgTSTemplate, readTextTemplate},
}

// kindOf returns the kind with a class, or whose entities a reg* type names.
func kindOf(oid uint32) *entityKind {
	return first(entityKinds, func(k *entityKind) bool { return k.class == oid || uint32(k.reg) == oid })
}

// bornWith tells whether Catalog.Named knows the entities of the kind that every database has.
func (k *entityKind) bornWith() bool {
	return k.reg != 0 || k.class == PgConversionOID || k.class == PgTSParserOID || k.class == PgTSTemplateOID
}

// ClassWord is what messages call the entities of a class.
func ClassWord(class uint32) string { return kindOf(class).word }

func (k entityKind) readRow(v []types.Value) *Entity {
	x := k.read(v)
	x.Class, x.OID = k.class, oidOf(v[0])
	return x
}

// readInSchema reads the row of an entity in a catalog that begins with OID, name, schema and owner.
func readInSchema(v []types.Value, def Definition) *Entity {
	return &Entity{Name: stringOf(v[1]), Schema: oidOf(v[2]), Owner: oidOf(v[3]), Definition: def}
}

// entities are those of a catalog.
type entities struct {
	entityByOID  *versioned[uint32, *Entity]
	entityByName *versioned[objectName, []*Entity] // with the class in the place of the schema; in the order of OIDs
	// Overloads is the version of the newest operator, cast or publication. Each may give a statement another meaning.
	Overloads uint64
}

func newEntities() entities {
	return entities{entityByOID: newVersioned[uint32, *Entity](), entityByName: newVersionedBy[objectName, []*Entity](objectName.compare)}
}

// with returns the entities after some changes.
func (all entities) with(changed map[uint32]*Entity) entities {
	if len(changed) == 0 {
		return all
	}
	next := entities{entityByOID: all.entityByOID.next(), entityByName: all.entityByName.next()}
	for _, oid := range sortedKeys(changed) {
		if old := next.entityByOID.get(oid); old != nil {
			name := objectName{old.Class, old.Name}
			next.entityByOID.drop(oid)
			if rest := slices.DeleteFunc(slices.Clone(next.entityByName.get(name)), func(x *Entity) bool { return x == old }); len(rest) > 0 {
				next.entityByName.set(name, rest)
			} else {
				next.entityByName.drop(name)
			}
		}
		if x := changed[oid]; x != nil {
			list := append(slices.Clone(next.EntitiesNamed(x.Class, x.Name)), x)
			slices.SortFunc(list, func(a, b *Entity) int { return cmp.Compare(a.OID, b.OID) })
			next.entityByOID.set(oid, x)
			next.entityByName.set(objectName{x.Class, x.Name}, list)
		}
	}
	for _, x := range next.entityByOID.all() {
		if x.Overloads() || x.Class == PgPublicationOID {
			next.Overloads = max(next.Overloads, x.Version)
		}
	}
	return next
}

// Entity returns the entity oid, or nil.
func (all entities) Entity(oid uint32) *Entity { return all.entityByOID.get(oid) }

// EntitiesNamed returns those of a class with a name, in all schemas.
func (all entities) EntitiesNamed(class uint32, name string) []*Entity {
	return all.entityByName.get(objectName{class, name})
}

// Entities returns those of a class, or for 0 all, in the order of OIDs.
func (all entities) Entities(class uint32) (list []*Entity) {
	for _, x := range all.entityByOID.all() {
		if class == 0 || x.Class == class {
			list = append(list, x)
		}
	}
	return list
}

// Word is what messages call the kind of the entity.
func (x *Entity) Word() string { return ClassWord(x.Class) }

// Overloads tells whether the entity is an operator or a cast.
func (x *Entity) Overloads() bool { return x.Class == PgOperatorOID || x.Class == PgCastOID }

// Rival returns the entity that has the name of x in its schema, or nil. Operators differ by their operands, too,
// and operator classes and families by their access methods.
func (c *Catalog) Rival(x *Entity) *Entity {
	for _, other := range c.EntitiesNamed(x.Class, x.Name) {
		if op := x.Operator(); other.Schema == x.Schema && other.Method() == x.Method() && (op == nil || op.Operands == other.Operator().Operands) {
			return other
		}
	}
	return nil
}

// Describe is an entity in messages.
func (p *Printer) Describe(x *Entity) string { return x.Word() + " " + x.Definition.describe(p, x) }

// seesEntity tells whether the search path finds an entity by its bare name.
func (p *Printer) seesEntity(x *Entity) bool {
	for _, name := range p.Path {
		if s := p.Catalog.Schema(name); s != nil && name != OwnTemporary(p.Path) {
			there := *x
			there.Schema = s.OID
			if found := p.Catalog.Rival(&there); found != nil {
				return found.OID == x.OID
			}
		}
	}
	return false
}

// NewEntity adds an entity, and gives it its OID.
func (e *Edit) NewEntity(x Entity) *Entity {
	x.OID = e.NewOID()
	e.entities[x.OID] = &x
	return &x
}

// Entity returns the entity oid for change, or nil.
func (e *Edit) Entity(oid uint32) *Entity {
	if _, changed := e.entities[oid]; !changed && e.base.Entity(oid) != nil {
		e.entities[oid] = new(*e.base.Entity(oid))
	}
	return e.entities[oid]
}

// DropEntity drops an entity. What uses it is the caller's to drop.
func (e *Edit) DropEntity(x *Entity) {
	e.entities[x.OID] = nil
	e.dropComments(x.Class, x.OID)
	if x.Operator() != nil {
		e.unlinkOperator(x.OID)
	} else if x.Class == PgPublicationOID {
		e.dropPublished(x.OID)
	}
}

func (w *rowWriter) entity(x *Entity) {
	if x == nil {
		return
	}
	if x.Definition.row(w, x); x.Schema != 0 {
		w.depend(x.Class, x.OID, 0, PgNamespaceOID, x.Schema, 0, 'n')
	}
	for _, other := range x.Definition.Needs() {
		if other.OID >= FirstUserOID {
			w.depend(x.Class, x.OID, 0, other.Class, other.OID, 0, x.Dependency(other))
		}
	}
}

// Dependency is pg_depend.deptype for something that an entity needs. With any but 'n' it goes along without CASCADE.
func (x *Entity) Dependency(on Named) byte {
	m, member := x.Definition.(*FamilyMember)
	switch {
	case member && on.Class == PgOpclassOID:
		return 'i'
	case member && m.Class == 0, x.Class == PgOpclassOID && on.Class == PgOpfamilyOID:
		return 'a'
	}
	return 'n'
}

// needs writes that an object depends on some others, as far as these are not the system's.
func (w *rowWriter) needs(class, oid uint32, others []Named) {
	for _, other := range others {
		if other.OID >= FirstUserOID {
			w.depend(class, oid, 0, other.Class, other.OID, 0, 'n')
		}
	}
}

// readEntities reads the entities that have changed. Until now the new ones are taken for relations that are gone.
func (l *loader) readEntities() error {
	if len(l.entities) == 0 && !slices.Contains(slices.Collect(maps.Values(l.relations)), nil) {
		return nil
	}
	for _, kind := range entityKinds {
		err := l.changed(strings.Join(kind.table.columns, ", "), kind.table.name+" ON oid = relation AND oid >= 16384", func(v []types.Value) error {
			x := kind.readRow(v)
			x.Version, l.entities[x.OID] = l.versions[x.OID], x
			delete(l.relations, x.OID)
			if def, ok := x.Definition.(scattered); ok {
				return def.readRest(l, x)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// SystemHas tells whether one of the rows that every database has in a catalog has a name.
func SystemHas(catalog, column, name string) bool {
	if !slices.Contains(syscat.Names, catalog) {
		return false
	}
	for f := range syscat.Select(catalog, column) {
		if f[0] == name {
			return true
		}
	}
	return false
}
