package ddl

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Foreign-data wrappers, servers and user mappings, as PostgreSQL has them where a wrapper has no handler.

// connectionValidator is the OID of postgresql_fdw_validator.
const connectionValidator = 2316

// connectionOptions are those that it takes, by the class of the object.
var connectionOptions = map[uint32][]string{
	catalog.PgForeignServerOID: strings.Fields("authtype service connect_timeout dbname host hostaddr port tty options requiressl sslmode gsslib"),
	catalog.PgUserMappingOID:   {"user", "password"},
}

// foreignOptions returns the options of an object of a class after ADD, SET and DROP. (transformGenericOptions)
func (d *Planner) foreignOptions(wrapper *catalog.Wrapper, class uint32, old []string, changes []ast.DefElem) []string {
	list := slices.Clone(old)
	for i, o := range changes {
		at := slices.IndexFunc(list, func(option string) bool { return optionKey(option) == o.Name })
		adds := o.Action != ast.DefElemSet && o.Action != ast.DefElemDrop
		switch {
		case strings.Contains(o.Name, "="):
			d.failf(-1, pgerr.InvalidParameterValue, "invalid option name \"%s\": must not contain \"=\"", o.Name)
		case adds && at >= 0:
			d.failf(-1, pgerr.DuplicateObject, "option \"%s\" provided more than once", o.Name)
		case adds:
			list = append(list, o.Name+"="+d.optionText(&changes[i]))
		case at < 0:
			d.failf(-1, pgerr.UndefinedObject, "option \"%s\" not found", o.Name)
		case o.Action == ast.DefElemSet:
			list[at] = o.Name + "=" + d.optionText(&changes[i])
		default:
			list = slices.Delete(list, at, at+1)
		}
	}
	for _, option := range list {
		if valid := connectionOptions[class]; changes != nil && wrapper.Validator != 0 && !slices.Contains(valid, optionKey(option)) {
			hint := "There are no valid options in this context."
			if valid != nil {
				hint = "Valid options in this context are: " + strings.Join(valid, ", ")
			}
			d.fail(-1, pgerr.New(pgerr.SyntaxError, "invalid option \"%s\"", optionKey(option)).WithHint("%s", hint))
		}
	}
	if len(list) == 0 {
		return nil
	}
	return list
}

// serverOptions is foreignOptions for what belongs to a server.
func (d *Planner) serverOptions(server, class uint32, old []string, changes []ast.DefElem) []string {
	return d.foreignOptions(d.names.Catalog.WrapperOf(server).Definition.(*catalog.Wrapper), class, old, changes)
}

func (d *Planner) server(name string) *catalog.Entity {
	return d.FindEntity(ast.ObjectForeignServer, []string{name}, nil, false)
}

// Wrapper plans CREATE and ALTER FOREIGN DATA WRAPPER.
func (d *Planner) Wrapper(s *ast.WrapperStmt) *Change {
	var x *catalog.Entity
	if s.Create {
		d.NeedSuperuser("create foreign-data wrapper \""+s.Name+"\"", "Must be superuser to create a foreign-data wrapper.")
		x = d.Edit.NewEntity(catalog.Entity{Class: catalog.PgForeignDataWrapperOID, Name: s.Name, Owner: d.names.Role().OID, Definition: &catalog.Wrapper{}})
		d.checkEntityName(x)
	} else {
		d.NeedSuperuser("alter foreign-data wrapper \""+s.Name+"\"", "Must be superuser to alter a foreign-data wrapper.")
		x = d.Edit.Entity(d.ownEntity(ast.ObjectForeignDataWrapper, []string{s.Name}, nil).OID)
	}
	def := *x.Definition.(*catalog.Wrapper)
	for i, o := range s.Functions {
		if slices.ContainsFunc(s.Functions[:i], func(before ast.DefElem) bool { return before.Name == o.Name }) {
			d.failf(o.Pos(), pgerr.SyntaxError, "conflicting or redundant options")
		}
		name, _ := o.Arg.(ast.DefNames)
		switch {
		case o.Name == "validator":
			if def.Validator = d.validator(name); name != nil && !s.Create {
				d.names.Warning(pgerr.Warning, "changing the foreign-data wrapper validator can cause the options for dependent objects to become invalid")
			}
		case name != nil: // only a function in C could
			d.requireFunction(name)
			d.failf(-1, pgerr.WrongObjectType, "function %s must return type fdw_handler", strings.Join(name, "."))
		case !s.Create:
			d.names.Warning(pgerr.Warning, "changing the foreign-data wrapper handler can change behavior of existing foreign tables")
		}
	}
	def.Options, x.Definition = d.foreignOptions(&def, x.Class, def.Options, s.Options), &def
	return d.Finish()
}

func (d *Planner) validator(name []string) uint32 {
	if name == nil {
		return 0
	}
	if d.requireFunction(name, types.TextArrayOID, types.OidOID).OID != connectionValidator {
		d.fail(-1, pgerr.Unsupported("validators of one's own are not supported").WithHint("Leave it out, or use postgresql_fdw_validator."))
	}
	return connectionValidator
}

