package admin

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// databasesMax bounds the files that a snapshot has open at once.
const databasesMax = 2000

// database returns one of the current role's, for change.
func (p Planner) database(name string) *catalog.Database {
	d := p.ddl.Edit.Shared().Database(name)
	if d == nil {
		p.failf(-1, pgerr.InvalidCatalogName, "database \"%s\" does not exist", name)
	}
	p.own(p.names.Catalog.Object(catalog.PgDatabaseOID, d.OID))
	return d
}

func (p Planner) mayCreate(verb string) {
	if me := p.names.Role(); !me.Superuser && !me.CreateDB {
		p.deny("permission denied to %s database", verb)
	}
}

func (p Planner) checkDatabaseName(name string) {
	if p.names.Catalog.Database(name) != nil {
		p.failf(-1, "42P04", "database \"%s\" already exists", name)
	}
}

// CheckNewDatabase tells why one that comes by other means than CREATE DATABASE cannot have a name.
func CheckNewDatabase(s *catalog.Shared, name string) error {
	const nameBytesMax = 63
	switch {
	case name == "" || len(name) > nameBytesMax || !utf8.ValidString(name) || strings.ContainsRune(name, 0):
		return pgerr.New(pgerr.InvalidName, "the name of a database is text of 1 to %d bytes", nameBytesMax)
	case s.Database(name) != nil:
		return pgerr.New("42P04", "database \"%s\" already exists", name)
	case len(s.Databases) >= databasesMax:
		return pgerr.New(pgerr.ProgramLimitExceeded, "a cluster can have at most %d databases", databasesMax)
	}
	return nil
}

// CreateDatabase plans CREATE DATABASE. The state machine copies the template's file.
func (p Planner) CreateDatabase(s *ast.CreatedbStmt) *ddl.Change {
	shared, name := p.ddl.Edit.Shared(), "template1"
	if given := p.options(s.Options)["template"]; given != nil {
		name = fmt.Sprint(given)
	}
	p.mayCreate("create")
	template := p.names.Catalog.Database(name)
	switch {
	case template == nil:
		p.failf(-1, pgerr.InvalidCatalogName, "template database \"%s\" does not exist", name)
	case !template.Template && !p.names.Catalog.ActsAs(p.names.Role().OID, template.Owner):
		p.deny("permission denied to copy database \"%s\"", name)
	case len(shared.Databases) >= databasesMax:
		p.failf(-1, pgerr.ProgramLimitExceeded, "a cluster can have at most %d databases", databasesMax)
	}
	d := catalog.Database{OID: shared.NewOID(), Owner: p.names.Role().OID, Name: s.Name, AllowsConnections: true, ConnectionLimit: -1}
	d.Tablespace, d.Level = template.Tablespace, template.Level
	for _, o := range s.Options {
		p.createOption(&d, o)
	}
	p.setLocale(&d, template, p.options(s.Options))
	p.become(d.Owner)
	p.checkDatabaseName(s.Name)
	shared.Databases, shared.Files = append(shared.Databases, d), append(shared.Files, catalog.File{Database: d.OID, Template: template.File()})
	return p.ddl.Finish()
}

// fixed are the options of which there is one value here, in its spellings.
var fixed = map[string][]string{
	"encoding": {"UTF8", "UTF-8", "UNICODE", "6"}, "strategy": {"FILE_COPY", "WAL_LOG"},
}

func (p Planner) createOption(d *catalog.Database, o ast.DefElem) {
	switch value := fmt.Sprint(o.Arg); {
	case o.Arg == nil, o.Name == "template", slices.Contains(localeOptions, o.Name), slices.Contains(fixed[o.Name], strings.ToUpper(value)):
	case o.Name == "owner":
		d.Owner = p.names.RoleOf(ast.RoleSpec{Name: value}).OID
	default:
		p.alterOption(d, o)
	}
}

