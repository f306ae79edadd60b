package catalog

import (
	"regexp"
	"slices"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The predefined roles. https://www.postgresql.org/docs/15/predefined-roles.html
const (
	MonitorRole       uint32 = 3373
	ReadAllStatsRole  uint32 = 3375
	SignalBackendRole uint32 = 4200
	CheckpointRole    uint32 = 4544
	DatabaseOwnerRole uint32 = 6171
	readAllDataRole   uint32 = 6181
	writeAllDataRole  uint32 = 6182
	maintainRole      uint32 = 6337
)

// PgLanguageOID is the class of languages.
const PgLanguageOID uint32 = 2612

// Object is something that has an owner, and privileges unless it has no kind.
type Object struct {
	Class, OID    uint32
	Sub           int16 // a column
	Kind          acl.Kind
	Word, Name    string // for messages
	Owner, Schema uint32
}

// Object describes a relation as such.
func (r *Relation) Object() *Object {
	o := &Object{PgClassOID, r.OID, 0, acl.Table, r.Word(), r.Name, r.Owner, r.Schema}
	if r.Kind == KindSequence {
		o.Kind = acl.Sequence
	}
	return o
}

// Column is one of a relation.
func (o Object) Column(num int16) *Object {
	o.Sub, o.Kind = num, acl.Column
	return &o
}

// Denied is the error of who lacks a privilege.
func (o *Object) Denied() *pgerr.Error {
	return pgerr.New(pgerr.InsufficientPrivilege, "permission denied for %s %s", o.Word, o.Name)
}

// Object finds one, or returns nil. An array stands for the type of its elements.
func (c *Catalog) Object(class, oid uint32) *Object {
	o := &Object{Class: class, OID: oid, Owner: BootstrapUserOID}
	switch class {
	case PgClassOID:
		if r := c.RelationByOID(oid); r != nil && r.On() == 0 {
			return r.Object()
		}
	case PgNamespaceOID:
		if s := c.schemas[oid]; s != nil {
			o.Kind, o.Word, o.Name, o.Owner = acl.Schema, "schema", s.Name, s.Owner
		}
	case PgDatabaseOID:
		if d := c.DatabaseByOID(oid); d != nil {
			o.Kind, o.Word, o.Name, o.Owner = acl.Database, "database", d.Name, d.Owner
		}
	case PgTablespaceOID:
		if t := c.TablespaceByOID(oid); t != nil {
			o.Kind, o.Word, o.Name, o.Owner = acl.Tablespace, "tablespace", t.Name, t.Owner
		}
	case PgExtensionOID:
		if x := c.extensions[oid]; x != nil {
			o.Word, o.Name, o.Owner = "extension", x.Name, x.Owner
		}
	case PgProcOID:
		if f := c.Function(oid); f != nil {
			o.Kind, o.Word, o.Name, o.Owner, o.Schema = acl.Function, f.Word(), f.Name, f.Owner, f.SchemaOID
		} else if f := builtin.FunctionByOID(types.OID(oid)); f != nil && oid < FirstUserOID {
			o.Kind, o.Word, o.Name = acl.Function, "function", f.Name
		}
	case PgTypeOID:
		if t := c.TypeByOID(types.OID(oid)); t != nil && t.Elem != 0 && t.Kind == 'b' {
			return c.Object(class, uint32(t.Elem))
		} else if t != nil && t.Kind == 'm' && c.Level.Has(level.Multiranges) {
			ranges, _ := types.RangeKin(t.OID)
			return c.Object(class, uint32(ranges))
		} else if t != nil {
			o.Kind, o.Word, o.Name, o.Owner, o.Schema = acl.Type, "type", t.Name, t.Owner, t.Schema
		} else if types.IsBuiltin(types.OID(oid)) {
			o.Kind, o.Word, o.Name = acl.Type, "type", types.FormatType(types.OID(oid), -1)
		}
	case PgLanguageOID:
		for _, name := range sortedKeys(languages()) {
			if languages()[name] == oid {
				o.Kind, o.Word, o.Name = acl.Language, "language", name
			}
		}
	default:
		if x := c.Named(class, oid); x != nil && x.Owner != 0 {
			o.Word, o.Name, o.Owner, o.Schema = x.Word(), x.Name, x.Owner, x.Schema
			o.Kind = map[uint32]acl.Kind{PgForeignDataWrapperOID: acl.Wrapper, PgForeignServerOID: acl.Server}[class]
			if o.Kind == acl.Server {
				o.Word = "foreign server"
			}
		}
	}
	if o.Name == "" {
		return nil
	}
	return o
}

// LanguageOID returns that of a language, 0 for none.
func LanguageOID(name string) uint32 { return languages()[name] }

// Owned returns the objects with an OID of Edit.Changed, nil if none has it.
func (c *Catalog) Owned(oid uint32) (o *Object) {
	if oid < FirstUserOID {
		return c.Object(PgNamespaceOID, oid)
	}
	if x := c.Entity(oid); x != nil {
		return c.Object(x.Class, oid)
	}
	for _, class := range []uint32{PgClassOID, PgNamespaceOID, PgProcOID, PgTypeOID, PgExtensionOID} {
		if o == nil {
			o = c.Object(class, oid)
		}
	}
	return o
}

// Of the system's relations and functions all are for everybody, but for these.
var reserved = regexp.MustCompile(`^(lo_(im|ex)port|_pg_(foreign|user).*|pg_(authid|shadow|statistic(_ext_data)?|largeobject|user_mapping|subscription|` +
	`config|(hba|ident)_file_.*|(show_all_)?file_settings|.*(shmem_allocations|memory_contexts)|(show_)?replication_origin_.*|ls_.*|read_.*file|stat_(file|reset.*)|reload_conf|create_restore_point))$`)

// Some of these are for pg_monitor, and some for pg_read_all_stats.
var (
	ofMonitors   = regexp.MustCompile(`^pg_ls_\w+dir$`)
	ofStatistics = regexp.MustCompile(`^pg_(get_)?(shmem_allocations(_numa)?|backend_memory_contexts|aios)$`)
)

// ACL returns the privileges on an object.
func (c *Catalog) ACL(o *Object) acl.List {
	if own := c.ownACL(o); own != nil && *own != nil {
		return *own
	}
	if g := first(c.grants.get(o.OID), o.has); g != nil {
		return g.list
	}
	list, all := o.Kind.Default(c.Level, o.Owner), acl.Item{Grantor: o.Owner}
	switch {
	case o.OID >= FirstUserOID:
	case o.Kind == acl.Function && (ofMonitors.MatchString(o.Name) || o.Name == "pg_current_logfile" && c.Level.Has(level.Catalogs)):
		return list[1:].With(acl.Item{Grantee: MonitorRole, Grantor: o.Owner, Rights: acl.Execute})
	case o.Kind == acl.Function && ofStatistics.MatchString(o.Name):
		return list[1:].With(acl.Item{Grantee: ReadAllStatsRole, Grantor: o.Owner, Rights: acl.Execute})
	case o.Kind == acl.Table && ofStatistics.MatchString(o.Name):
		all.Grantee, all.Rights = ReadAllStatsRole, acl.Select
	case o.Kind == acl.Function && reserved.MatchString(o.Name):
		return list[1:]
	case o.Kind == acl.Table && !reserved.MatchString(o.Name), c.showsSubscriptions(o):
		all.Rights = acl.Select
	case o.Kind == acl.Schema && o.OID != PgToastOID:
		all.Rights = acl.Usage
	}
	return list.With(all)
}

// Rights returns what a role may do with an object.
func (c *Catalog) Rights(role uint32, o *Object) acl.Rights {
	if c.Attributes(role).Superuser {
		return ^acl.Rights(0)
	}
	if _, temporary := TemporaryNumber(o.Name); temporary && o.Kind == acl.Schema {
		return acl.Usage | acl.Create
	}
	roles := c.Inherited(role)
	has := c.ACL(o).Of(roles, o.Owner)
	reads, writes := slices.Contains(roles, readAllDataRole), slices.Contains(roles, writeAllDataRole)
	if o.Kind == acl.Schema && (reads || writes) {
		has |= acl.Usage
	}
	if o.Class == PgClassOID && reads {
		has |= acl.Select
	}
	if o.Class == PgClassOID && writes {
		has |= acl.Insert | acl.Update | acl.Delete
	}
	if o.Kind == acl.Table && c.Level.Has(level.Maintain) && slices.Contains(roles, maintainRole) {
		has |= acl.Maintain
	}
	if o.Class == PgClassOID && o.OID < FirstUserOID {
		has &^= acl.Insert | acl.Update | acl.Delete | acl.Truncate
	}
	return has
}

// MayMaintain tells whether a role may vacuum, analyze, reindex, cluster and refresh a relation. For an index it asks about the table.
func (c *Catalog) MayMaintain(role uint32, o *Object) bool {
	if i := c.Index(o.OID); i != nil && o.Class == PgClassOID {
		o = c.RelationByOID(i.Table).Object()
	}
	if o.Kind == acl.Table && c.Level.Has(level.Maintain) {
		return c.Rights(role, o)&acl.Maintain != 0
	}
	return c.ActsAs(role, o.Owner) || o.Kind == acl.Schema && c.Level.Has(level.Maintain) && slices.Contains(c.Inherited(role), maintainRole)
}

// May tells whether a role has one of some privileges on a relation, or on each of some columns; of none
// any column will do.
func (c *Catalog) May(role uint32, r *Relation, one acl.Rights, columns []int16) bool {
	o := r.Object()
	lacks := func(num int16) bool { return c.Rights(role, o.Column(num))&one == 0 }
	switch {
	case c.Rights(role, o)&one != 0:
		return true
	case len(columns) > 0:
		return !slices.ContainsFunc(columns, lacks)
	}
	return slices.ContainsFunc(r.Columns, func(column *Column) bool { return !lacks(column.Num) })
}

// Usable returns the schemas of a search path without those that a role may not use.
func (c *Catalog) Usable(role uint32, path []string) []string {
	return slices.DeleteFunc(slices.Clone(path), func(name string) bool {
		s := c.Schema(name)
		return s != nil && c.Rights(role, c.Object(PgNamespaceOID, s.OID))&acl.Usage == 0
	})
}

// Holding is why a role cannot be dropped.
type Holding struct {
	*Object
	Owns bool // else privileges on it name the role
}

// Holdings returns those of a role in this database, and the databases and tablespaces themselves.
func (c *Catalog) Holdings(role uint32) (all []Holding) {
	note := func(o *Object) {
		if o.Owner == role {
			all = append(all, Holding{o, true})
		}
	}
	noteShared := func(o *Object) {
		if note(o); o.Owner != role && c.ownACL(o).Names(role) {
			all = append(all, Holding{Object: o})
		}
	}
	for _, d := range c.Databases {
		noteShared(c.Object(PgDatabaseOID, d.OID))
	}
	for _, t := range c.Tablespaces {
		noteShared(c.Object(PgTablespaceOID, t.OID))
	}
	for _, s := range c.Schemas() {
		if _, temporary := TemporaryNumber(s.Name); !temporary {
			note(c.Owned(s.OID))
		}
	}
	for _, x := range c.Extensions() {
		note(c.Owned(x.OID))
	}
	for _, r := range c.relations.all() {
		if r.Index == nil && r.On() == 0 {
			note(r.Object())
		}
	}
	for _, t := range c.types.all() {
		if (t.Kind != 'b' || t.Form != nil) && t.Relation == 0 && (t.Kind != 'm' || !c.Level.Has(level.Multiranges)) {
			note(c.Object(PgTypeOID, uint32(t.OID)))
		}
	}
	for oid, f := range c.functions.all() {
		if f.Extension == 0 {
			note(c.Object(PgProcOID, oid))
		}
	}
	for _, x := range c.Entities(0) {
		if x.Owner != 0 {
			note(c.Owned(x.OID))
		}
	}
	for oid, grants := range c.grants.all() {
		for _, g := range grants {
			if o := g.object(c, oid); o != nil && o.Owner != role && g.list.Names(role) {
				all = append(all, Holding{Object: o})
			}
		}
	}
	return all
}