// Server plans CREATE and ALTER SERVER.
func (d *Planner) Server(s *ast.ServerStmt) *Change {
	x := &catalog.Entity{Class: catalog.PgForeignServerOID, Name: s.Name, Owner: d.names.Role().OID}
	switch {
	case !s.Create:
		x = d.Edit.Entity(d.server(s.Name).OID)
	case s.IfNotExists && d.names.Catalog.Rival(x) != nil:
		d.names.Notice(pgerr.DuplicateObject, "server \"%s\" already exists, skipping", s.Name)
		return d.Nothing()
	default:
		d.checkEntityName(x)
		wrapper := d.FindEntity(ast.ObjectForeignDataWrapper, []string{s.Wrapper}, nil, false)
		d.names.Require(acl.Usage, wrapper.Class, wrapper.OID)
		x.Definition = &catalog.Server{Wrapper: wrapper.OID, Type: s.Type}
		x = d.Edit.NewEntity(*x)
	}
	def := *x.Definition.(*catalog.Server)
	def.Version, x.Definition = *cmp.Or(s.Version, &def.Version), &def
	def.Options = d.foreignOptions(d.names.Catalog.Entity(def.Wrapper).Definition.(*catalog.Wrapper), x.Class, def.Options, s.Options)
	return d.Finish()
}

// UserMapping plans CREATE, ALTER and DROP USER MAPPING.
func (d *Planner) UserMapping(s *ast.UserMappingStmt) *Change {
	cat, skips, user := d.names.Catalog, s.Lenient && s.Verb == "DROP", uint32(acl.Public)
	if skips && s.User.Kind == ast.RoleNamed && cat.Role(s.User.Name) == nil {
		d.missing(true, "", "role \"%s\" does not exist", s.User.Name)
		return d.Nothing()
	} else if s.User.Kind != ast.RolePublic {
		user = d.names.RoleOf(s.User).OID
	}
	server := d.FindEntity(ast.ObjectForeignServer, []string{s.Server}, nil, skips)
	if server == nil {
		return d.Nothing()
	}
	x := &catalog.Entity{Class: catalog.PgUserMappingOID, Name: catalog.PairName(user, server.OID), Owner: user, Definition: &catalog.UserMapping{Server: server.OID}}
	old := cat.Rival(x)
	if old == nil && s.Verb != "CREATE" {
		d.missing(skips, pgerr.UndefinedObject, "user mapping for \"%s\" does not exist for server \"%s\"", cat.MappedUser(user), s.Server)
		return d.Nothing()
	}
	switch d.mayMap(user, server); {
	case s.Verb == "DROP":
		d.named = append(d.named, catalog.Address{Class: old.Class, OID: old.OID})
		d.Edit.DropEntity(old)
		return d.Finish()
	case s.Verb == "ALTER":
		x = d.Edit.Entity(old.OID)
	case old == nil:
		x = d.Edit.NewEntity(*x)
	case s.Lenient:
		d.names.Notice(pgerr.DuplicateObject, "user mapping for \"%s\" already exists for server \"%s\", skipping", cat.MappedUser(user), s.Server)
		return d.Nothing()
	default:
		d.failf(-1, pgerr.DuplicateObject, "user mapping for \"%s\" already exists for server \"%s\"", cat.MappedUser(user), s.Server)
	}
	x.Definition = &catalog.UserMapping{Server: server.OID, Options: d.serverOptions(server.OID, x.Class, x.Definition.(*catalog.UserMapping).Options, s.Options)}
	return d.Finish()
}

// mayMap lets the owner of a server change all its mappings, and who may use it their own.
func (d *Planner) mayMap(user uint32, server *catalog.Entity) {
	switch me := d.names.Role().OID; {
	case d.names.Catalog.ActsAs(me, server.Owner):
	case me == user:
		d.names.Require(acl.Usage, server.Class, server.OID)
	default:
		d.failf(-1, pgerr.InsufficientPrivilege, "must be owner of foreign server %s", server.Name)
	}
}

// ImportForeignSchema says why IMPORT FOREIGN SCHEMA fails.
func (d *Planner) ImportForeignSchema(s *ast.ImportForeignSchemaStmt) *Change {
	server := d.server(s.Server)
	d.names.Require(acl.Usage, server.Class, server.OID)
	d.names.Require(acl.Create, catalog.PgNamespaceOID, d.schemaNamed(s.Into).OID)
	d.fail(-1, d.names.Catalog.NoHandler(server.OID))
	return nil
}

// serverUsers notes the user mappings and foreign tables of a server that goes.
func (d *dropper) serverUsers(server *catalog.Entity, name string) {
	var list []dependent
	for _, x := range d.names.Catalog.Entities(catalog.PgUserMappingOID) {
		if x.Definition.(*catalog.UserMapping).Server == server.OID {
			list = append(list, dependent{x.OID, func() { d.dropDependentEntity(x, name) }})
		}
	}
	for _, r := range d.names.Catalog.Relations() {
		if r.Foreign != nil && r.Foreign.Server == server.OID {
			list = append(list, dependent{r.OID, func() { d.depend(r, d.describe(r)+" depends on "+name) }})
		}
	}
	d.inOrder(list)
}
