package catalog

import (
	"cmp"
	"slices"

	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
)

// Publications say which changes the plugin pgoutput sends.
// https://www.postgresql.org/docs/15/logical-replication-publication.html

// The classes of publications, and of their members.
const (
	PgPublicationOID          uint32 = 6104
	PgPublicationRelOID       uint32 = 6106
	PgPublicationNamespaceOID uint32 = 6237
)

// Publication is the definition of one.
type Publication struct {
	AllTables, Insert, Update, Delete, Truncate bool
	ViaRoot                                     bool // publish_via_partition_root
	Generated                                   bool // publish_generated_columns = stored
}

// Published is the definition of a member: a table, or the tables of a schema.
type Published struct {
	Publication, Member uint32
	Where               string  // PostgreSQL expression text, "" for all rows
	Columns             []int16 // nil for all
}

// Published returns the definition of an entity that is such, else nil.
func (x *Entity) Published() *Published {
	m, _ := x.Definition.(*Published)
	return m
}

// Published returns the tables and schemas of a publication or, for the OID of a table or a schema, its memberships.
func (c *Catalog) Published(oid uint32) []*Entity {
	return slices.DeleteFunc(c.Entities(0), func(x *Entity) bool {
		m := x.Published()
		return m == nil || m.Publication != oid && m.Member != oid
	})
}

// PublishedTable returns the membership of a table in a publication, or nil.
func (c *Catalog) PublishedTable(publication, table uint32) *Published {
	return cmp.Or(c.Rival(&Entity{Class: PgPublicationRelOID, Name: PairName(publication, table)}), &Entity{}).Published()
}

// Publishable tells whether a relation can be in a publication.
func (r *Relation) Publishable() bool {
	return r.Word() == "table" && !r.System && r.Persistence == 'p'
}

// PublishedAs returns the table whose row filter and columns hold for a table in a publication: itself or, with
// publish_via_partition_root, the topmost one above it that is a member. It returns nil for one that is not published.
func (c *Catalog) PublishedAs(publication *Entity, r *Relation) (as *Relation) {
	def := publication.Definition.(*Publication)
	for table := r; r.Publishable(); table = c.RelationByOID(table.Parents[0]) {
		if def.AllTables || c.PublishedTable(publication.OID, table.OID) != nil ||
			c.Rival(&Entity{Class: PgPublicationNamespaceOID, Name: PairName(publication.OID, table.Schema)}) != nil {
			as = table
		}
		if table.Bound == nil {
			break
		}
	}
	if as != nil && !def.ViaRoot {
		return r
	}
	return as
}

// PublishedPart returns the row filter and the columns with which a publication has a table. It has all of a table whose schema it has.
func (c *Catalog) PublishedPart(publication *Entity, r *Relation) *Published {
	m := c.PublishedTable(publication.OID, r.OID)
	if m == nil || c.Rival(&Entity{Class: PgPublicationNamespaceOID, Name: PairName(publication.OID, r.Schema)}) != nil {
		return &Published{}
	}
	return m
}

// IdentityIndex returns the index that tells the rows of a table apart for replication, or nil.
func (r *Relation) IdentityIndex() *Index {
	for _, i := range r.Indexes {
		if r.ReplicaIdentity == 0 && i.IsPrimary() && !i.Deferrable || r.ReplicaIdentity == 'i' && i.Identifies {
			return i
		}
	}
	return nil
}

// dropPublished drops what goes with a publication, a table or a schema.
func (e *Edit) dropPublished(oid uint32) {
	for _, x := range e.base.Published(oid) {
		e.DropEntity(x)
	}
}

var (
	pgPublication          = newTable("pg_publication", `oid* pubname pubowner puballtables pubinsert pubupdate pubdelete pubtruncate pubviaroot`)
	pgPublication18        = &table{pgPublication.name, append(slices.Clip(pgPublication.columns), "pubgencols"), pgPublication.key}
	pgPublicationRel       = newTable("pg_publication_rel", `oid* prpubid prrelid prqual prattrs`)
	pgPublicationNamespace = newTable("pg_publication_namespace", `oid* pnpubid pnnspid`)
)

