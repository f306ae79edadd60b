package admin

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/settings"
	"polyreme/pgwire/pgerr"
)

const textConfigSetting = "default_text_search_config"

// AlterRoleSet plans ALTER ROLE … SET.
func (p Planner) AlterRoleSet(s *ast.AlterRoleSetStmt) *ddl.Change {
	var role, database uint32
	if s.Role != nil {
		p.checkReserved(s.Role.Name, "Cannot alter reserved roles.")
		if role = p.names.RoleOf(*s.Role).OID; role != p.names.Role().OID && p.hasRoleRules() {
			p.manageRole(p.names.RoleOf(*s.Role), "alter")
		} else if role != p.names.Role().OID {
			p.manage(p.names.RoleOf(*s.Role), "must be superuser to alter superusers", "permission denied")
		}
	}
	switch d := p.names.Catalog.Database(s.Database); {
	case d != nil && role != 0:
		database = d.OID
	case s.Database != "":
		database = p.database(s.Database).OID
	case role == 0 && !p.names.Role().Superuser:
		p.deny("must be superuser to alter settings globally")
	}
	shared := p.ddl.Edit.Shared()
	config := p.configured(shared.Config(database, role), s.Set, settings.ForRole)
	shared.Settings = slices.DeleteFunc(shared.Settings, func(c catalog.Settings) bool { return c.Database == database && c.Role == role })
	if len(config) > 0 {
		shared.Settings = append(shared.Settings, catalog.Settings{Database: database, Role: role, Config: config})
	}
	return p.ddl.Finish()
}

// AlterDatabaseSet plans ALTER DATABASE … SET.
func (p Planner) AlterDatabaseSet(s *ast.AlterDatabaseSetStmt) *ddl.Change {
	if strings.EqualFold(s.Set.Name, level.Setting) {
		return p.raiseLevel(p.database(s.Name), s.Set)
	}
	return p.AlterRoleSet(&ast.AlterRoleSetStmt{Database: s.Name, Set: s.Set})
}

// AlterSystem plans ALTER SYSTEM, which is about all nodes.
func (p Planner) AlterSystem(s *ast.AlterSystemStmt) *ddl.Change {
	if !p.names.Role().Superuser {
		p.deny("permission denied to set parameter \"%s\"", cmp.Or(s.Set.Name, "all"))
	}
	check := func(name, value string) (string, error) {
		value, err := settings.ForCluster(name, value)
		if err == nil && name == textConfigSetting {
			return p.names.Catalog.DefaultTextConfig(value, p.names.Options.SearchPath)
		}
		return value, err
	}
	before := p.names.Catalog.System
	p.ddl.Edit.Shared().System = settings.NoteArchive(before, p.configured(before, s.Set, check), s.Set.Name)
	return p.ddl.Finish()
}

// configured returns a list of name=value after SET or RESET.
func (p Planner) configured(list []string, set *ast.VariableSetStmt, check func(name, value string) (string, error)) []string {
	name := strings.ToLower(set.Name)
	if known := settings.Lookup(name); known != nil {
		name = known.Name
	}
	if !p.names.Role().Superuser {
		p.names.Check(-1, settings.ForAll(name))
	}
	list = slices.DeleteFunc(slices.Clone(list), func(item string) bool {
		had, _, _ := strings.Cut(item, "=")
		return had == name || set.Kind == ast.VarResetAll && !settings.IsRecord(had) && (p.names.Role().Superuser || settings.ForAll(had) == nil)
	})
	switch set.Kind {
	case ast.VarResetAll, ast.VarReset, ast.VarSetDefault:
		return list
	case ast.VarSetMulti, ast.VarSetSnapshot:
		p.fail(-1, pgerr.Unsupported("this form of SET is not supported here").WithHint("Write SET name = value."))
	}
	value, _, err := p.ddl.ValueToKeep(set)
	p.names.Check(-1, err)
	value, err = check(name, value)
	p.names.Check(-1, err)
	if name == textConfigSetting {
		p.checkTextConfig(value)
	}
	return append(list, name+"="+value)
}

// checkTextConfig tells the client of a configuration that does not exist. That is no error: it may be made later, or
// be in another database.
func (p Planner) checkTextConfig(value string) {
	if _, err := p.names.Catalog.DefaultTextConfig(value, p.names.Options.SearchPath); err != nil {
		p.names.Notice(pgerr.UndefinedObject, "text search configuration \"%s\" does not exist", value)
	}
}
