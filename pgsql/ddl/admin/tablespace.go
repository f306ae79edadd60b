package admin

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// CreateTablespace plans CREATE TABLESPACE. The location is only kept.
func (p Planner) CreateTablespace(s *ast.CreateTablespaceStmt) *ddl.Change {
	p.ddl.NeedSuperuser("create tablespace \""+s.Name+"\"", "Must be superuser to create a tablespace.")
	shared := p.ddl.Edit.Shared()
	t := catalog.Tablespace{OID: shared.NewOID(), Owner: p.names.RoleOf(s.Owner).OID, Name: s.Name, Location: path.Clean(s.Location)}
	switch inPlace, _ := p.names.Options.Setting("allow_in_place_tablespaces"); {
	case strings.Contains(s.Location, "'"):
		p.failf(-1, pgerr.InvalidName, "tablespace location cannot contain single quotes")
	case s.Location == "" && inPlace == "on":
		t.Location = fmt.Sprint("pg_tblspc/", t.OID)
	case !path.IsAbs(s.Location):
		p.failf(-1, pgerr.InvalidObjectDefinition, "tablespace location must be an absolute path")
	}
	p.checkTablespaceName(s.Name)
	t.Options = p.ddl.TablespaceOptions(nil, &ast.AlterTableCmd{Kind: ast.ATSetOptions, Options: s.Options})
	shared.Tablespaces = append(shared.Tablespaces, t)
	return p.ddl.Finish()
}

func (p Planner) checkTablespaceName(name string) {
	if strings.HasPrefix(name, "pg_") {
		p.fail(-1, pgerr.New(pgerr.ReservedName, "unacceptable tablespace name \"%s\"", name).WithDetail("The prefix \"pg_\" is reserved for system tablespaces."))
	} else if p.names.Catalog.Tablespace(name) != nil {
		p.failf(-1, pgerr.DuplicateObject, "tablespace \"%s\" already exists", name)
	}
}

// tablespace returns one of the current role's, for change.
func (p Planner) tablespace(name string) *catalog.Tablespace {
	oid := p.ddl.Tablespace(name).OID
	p.own(p.names.Catalog.Object(catalog.PgTablespaceOID, oid))
	return p.ddl.Edit.Shared().TablespaceByOID(oid)
}

// AlterTablespace plans SET (…) and RESET (…).
func (p Planner) AlterTablespace(s *ast.AlterTablespaceStmt) *ddl.Change {
	t := p.tablespace(s.Name)
	t.Options = p.ddl.TablespaceOptions(t.Options, &s.Cmd)
	return p.ddl.Finish()
}

func (p Planner) renameTablespace(from, to string) *ddl.Change {
	if !p.names.Catalog.ActsAs(p.names.Role().OID, p.ddl.Tablespace(from).Owner) {
		p.deny("permission denied for tablespace %s", from)
	}
	p.checkTablespaceName(to)
	p.tablespace(from).Name = to
	return p.ddl.Finish()
}

func (p Planner) giveTablespace(t *catalog.Tablespace, to uint32) {
	if p.become(to); t.ACL != nil {
		t.ACL = t.ACL.Handed(t.Owner, to)
	}
	t.Owner = to
}

// dropTablespace plans DROP TABLESPACE. What other databases have in it is for the session to find out.
func (p Planner) dropTablespace(s *ast.DropStmt) *ddl.Change {
	name := s.Names[0][0]
	if s.MissingOk && p.names.Catalog.Tablespace(name) == nil {
		return p.skip("tablespace \"%s\"", name)
	}
	t, shared := *p.tablespace(name), p.ddl.Edit.Shared()
	if t.OID < catalog.FirstUserOID {
		p.deny("permission denied for tablespace %s", name)
	}
	p.names.Check(-1, CheckEmpty(p.names.Catalog, p.names.Options.SearchPath, &t))
	p.ddl.Restrict(errNotEmpty(&t), catalog.Need{Class: catalog.PgTablespaceOID, OID: t.OID})
	shared.Tablespaces = slices.DeleteFunc(shared.Tablespaces, func(other catalog.Tablespace) bool { return other.OID == t.OID })
	p.comment(catalog.PgTablespaceOID, t.OID, "")
	return p.ddl.Finish()
}

func errNotEmpty(t *catalog.Tablespace) *pgerr.Error {
	return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "tablespace \"%s\" is not empty", t.Name)
}

// CheckEmpty tells why a database, or what it has, keeps a tablespace from being dropped.
func CheckEmpty(cat *catalog.Catalog, path []string, t *catalog.Tablespace) error {
	inside := cat.InTablespace(t.OID)
	var partitioned []string
	for _, r := range inside {
		if r.Key != nil {
			partitioned = append(partitioned, "tablespace for "+r.Word()+" "+cat.RelationName(r, path))
		}
	}
	switch {
	case partitioned != nil:
		return pgerr.New(pgerr.DependentObjectsStillExist, "tablespace \"%s\" cannot be dropped because some objects depend on it", t.Name).
			WithDetail("%s", strings.Join(partitioned, "\n"))
	case inside != nil || slices.ContainsFunc(cat.Databases, func(d catalog.Database) bool { return d.Tablespace == t.OID }):
		return errNotEmpty(t)
	}
	return nil
}

// placeDatabase gives a database its default tablespace.
func (p Planner) placeDatabase(d *catalog.Database, name string) {
	t := p.ddl.Tablespace(name)
	switch {
	case t.OID == d.DefaultTablespace():
		return
	case d.OID == p.names.Catalog.Current().OID:
		p.failf(-1, pgerr.ObjectInUse, "cannot change the tablespace of the currently open database")
	case t.OID == catalog.GlobalTablespaceOID:
		p.failf(-1, pgerr.InvalidParameterValue, "pg_global cannot be used as default tablespace")
	}
	p.names.Require(acl.Create, catalog.PgTablespaceOID, t.OID)
	if d.Tablespace = t.OID; t.OID == catalog.DefaultTablespaceOID {
		d.Tablespace = 0
	}
}
