package catalog

import (
	"cmp"
	"strings"

	"polyreme/pgsql/level"
	"polyreme/pgsql/rowedit"
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// authoritySQL makes the tables of our own that have what is shared, and privileges.
var authoritySQL = []string{
	`CREATE TABLE IF NOT EXISTS polyreme_shared (id INTEGER PRIMARY KEY, generation INTEGER, authority INTEGER, next_oid INTEGER, own INTEGER) STRICT`,
	`CREATE TABLE IF NOT EXISTS polyreme_file (oid INTEGER PRIMARY KEY, template INTEGER) STRICT`,
	`CREATE TABLE IF NOT EXISTS polyreme_setting (rid INTEGER PRIMARY KEY, setting TEXT) STRICT`,
	`CREATE TABLE IF NOT EXISTS polyreme_acl (rid INTEGER PRIMARY KEY, object INTEGER, class INTEGER, sub INTEGER, acl ANY, UNIQUE (object, class, sub)) STRICT`,
}

var (
	sharedState   = newTable("polyreme_shared", `id* generation authority next_oid own`)
	sharedFile    = newTable("polyreme_file", `oid* template`)
	sharedSetting = newTable("polyreme_setting", `setting*`)
	pgAuthID      = newTable("pg_authid", `oid* rolname rolsuper rolinherit rolcreaterole rolcreatedb rolcanlogin rolreplication
		rolbypassrls rolconnlimit rolpassword rolvaliduntil`)
	pgAuthMembers = newTable("pg_auth_members", `roleid* member* grantor admin_option`)
	pgDatabase    = newTable("pg_database", `oid* datdba datname datcollate datctype datistemplate datallowconn datconnlimit datacl
		encoding datlocprovider datfrozenxid datminmxid dattablespace daticulocale`)
	pgDBRoleSetting = newTable("pg_db_role_setting", `setdatabase* setrole* setconfig`)
	pgSHDescription = newTable("pg_shdescription", `objoid* classoid* description`)

	sharedTables = []*table{sharedState, sharedFile, pgTablespace, pgAuthID, pgAuthMembers, pgDatabase, pgDBRoleSetting, pgSHDescription, sharedSetting}
)

// addAuthority makes the tables of authoritySQL and their first row, unless they are there.
func (w *opWriter) addAuthority() {
	for _, definition := range authoritySQL {
		w.define(definition)
	}
	first := &rowedit.Edit{Table: sharedState.name, Action: rowedit.Insert, Set: []string{"generation", "authority", "next_oid", "own"}, Where: []string{"id"}}
	w.change(Op{Rows: first, Params: []types.Value{zero, zero, number(FirstUserOID), zero, number(1)}})
}

func (w *rowWriter) shared(s *Shared) {
	const utf8 = 6
	w.add(sharedState, cells{
		"id": number(1), "generation": number(s.generation), "authority": number(s.authority), "next_oid": number(s.nextOID), "own": number(s.own),
	})
	for _, f := range s.Files {
		w.add(sharedFile, cells{"oid": number(f.Database), "template": number(f.Template)})
	}
	for _, set := range s.System {
		w.add(sharedSetting, cells{"setting": text(set)})
	}
	for _, r := range s.Roles {
		w.add(pgAuthID, cells{
			"oid": number(r.OID), "rolname": text(r.Name), "rolsuper": flag(r.Superuser), "rolinherit": flag(r.Inherit),
			"rolcreaterole": flag(r.CreateRole), "rolcreatedb": flag(r.CreateDB), "rolcanlogin": flag(r.CanLogin),
			"rolreplication": flag(r.Replication), "rolbypassrls": flag(r.BypassRLS), "rolconnlimit": number(r.ConnectionLimit),
			"rolpassword": expr(r.Password), "rolvaliduntil": r.ValidUntil,
		})
	}
	w.memberships(s)
	for _, d := range s.Databases {
		w.add(pgDatabase, cells{
			"oid": number(d.OID), "datdba": number(d.Owner), "datname": text(d.Name), "datcollate": text(d.Collate), "datctype": text(d.CType),
			"datistemplate": flag(d.Template), "datallowconn": flag(d.AllowsConnections), "datconnlimit": number(d.ConnectionLimit),
			"datacl": types.ACLValue(d.ACL), "encoding": number(utf8), "datlocprovider": char(d.Provider), "datfrozenxid": zero, "datminmxid": zero,
			"dattablespace": number(d.DefaultTablespace()), "daticulocale": d.icuValue(),
		})
		if d.Level != level.V15 {
			w.add(sharedSetting, cells{"setting": text(levelSetting + oidText(d.OID) + "=" + d.Level.String())})
		}
	}
	for i := range s.Tablespaces {
		w.tablespace(&s.Tablespaces[i])
	}
	for _, c := range s.Settings {
		w.add(pgDBRoleSetting, cells{"setdatabase": number(c.Database), "setrole": number(c.Role), "setconfig": textArray(c.Config)})
	}
	for _, c := range s.Comments {
		w.add(pgSHDescription, cells{"objoid": number(c.OID), "classoid": number(c.Class), "description": text(c.Text)})
	}
}

// read is the inverse, for one row.
func (s *Shared) read(t *table, v []types.Value) {
	switch t {
	case sharedState:
		s.generation, s.authority, s.nextOID, s.own = v[1].Int64(), v[2].Int64(), oidOf(v[3]), oidOf(v[4])
	case sharedFile:
		s.Files = append(s.Files, File{oidOf(v[0]), oidOf(v[1])})
	case sharedSetting:
		if setting := stringOf(v[0]); !s.readLevel(setting) && !s.readMember(setting) {
			s.readSetting(setting)
		}
	case pgTablespace:
		s.Tablespaces = append(s.Tablespaces, Tablespace{OID: oidOf(v[0]), Name: stringOf(v[1]), Owner: oidOf(v[2]), ACL: types.ACLOf(v[3]), Options: textsOf(v[4])})
	case pgAuthID:
		s.Roles = append(s.Roles, Role{
			oidOf(v[0]), stringOf(v[1]), v[2].Bool(), v[3].Bool(), v[4].Bool(), v[5].Bool(), v[6].Bool(), v[7].Bool(), v[8].Bool(),
			v[9].Int64(), stringOf(v[10]), v[11],
		})
	case pgAuthMembers:
		s.Members = append(s.Members, Member{Role: oidOf(v[0]), Member: oidOf(v[1]), Grantor: oidOf(v[2]), Admin: v[3].Bool()})
	case pgDatabase:
		names := LocaleNames{charOf(v[10]), stringOf(v[3]), stringOf(v[4]), stringOf(v[14])}
		locale, _ := names.Locale(true) // it was tried before the row was written
		space := oidOf(v[13])
		if space == DefaultTablespaceOID {
			space = 0
		}
		s.Databases = append(s.Databases, Database{
			oidOf(v[0]), oidOf(v[1]), stringOf(v[2]), names, locale, v[5].Bool(), v[6].Bool(), v[7].Int64(), types.ACLOf(v[8]), space, level.V15,
		})
	case pgDBRoleSetting:
		s.Settings = append(s.Settings, Settings{oidOf(v[0]), oidOf(v[1]), textsOf(v[2])})
	case pgSHDescription:
		s.Comments = append(s.Comments, SharedComment{oidOf(v[0]), oidOf(v[1]), stringOf(v[2])})
	}
}

// all reads the rows of a table.
func (l *loader) all(t *table, row func([]types.Value)) error {
	return l.query("SELECT "+strings.Join(t.columns, ", ")+" FROM "+t.name+" ORDER BY rowid", nil, func(v []types.Value) error { row(v); return nil })
}

func (l *loader) readShared() (err error) {
	if l.sharedVersion = l.versions[SharedRelation]; l.sharedVersion == 0 {
		return nil
	}
	l.shared = new(Shared)
	merged := 0
	for _, t := range sharedTables {
		err = cmp.Or(err, l.all(t, func(v []types.Value) { l.shared.read(t, v) }))
		if t == pgAuthMembers {
			merged = len(l.shared.Members)
		}
	}
	if err == nil && l.shared.RoleLevel().Has(level.RoleRules) { // polyreme_setting has given all grants after these
		l.shared.Members = l.shared.Members[merged:]
	}
	return err
}

// firstShared is what a new cluster has.
func (c *Catalog) firstShared() *Shared {
	s := &Shared{nextOID: FirstUserOID}
	for _, t := range []*table{pgAuthID, pgAuthMembers, pgDatabase, pgTablespace, pgSHDescription} {
		for values := range systemRows(t, syscat.Select) {
			s.read(t, values)
		}
	}
	return s
}