func (p Planner) alterOption(d *catalog.Database, o ast.DefElem) {
	switch flag := map[string]*bool{"is_template": &d.Template, "allow_connections": &d.AllowsConnections}[o.Name]; {
	case flag != nil:
		v, err := types.ParseText(types.BoolOID, -1, fmt.Append(nil, o.Arg), nil)
		if *flag = v.Bool(); err != nil {
			p.failf(-1, pgerr.SyntaxError, "%s requires a Boolean value", o.Name)
		}
	case o.Name == "tablespace":
		p.placeDatabase(d, fmt.Sprint(o.Arg))
	case o.Name == "connection_limit":
		d.ConnectionLimit = p.connectionLimit(o.Arg)
	case fixed[o.Name] != nil, o.Name == "icu_rules", o.Name == "oid":
		p.fail(o.Pos(), pgerr.Unsupported("%s \"%v\" is not supported", o.Name, o.Arg).WithHint("Leave it out: all databases have the encoding UTF8."))
	default:
		p.failf(o.Pos(), pgerr.SyntaxError, "option \"%s\" not recognized", o.Name)
	}
}

// AlterDatabase plans ALTER DATABASE with options.
func (p Planner) AlterDatabase(s *ast.AlterDatabaseStmt) *ddl.Change {
	d := p.database(s.Name)
	p.options(s.Options)
	if s.Refresh { // the order of a locale never changes
		p.names.Notice(pgerr.SuccessfulCompletion, "version has not changed")
	}
	for _, o := range s.Options {
		p.alterOption(d, o)
	}
	if !d.AllowsConnections && d.OID == p.names.Catalog.Current().OID {
		p.failf(-1, pgerr.InvalidParameterValue, "cannot disallow connections for current database")
	}
	return p.ddl.Finish()
}

func (p Planner) renameDatabase(from, to string) {
	d := p.database(from)
	p.mayCreate("rename")
	p.checkDatabaseName(to)
	if d.Name = to; d.OID == p.names.Catalog.Current().OID {
		p.failf(-1, pgerr.FeatureNotSupported, "current database cannot be renamed")
	}
}

func (p Planner) giveDatabase(d *catalog.Database, to uint32) {
	if d.Owner == to {
		return
	}
	p.become(to)
	if p.mayCreate("change owner of"); d.ACL != nil {
		d.ACL = d.ACL.Handed(d.Owner, to)
	}
	d.Owner = to
}

// DropDatabase plans DROP DATABASE. Who is connected to it is for the session to find out.
func (p Planner) DropDatabase(s *ast.DropdbStmt) *ddl.Change {
	if s.MissingOk && p.names.Catalog.Database(s.Name) == nil {
		p.skip("database \"%s\"", s.Name)
		p.ddl.Edit.Shared() // the log finds out if this node has missed it
		return p.ddl.Finish()
	}
	d, shared := *p.database(s.Name), p.ddl.Edit.Shared()
	switch {
	case d.Template:
		p.failf(-1, pgerr.WrongObjectType, "cannot drop a template database")
	case d.OID == p.names.Catalog.Current().OID:
		p.failf(-1, pgerr.ObjectInUse, "cannot drop the currently open database")
	case d.OID == catalog.DatabaseOID || d.OID == catalog.Template0OID:
		p.fail(-1, pgerr.Unsupported("dropping database \"%s\" is not supported", d.Name).WithHint("The cluster needs it. It can be renamed and emptied."))
	}
	shared.Databases = slices.DeleteFunc(shared.Databases, func(o catalog.Database) bool { return o.OID == d.OID })
	shared.Files = slices.DeleteFunc(shared.Files, func(f catalog.File) bool { return f.Database == d.OID })
	shared.Settings = slices.DeleteFunc(shared.Settings, func(c catalog.Settings) bool { return c.Database == d.OID })
	p.comment(catalog.PgDatabaseOID, d.OID, "")
	return p.ddl.Finish()
}
