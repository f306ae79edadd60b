// Package admin plans the statements about roles, privileges, policies, databases and the settings of a
// cluster, and decides who may run them. They are changes of the schema, and parts of transactions.
package admin

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/authorize"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/define"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/ddl"
	"polyreme/pgwire/pgerr"
)

// Planner plans one.
type Planner struct{ authorize.Checker }

// Rename plans ALTER … RENAME of anything.
func (p Planner) Rename(s *ast.RenameStmt) *define.Change {
	switch p.Statement(s); s.Object {
	case ast.ObjectRole:
		p.renameRole(s.Names[0], s.NewName)
	case ast.ObjectDatabase:
		p.renameDatabase(s.Names[0], s.NewName)
	case ast.ObjectPolicy:
		p.checkPolicyName(p.NamedRelation(s.Rel), s.NewName)
		p.Edit.Relation(p.policy(s.Rel, s.Sub).OID).Name = s.NewName
	default:
		return p.Planner.Rename(s)
	}
	return p.Finish()
}

// AlterOwner plans ALTER … OWNER TO of anything but relations.
func (p Planner) AlterOwner(s *ast.AlterOwnerStmt) *define.Change {
	switch p.Statement(s); s.Object {
	case ast.ObjectDatabase:
		p.giveDatabase(p.database(s.Names[0]), p.RoleOf(s.NewOwner).OID)
	case ast.ObjectLargeObject:
		p.Become(p.RoleOf(s.NewOwner).OID)
		p.giveLargeObjects(p.largeObject(s.Names[0]), p.RoleOf(s.NewOwner).OID)
	default:
		return p.Planner.AlterOwner(s)
	}
	return p.Finish()
}

// Comment plans COMMENT ON anything.
func (p Planner) Comment(s *ast.CommentStmt) *define.Change {
	text := *cmp.Or(s.Comment, new(string))
	switch p.Statement(s); s.Object {
	case ast.ObjectRole:
		r := p.RoleOf(ast.RoleSpec{Name: s.Names[0]})
		p.manage(r, "must be superuser", "must have CREATEROLE privilege")
		p.comment(catalog.PgAuthIDOID, r.OID, text)
	case ast.ObjectDatabase:
		p.comment(catalog.PgDatabaseOID, p.database(s.Names[0]).OID, text)
	case ast.ObjectPolicy:
		n := len(s.Names) - 1
		p.Edit.SetComment(catalog.PgPolicyOID, p.policy(ddl.RangeVarOf(s.Names[:n]), s.Names[n]).OID, 0, text)
	default:
		return p.Planner.Comment(s)
	}
	return p.Finish()
}

func (p Planner) comment(class, oid uint32, text string) {
	s := p.Edit.Shared()
	if s.Comments = slices.DeleteFunc(s.Comments, func(c catalog.SharedComment) bool { return c.OID == oid && c.Class == class }); text != "" {
		s.Comments = append(s.Comments, catalog.SharedComment{OID: oid, Class: class, Text: text})
	}
}

// Drop plans DROP of anything in a database.
func (p Planner) Drop(s *ast.DropStmt) *define.Change {
	if p.Statement(s); s.Object != ast.ObjectPolicy {
		return p.Planner.Drop(s)
	}
	on, name := ddl.RangeVarOf(s.Owner), s.Names[0][0]
	switch table := p.FindRelation(on); {
	case s.MissingOk && table == nil:
		return p.skip("relation \"%s\"", on.Name)
	case s.MissingOk && p.findPolicy(table, name) == nil:
		return p.skip("policy \"%s\" for relation \"%s\"", name, strings.Join(s.Owner, "."))
	}
	p.Edit.DropRelation(p.policy(on, name).OID)
	return p.Finish()
}

func (p Planner) skip(format string, args ...any) *define.Change {
	p.Notice(pgerr.SuccessfulCompletion, format+" does not exist, skipping", args...)
	return p.Nothing()
}

func (p Planner) warn(code, format string, args ...any) {
	p.Notice(code, format, args...)
	p.Notices[len(p.Notices)-1].Severity = "WARNING"
}

// options returns those of a statement by name.
func (p Planner) options(list []ast.DefElem) map[string]ast.DefArg {
	all := map[string]ast.DefArg{}
	for _, o := range list {
		if _, twice := all[o.Name]; twice {
			p.Failf(o.Pos(), pgerr.SyntaxError, "conflicting or redundant options")
		}
		all[o.Name] = o.Arg
	}
	return all
}

func (p Planner) connectionLimit(arg ast.DefArg) int64 {
	n, ok := arg.(ast.DefInt)
	if !ok || n < -1 {
		p.Failf(-1, pgerr.InvalidParameterValue, "invalid connection limit: %v", arg)
	}
	return int64(n)
}
