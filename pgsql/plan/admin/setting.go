package admin

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/define"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/routine"
	"polyreme/pgsql/settings"
	"polyreme/pgwire/pgerr"
)

// AlterRoleSet plans ALTER ROLE … SET.
func (p Planner) AlterRoleSet(s *ast.AlterRoleSetStmt) *define.Change {
	var role, database uint32
	if s.Role != nil {
		p.checkReserved(s.Role.Name, "Cannot alter reserved roles.")
		if role = p.RoleOf(*s.Role).OID; role != p.Role().OID {
			p.manage(p.RoleOf(*s.Role), "must be superuser to alter superusers", "permission denied")
		}
	}
	switch d := p.Catalog.Database(s.Database); {
	case d != nil && role != 0:
		database = d.OID
	case s.Database != "":
		database = p.database(s.Database).OID
	case role == 0 && !p.Role().Superuser:
		p.Deny("must be superuser to alter settings globally")
	}
	shared := p.Edit.Shared()
	config := p.configured(shared.Config(database, role), s.Set, settings.ForRole)
	shared.Settings = slices.DeleteFunc(shared.Settings, func(c catalog.Settings) bool { return c.Database == database && c.Role == role })
	if len(config) > 0 {
		shared.Settings = append(shared.Settings, catalog.Settings{Database: database, Role: role, Config: config})
	}
	return p.Finish()
}

// AlterDatabaseSet plans ALTER DATABASE … SET.
func (p Planner) AlterDatabaseSet(s *ast.AlterDatabaseSetStmt) *define.Change {
	return p.AlterRoleSet(&ast.AlterRoleSetStmt{Database: s.Name, Set: s.Set})
}

// AlterSystem plans ALTER SYSTEM, which is about all nodes.
func (p Planner) AlterSystem(s *ast.AlterSystemStmt) *define.Change {
	if !p.Role().Superuser {
		p.Deny("permission denied to set parameter \"%s\"", cmp.Or(s.Set.Name, "all"))
	}
	p.Edit.Shared().System = p.configured(p.Catalog.System, s.Set, settings.ForCluster)
	return p.Finish()
}

// configured returns a list of name=value after SET or RESET.
func (p Planner) configured(list []string, set *ast.VariableSetStmt, check func(name, value string) (string, error)) []string {
	name := strings.ToLower(set.Name)
	if known := settings.Lookup(name); known != nil {
		name = known.Name
	}
	if !p.Role().Superuser {
		p.Check(-1, settings.ForAll(name))
	}
	list = slices.DeleteFunc(slices.Clone(list), func(item string) bool {
		had, _, _ := strings.Cut(item, "=")
		return had == name || set.Kind == ast.VarResetAll && (p.Role().Superuser || settings.ForAll(had) == nil)
	})
	switch set.Kind {
	case ast.VarResetAll, ast.VarReset, ast.VarSetDefault:
		return list
	case ast.VarSetMulti, ast.VarSetCurrent, ast.VarSetSnapshot:
		p.Fail(-1, pgerr.Unsupported("this form of SET is not supported here").WithHint("Write SET name = value."))
	}
	value, _, err := routine.SettingValue(set)
	p.Check(-1, err)
	value, err = check(name, value)
	p.Check(-1, err)
	return append(list, name+"="+value)
}