// Needs implements Definition.
func (*Publication) Needs() []Named { return nil }

func (p *Publication) row(w *rowWriter, x *Entity) {
	t, values := pgPublication, cells{
		"oid": number(x.OID), "pubname": text(x.Name), "pubowner": number(x.Owner), "puballtables": flag(p.AllTables), "pubinsert": flag(p.Insert),
		"pubupdate": flag(p.Update), "pubdelete": flag(p.Delete), "pubtruncate": flag(p.Truncate), "pubviaroot": flag(p.ViaRoot),
	}
	if w.level.Has(level.Catalogs) {
		t, values["pubgencols"] = pgPublication18, char(map[bool]byte{false: 'n', true: 's'}[p.Generated])
	}
	w.add(t, values)
}

func (p *Publication) readRest(l *loader, x *Entity) error {
	if !l.base.Level.Has(level.Catalogs) {
		return nil
	}
	return l.query("SELECT pubgencols FROM pg_publication WHERE oid = ?1", []types.Value{number(x.OID)}, func(v []types.Value) error {
		p.Generated = charOf(v[0]) == 's'
		return nil
	})
}

func readPublication(v []types.Value) *Entity {
	return &Entity{Name: stringOf(v[1]), Owner: oidOf(v[2]), Definition: &Publication{v[3].Bool(), v[4].Bool(), v[5].Bool(), v[6].Bool(), v[7].Bool(), v[8].Bool(), false}}
}

func (*Publication) describe(_ *Printer, x *Entity) string { return x.Name }

// Needs implements Definition. A member goes with its publication, table or schema without a word.
func (*Published) Needs() []Named { return nil }

// Values returns prqual and prattrs.
func (m *Published) Values() (where, columns types.Value) {
	if m.Columns != nil {
		columns = vector(m.Columns)
	}
	return expr(m.Where), columns
}

func (m *Published) row(w *rowWriter, x *Entity) {
	w.depend(x.Class, x.OID, 0, PgPublicationOID, m.Publication, 0, 'a')
	if x.Class == PgPublicationNamespaceOID {
		w.add(pgPublicationNamespace, cells{"oid": number(x.OID), "pnpubid": number(m.Publication), "pnnspid": number(m.Member)})
		w.depend(x.Class, x.OID, 0, PgNamespaceOID, m.Member, 0, 'a')
		return
	}
	where, columns := m.Values()
	w.add(pgPublicationRel, cells{"oid": number(x.OID), "prpubid": number(m.Publication), "prrelid": number(m.Member), "prqual": where, "prattrs": columns})
	w.depend(x.Class, x.OID, 0, PgClassOID, m.Member, 0, 'a')
	for _, num := range m.Columns {
		w.depend(x.Class, x.OID, 0, PgClassOID, m.Member, num, 'n')
	}
}

func readPublished(v []types.Value) *Entity {
	m := &Published{Publication: oidOf(v[1]), Member: oidOf(v[2])}
	if len(v) > 3 {
		m.Where, m.Columns = stringOf(v[3]), shortsOf(v[4])
	}
	return &Entity{Name: PairName(m.Publication, m.Member), Definition: m}
}

func (m *Published) describe(p *Printer, x *Entity) string {
	in := " in publication " + p.Catalog.Entity(m.Publication).Name
	if x.Class == PgPublicationNamespaceOID {
		return "schema " + p.Catalog.SchemaByOID(m.Member).Name + in
	}
	return p.describeRelation(p.Catalog.RelationByOID(m.Member), 0) + in
}

// Sends tells whether a publication has a column of a table for which it has no list.
func (p *Publication) Sends(c *Column) bool {
	return c.Generated == 0 || c.Generated != Virtual && p.Generated
}

// Unlisted returns the columns that a publication has of a table for which it has no list.
func (p *Publication) Unlisted(r *Relation) *Published {
	all := &Published{Columns: []int16{}}
	for _, c := range r.LiveColumns() {
		if p.Sends(c) {
			all.Columns = append(all.Columns, c.Num)
		}
	}
	return all
}
