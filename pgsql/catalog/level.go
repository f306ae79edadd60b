package catalog

import (
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/level"
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// The level of a database
//
// ALTER DATABASE may run in any database, so it changes only what all of them share: Database.Level. The database's own file follows
// by one entry (Raise), before the next statement runs there. Catalog.Level is that of the file, and is the one that statements go by.

// levelRelation has a row in polyreme_relation_version once the file is at level 18.
const levelRelation = 8

// levelSetting begins the row of polyreme_setting that has the level of a database, for which pg_database has no column.
const levelSetting = "level of "

// Level implements builtin.Catalog.
func (f *Functions) Level() level.Level { return f.Current().Level }

// RoleLevel is the level that decides about the rules for roles. With another in each database, a role could choose its powers by
// where it connects.
func (s *Shared) RoleLevel() level.Level { return s.DatabaseByOID(DatabaseOID).Level }

// RaiseDatabase gives a database a higher level, and the cluster the predefined roles of that level.
func (s *Shared) RaiseDatabase(d *Database, to level.Level) {
	if d.Level.Has(to) {
		return
	}
	d.Level = to
	for f := range syscat.Select18("pg_authid", "oid rolname") {
		if oid := fieldOID(f[0]); s.RoleByOID(oid) == nil {
			s.AddRoleWithOID(Role{OID: oid, Name: f[1], Inherit: true, ConnectionLimit: -1})
		}
	}
	for i := 0; d.OID == DatabaseOID && i < len(s.Members); i++ { // as pg_upgrade does: the old grantor may lack ADMIN OPTION
		m := &s.Members[i]
		m.Grantor, m.NoInherit = BootstrapUserOID, !s.Attributes(m.Member).Inherit
	}
}

// readLevel reads a row of polyreme_setting, after the databases, and tells whether it has the level of one.
func (s *Shared) readLevel(setting string) bool {
	rest, is := strings.CutPrefix(setting, levelSetting)
	if oid, major, _ := strings.Cut(rest, "="); is {
		if d := first(s.Databases, func(d *Database) bool { return oidText(d.OID) == oid }); d != nil {
			d.Level, _ = level.Parse(major) // the row was written from a level
		}
	}
	return is
}

// readLevel has the loader begin with the system's objects of the file's level, where its base has those of another.
func (l *loader) readLevel() error {
	at := level.V15
	err := l.query(`SELECT 1 FROM polyreme_relation_version WHERE relation = ?1`, []types.Value{number(levelRelation)}, func([]types.Value) error {
		at = level.V18
		return nil
	})
	if at != l.base.Level {
		l.base = emptyAt(at)
	}
	return err
}

// AwaitsRaise tells whether the database has got a higher level than its file has.
func (c *Catalog) AwaitsRaise() bool {
	d := c.Current()
	return d != nil && !c.Level.Has(d.Level)
}

// OIDsOfRaise returns how many OIDs Raise may need.
func (c *Catalog) OIDsOfRaise() (n uint32) {
	for _, r := range c.relations.all() {
		if r.Kind == KindTable && !r.System {
			n += uint32(len(r.Columns))
		}
	}
	return n + uint32(len(c.Types()))
}

// Raise returns the operations that bring the file to level 18. They are right only while the whole schema has the catalog's version.
// The tables keep their versions, because their rows mean what they did: transactions that are writing them go on.
func (c *Catalog) Raise(oids *OIDs) []Op {
	var w opWriter
	for _, column := range addedColumns {
		w.define(column.addSQL())
		w.change(column.fill())
	}
	for _, x := range c.Entities(PgSubscriptionOID) {
		w.change(setByOID("pg_subscription", x.OID, "suborigin", x.Subscription().origin()))
	}
	w.addRows18()
	for _, r := range c.namedNotNulls(oids) {
		w.change(InsertRow(r.table.name, r.table.columns, r.values...))
	}
	e := c.Edit()
	e.raiseGrants()
	w.ops = append(w.ops, e.Operations()...) // these make the next version of the schema
	w.setVersion(levelRelation)
	return w.ops
}

// namedNotNulls returns the rows of the constraints that the tables and domains get for NOT NULL.
func (c *Catalog) namedNotNulls(oids *OIDs) []row {
	raised := *c
	raised.Level = level.V18
	e := raised.Edit()
	e.Take(oids)
	for oid, r := range c.relations.all() {
		if r.Kind == KindTable && !r.System {
			e.Relation(oid)
		}
	}
	for _, t := range c.Types() {
		if t.NotNull && t.Extension == 0 {
			e.Type(t.OID)
		}
	}
	e.settleNotNulls()
	w := rowWriter{level: level.V18}
	for _, r := range sortedValues(e.relations) {
		for _, k := range r.NotNulls {
			w.constraint(r, k)
		}
	}
	for _, t := range sortedValues(e.types) {
		w.domainConstraint(t, t.NotNullBy)
	}
	slices.SortStableFunc(w.rows, byTable)
	return w.rows
}

// raiseGrants adds MAINTAIN to the privileges on tables, and has those on columns of the system follow their new numbers.
// It changes the version of the authority, on which every change of the schema that is in the making relies.
func (e *Edit) raiseGrants() {
	for oid, grants := range e.base.grants.all() {
		if r := e.base.RelationByOID(oid); r == nil || r.Object().Kind != acl.Table {
			continue
		}
		e.grants[oid] = nil
		for _, g := range grants {
			if is := system18()[oid]; is != nil && g.sub > 0 {
				column := is.Column(e.base.RelationByOID(oid).ColumnByNum(g.sub).Name)
				if column == nil {
					continue
				}
				g.sub = column.Num
			}
			g.list = g.list.WithMaintain()
			e.grants[oid] = append(e.grants[oid], g)
		}
	}
	defaults := slices.Clone(e.Defaults)
	for i, d := range defaults {
		if d.Kind == acl.Table {
			defaults[i].List = d.List.WithMaintain()
		}
	}
	e.SetDefaults(defaults)
}
