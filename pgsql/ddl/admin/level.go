package admin

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// raiseLevel plans ALTER DATABASE … SET polyreme.postgres_version. The file of the database follows before its next statement
// (catalog/level.go).
func (p Planner) raiseLevel(d *catalog.Database, set *ast.VariableSetStmt) *ddl.Change {
	to := level.V15
	value, unset, err := p.ddl.ValueToKeep(set)
	if err == nil && !unset {
		to, err = level.Parse(value)
	}
	switch p.names.Check(-1, err); {
	case to == d.Level:
	case d.Level.Has(to):
		p.fail(-1, pgerr.Unsupported("the level of database \"%s\" cannot be lowered from %s to %s", d.Name, d.Level, to).
			WithHint("Restore a dump of it into a database at level %s.", to))
	case d.OID < catalog.FirstUserOID && !p.names.Role().Superuser:
		p.fail(-1, pgerr.New(pgerr.InsufficientPrivilege, "permission denied to set parameter \"%s\"", level.Setting).
			WithDetail("The level of database \"%s\" concerns the whole cluster, so only a superuser may raise it.", d.Name))
	default:
		p.ddl.Edit.Shared().RaiseDatabase(d, to)
	}
	return p.ddl.Finish()
}
