// Package admin plans the statements about roles, privileges, policies, databases and the settings of a
// cluster, and decides who may run them. They are changes of the schema, and parts of transactions.
// It also decides who may run the statements that pgsql/ddl plans (authorize.go).
package admin

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// Planner plans one statement about roles, privileges or databases, and checks for any statement about
// the schema that the current role may run it.
type Planner struct {
	ddl   *ddl.Planner
	names *lookup.Names
}

// New returns a planner that adds to the change that d makes.
func New(d *ddl.Planner) Planner { return Planner{ddl: d, names: d.Names()} }

// DDL returns the planner that holds the change.
func (p Planner) DDL() *ddl.Planner { return p.ddl }

// fail raises err at a byte offset of the statement, or at none for -1.
func (p Planner) fail(pos int, err *pgerr.Error) { p.names.Fail(pos, err) }

// failf raises a new error.
func (p Planner) failf(pos int, code, format string, args ...any) {
	p.fail(pos, pgerr.New(code, format, args...))
}

// Rename plans ALTER … RENAME of anything.
func (p Planner) Rename(s *ast.RenameStmt) *ddl.Change {
	if s.Object == ast.ObjectTablespace {
		return p.renameTablespace(s.Names[0], s.NewName)
	}
	switch p.Authorize(s); s.Object {
	case ast.ObjectRole:
		p.renameRole(s.Names[0], s.NewName)
	case ast.ObjectDatabase:
		p.renameDatabase(s.Names[0], s.NewName)
	case ast.ObjectPolicy:
		p.checkPolicyName(p.names.NamedRelation(s.Rel), s.NewName)
		p.ddl.Edit.Relation(p.policy(s.Rel, s.Sub).OID).Name = s.NewName
	default:
		return p.ddl.Rename(s)
	}
	return p.ddl.Finish()
}

// AlterOwner plans ALTER … OWNER TO of anything but relations.
func (p Planner) AlterOwner(s *ast.AlterOwnerStmt) *ddl.Change {
	switch p.Authorize(s); s.Object {
	case ast.ObjectDatabase:
		p.giveDatabase(p.database(s.Names[0]), p.names.RoleOf(s.NewOwner).OID)
	case ast.ObjectTablespace:
		p.giveTablespace(p.tablespace(s.Names[0]), p.names.RoleOf(s.NewOwner).OID)
	case ast.ObjectLargeObject:
		to := p.names.RoleOf(s.NewOwner).OID
		p.become(to)
		p.changeLargeObject(s.Names[0], 0, func(o *ddl.LargeObject, _ uint32) { giveLargeObject(o, to) })
	default:
		return p.ddl.AlterOwner(s)
	}
	return p.ddl.Finish()
}

// Comment plans COMMENT ON anything.
func (p Planner) Comment(s *ast.CommentStmt) *ddl.Change {
	text := *cmp.Or(s.Comment, new(string))
	switch p.Authorize(s); s.Object {
	case ast.ObjectRole:
		r := p.names.RoleOf(ast.RoleSpec{Name: s.Names[0]})
		if p.hasRoleRules() {
			p.manageComment(r)
		} else {
			p.manage(r, "must be superuser", "must have CREATEROLE privilege")
		}
		p.comment(catalog.PgAuthIDOID, r.OID, text)
	case ast.ObjectDatabase:
		p.comment(catalog.PgDatabaseOID, p.database(s.Names[0]).OID, text)
	case ast.ObjectTablespace:
		p.comment(catalog.PgTablespaceOID, p.tablespace(s.Names[0]).OID, text)
	case ast.ObjectLargeObject:
		p.commentLargeObject(s.Names[0], text)
	case ast.ObjectPolicy:
		n := len(s.Names) - 1
		p.ddl.SetComment(catalog.PgPolicyOID, p.policy(ddl.RangeVarOf(s.Names[:n]), s.Names[n]).OID, 0, text)
	default:
		return p.ddl.Comment(s)
	}
	return p.ddl.Finish()
}

func (p Planner) comment(class, oid uint32, text string) {
	s := p.ddl.Edit.Shared()
	if s.Comments = slices.DeleteFunc(s.Comments, func(c catalog.SharedComment) bool { return c.OID == oid && c.Class == class }); text != "" {
		s.Comments = append(s.Comments, catalog.SharedComment{OID: oid, Class: class, Text: text})
	}
}

// Drop plans DROP of anything but roles and databases.
func (p Planner) Drop(s *ast.DropStmt) *ddl.Change {
	if p.Authorize(s); s.Object == ast.ObjectTablespace {
		return p.dropTablespace(s)
	} else if s.Object != ast.ObjectPolicy {
		return p.ddl.Drop(s)
	}
	on, name := ddl.RangeVarOf(s.Owner), s.Names[0][0]
	switch table := p.names.FindRelation(on); {
	case s.MissingOk && table == nil:
		return p.skip("relation \"%s\"", on.Name)
	case s.MissingOk && p.findPolicy(table, name) == nil:
		return p.skip("policy \"%s\" for relation \"%s\"", name, strings.Join(s.Owner, "."))
	}
	p.ddl.Edit.DropRelation(p.policy(on, name).OID)
	return p.ddl.Finish()
}

func (p Planner) skip(format string, args ...any) *ddl.Change {
	p.names.Notice(pgerr.SuccessfulCompletion, format+" does not exist, skipping", args...)
	return p.ddl.Nothing()
}

// options returns those of a statement by name.
func (p Planner) options(list []ast.DefElem) map[string]ast.DefArg {
	all := map[string]ast.DefArg{}
	for _, o := range list {
		if _, twice := all[o.Name]; twice {
			p.failf(o.Pos(), pgerr.SyntaxError, "conflicting or redundant options")
		}
		all[o.Name] = o.Arg
	}
	return all
}

func (p Planner) connectionLimit(arg ast.DefArg) int64 {
	n, ok := arg.(ast.DefInt)
	if !ok || n < -1 {
		p.failf(-1, pgerr.InvalidParameterValue, "invalid connection limit: %v", arg)
	}
	return int64(n)
}

// SecurityLabel fails as it does in a PostgreSQL without a label provider. These are libraries in C.
func (p Planner) SecurityLabel(s *ast.SecurityLabelStmt) *ddl.Change {
	if s.Provider != "" {
		p.failf(-1, pgerr.InvalidParameterValue, "security label provider \"%s\" is not loaded", s.Provider)
	}
	p.failf(-1, pgerr.InvalidParameterValue, "no security label providers have been loaded")
	return nil
}
