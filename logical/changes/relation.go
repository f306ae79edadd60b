package changes

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
)

// Relation is a table as it was defined when a record was written: a consumer may read the record days later. The file keeps it as JSON, so
// the names of the fields are part of the format.
type Relation struct {
	Number       int64 `json:"-"` // by which records name this version of the table
	OID          uint32
	Schema, Name string
	Partitioned  bool `json:",omitempty"`
	Identity     byte // relreplident
	Columns      []Column
	Publications []Publication `json:",omitempty"`
}

// Column is one of a Relation that has not been dropped.
type Column struct {
	Name     string
	Num      int16
	Type     types.OID // of its values
	Declared types.OID // that type, or a domain over it
	Typmod   int32
	// TypeName is format_type of Declared without the typmod, and FullTypeName with it. Both lack TypeSchema.
	TypeSchema, TypeName, FullTypeName string
	// BaseSchema and BaseName are those of Type in pg_type.
	BaseSchema, BaseName string
	Enum                 []types.EnumValue `json:",omitempty"` // of Type, or of its elements

	Key, Primary       bool `json:",omitempty"` // it is in the replica identity, and in the primary key
	Generated, NotNull bool `json:",omitempty"`
}

// Publication is what one that has a table says of it.
type Publication struct {
	Name                             string
	Insert, Update, Delete, Truncate bool
	// Root, if not nil, is the partitioned table under whose name the changes are published.
	Root    *Relation `json:",omitempty"`
	Columns []string  `json:",omitempty"` // nil for all that are not generated
	Where   string    `json:",omitempty"`
}

// Describe returns the Relation of a table, or nil if its changes are not decoded: it is temporary, unlogged, a materialized view or the system's.
func Describe(cat *catalog.Catalog, table uint32) *Relation {
	r := cat.RelationByOID(table)
	if r == nil || !r.Publishable() {
		return nil
	}
	d := describeColumns(cat, r)
	for _, x := range cat.Entities(catalog.PgPublicationOID) {
		if as := cat.PublishedAs(x, r); as != nil {
			d.Publications = append(d.Publications, describePublication(cat, x, r, as))
		}
	}
	slices.SortFunc(d.Publications, func(a, b Publication) int { return cmp.Compare(a.Name, b.Name) })
	return d
}

func describePublication(cat *catalog.Catalog, x *catalog.Entity, table, as *catalog.Relation) Publication {
	def := x.Definition.(*catalog.Publication)
	p := Publication{Name: x.Name, Insert: def.Insert, Update: def.Update, Delete: def.Delete, Truncate: def.Truncate}
	if as != table {
		p.Root = describeColumns(cat, as)
	} else if table.Key != nil && !def.ViaRoot { // its partitions are published, each by itself
		p.Truncate = false
	}
	limits := cat.PublishedPart(x, as)
	columns := limits.Columns
	if columns == nil && slices.ContainsFunc(as.LiveColumns(), func(c *catalog.Column) bool { return c.Generated != 0 && def.Sends(c) }) {
		columns = def.Unlisted(as).Columns
	}
	for _, num := range columns {
		p.Columns = append(p.Columns, as.ColumnByNum(num).Name)
	}
	p.Where = limits.Where
	return p
}

func describeColumns(cat *catalog.Catalog, r *catalog.Relation) *Relation {
	d := &Relation{OID: r.OID, Schema: r.SchemaName, Name: r.Name, Partitioned: r.Key != nil, Identity: cmp.Or(r.ReplicaIdentity, 'd')}
	identity, primary := cmp.Or(r.IdentityIndex(), &catalog.Index{}), cmp.Or(r.DeclaredPrimaryKey(), &catalog.Constraint{})
	for _, c := range r.LiveColumns() {
		declared, typmod := c.Type, c.Typmod
		if c.Domain != 0 {
			declared, typmod = c.Domain, -1
		}
		schema, _ := typeName(cat, declared)
		printer := catalog.Printer{Catalog: cat, Path: []string{schema, "pg_catalog"}}
		column := Column{
			Name: c.Name, Num: c.Num, Type: c.Type, Declared: declared, Typmod: c.Typmod,
			TypeSchema: schema, TypeName: printer.TypeName(declared, types.TypmodUnknown), FullTypeName: printer.TypeName(declared, typmod),
			Key:     d.Identity == 'f' || slices.ContainsFunc(identity.Columns, func(key catalog.IndexColumn) bool { return key.Num == c.Num }),
			Primary: slices.Contains(primary.Columns, c.Num), Generated: c.Generated != 0, NotNull: c.NotNull,
		}
		column.BaseSchema, column.BaseName = typeName(cat, c.Type)
		if t := cat.TypeByOID(cmp.Or(types.ElemOf(c.Type), c.Type)); t != nil && t.Enum != nil {
			column.Enum = t.Enum.Values
		}
		d.Columns = append(d.Columns, column)
	}
	return d
}

// typeName returns the schema and the name that a type has in pg_type.
func typeName(cat *catalog.Catalog, oid types.OID) (schema, name string) {
	if t := cat.TypeByOID(oid); t != nil && cat.SchemaByOID(t.Schema) != nil {
		return cat.SchemaByOID(t.Schema).Name, t.Name
	} else if t := types.ByOID(oid); t != nil {
		name = t.Name
	}
	return "pg_catalog", name
}

// Env returns an environment in which the table's enums have the labels that they had then.
func (r *Relation) Env(now *types.Env) *types.Env {
	env, enums := *now, map[types.OID]*types.Enum{}
	for _, c := range r.Columns {
		if c.Enum != nil {
			enums[cmp.Or(types.ElemOf(c.Type), c.Type)] = types.NewEnum(c.Enum)
		}
	}
	env.Enum = func(oid types.OID) *types.Enum {
		if e := enums[oid]; e != nil || now.Enum == nil {
			return e
		}
		return now.Enum(oid)
	}
	return &env
}
