package admin

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

const (
	invalidGrant = "0LP01" // invalid_grant_operation
	notRevoked   = "01006"
	notGranted   = "01007"
)

// grantable are the objects that privileges are on, and how messages call them.
var grantable = map[ast.ObjectType]struct {
	kind acl.Kind
	word string
}{
	ast.ObjectTable: {acl.Table, "relation"}, ast.ObjectSequence: {acl.Sequence, "sequence"}, ast.ObjectDatabase: {acl.Database, "database"},
	ast.ObjectFunction: {acl.Function, "function"}, ast.ObjectProcedure: {acl.Function, "procedure"}, ast.ObjectRoutine: {acl.Function, "routine"},
	ast.ObjectSchema: {acl.Schema, "schema"}, ast.ObjectType_: {acl.Type, "type"}, ast.ObjectDomain: {acl.Type, "domain"},
	ast.ObjectLanguage: {acl.Language, "language"}, ast.ObjectLargeObject: {acl.LargeObject, "large object"},
	ast.ObjectTablespace: {acl.Tablespace, "tablespace"}, ast.ObjectForeignDataWrapper: {acl.Wrapper, "foreign-data wrapper"},
	ast.ObjectForeignServer: {acl.Server, "foreign server"},
}

// granting is a GRANT or a REVOKE.
type granting struct {
	Planner
	s        *ast.GrantStmt
	grantees []uint32
	rights   acl.Rights // on objects as a whole
}

func (p Planner) granting(s *ast.GrantStmt) granting {
	g, on := granting{p, s, p.grantees(s.Grantees), 0}, grantable[s.Object]
	switch {
	case on.kind == 0:
		p.fail(-1, pgerr.Unsupported("privileges on this kind of object are not supported"))
	case s.Grantor != nil && p.names.RoleOf(*s.Grantor).OID != p.names.Role().OID:
		p.failf(-1, pgerr.FeatureNotSupported, "grantor must be current user")
	case s.Grant && s.GrantOption && slices.Contains(g.grantees, acl.Public):
		p.failf(-1, invalidGrant, "grant options can only be granted to roles")
	case s.Privileges == nil:
		g.rights = acl.All
	}
	valid := on.kind.All(p.names.Catalog.Level)
	if on.kind == acl.Table && s.Target != ast.GrantDefaults {
		valid |= acl.Usage
	} // it may be a sequence
	for _, one := range s.Privileges {
		if one.Columns == nil {
			g.rights |= p.right(one.Name, valid, on.word)
		} else if on.kind != acl.Table || s.Target == ast.GrantDefaults {
			p.failf(-1, invalidGrant, "column privileges are only valid for relations")
		}
	}
	return g
}

func (p Planner) grantees(specs []ast.RoleSpec) (all []uint32) {
	for _, spec := range specs {
		if spec.Kind == ast.RolePublic {
			all = append(all, acl.Public)
		} else {
			all = append(all, p.names.RoleOf(spec).OID)
		}
	}
	return all
}

func (p Planner) right(name string, valid acl.Rights, word string) acl.Rights {
	one := acl.Named(name)
	switch {
	case name == "":
		return acl.All
	case one == acl.Maintain && valid&(acl.Truncate|acl.Maintain) == acl.Truncate: // at level 15; the dumps of PostgreSQL 17 and later have it
		p.names.Warning(pgerr.Warning, "privilege MAINTAIN has no effect: only its owner maintains a table")
		p.names.Hint("It is a privilege in a database whose " + level.Setting + " is " + level.Maintain.String() + ".")
		return 0
	case one == 0 && name != "rule":
		p.failf(-1, pgerr.SyntaxError, "unrecognized privilege type \"%s\"", name)
	case one&^valid != 0:
		p.failf(-1, invalidGrant, "invalid privilege type %s for %s", one, word)
	}
	return one
}

// Grant plans GRANT and REVOKE on objects.
func (p Planner) Grant(s *ast.GrantStmt) *ddl.Change {
	g := p.granting(s)
	for _, name := range s.Rels {
		g.onRelation(p.names.NamedRelation(name))
	}
	for i := range s.Functions {
		g.on(p.names.Catalog.Object(catalog.PgProcOID, p.ddl.FunctionOID(s.Object, &s.Functions[i], false)), g.rights)
	}
	for _, names := range s.Names {
		switch {
		case s.Target == ast.GrantAllInSchema:
			g.onAllIn(p.object(ast.ObjectSchema, names).OID)
		case s.Object == ast.ObjectLargeObject:
			g.onLargeObject(names[0])
		default:
			g.on(p.object(s.Object, names), g.rights)
		}
	}
	return p.ddl.Finish()
}

func (p Planner) object(kind ast.ObjectType, names []string) *catalog.Object {
	o := p.findObject(namedObject{kind: kind, names: names})
	switch {
	case o == nil:
		code := map[ast.ObjectType]string{ast.ObjectSchema: pgerr.InvalidSchemaName, ast.ObjectDatabase: pgerr.InvalidCatalogName}[kind]
		p.failf(-1, cmp.Or(code, pgerr.UndefinedObject), "%s \"%s\" does not exist", strings.TrimPrefix(grantable[kind].word, "foreign "), strings.Join(names, "."))
	case o.Kind == acl.Type && p.ddl.TypeOID(names) != o.OID && types.IsMultirange(types.OID(p.ddl.TypeOID(names))):
		p.fail(-1, pgerr.New(invalidGrant, "cannot set privileges of multirange types").WithHint("Set the privileges of the range type instead."))
	case o.Kind == acl.Type && p.ddl.TypeOID(names) != o.OID:
		p.fail(-1, pgerr.New(invalidGrant, "cannot set privileges of array types").WithHint("Set the privileges of the element type instead."))
	case kind == ast.ObjectDomain && p.names.Catalog.Domain(types.OID(o.OID)) == nil:
		p.failf(-1, pgerr.WrongObjectType, "\"%s\" is not a domain", o.Name)
	case kind == ast.ObjectLanguage && (o.Name == "c" || o.Name == "internal"):
		p.failf(-1, pgerr.WrongObjectType, "language \"%s\" is not trusted", o.Name)
	}
	return o
}

func (g granting) onAllIn(schema uint32) {
	g.names.Require(acl.Usage, catalog.PgNamespaceOID, schema)
	g.names.UseWholeSchema()
	for _, r := range g.names.Catalog.Relations() {
		if r.Schema == schema && r.Object().Kind == grantable[g.s.Object].kind && r.Index == nil && r.Kind != catalog.KindComposite {
			g.onRelation(r)
		}
	}
	for _, f := range g.names.Catalog.Functions() {
		if f.SchemaOID == schema && (g.s.Object == ast.ObjectRoutine || f.Word() == grantable[g.s.Object].word) {
			g.on(g.names.Catalog.Object(catalog.PgProcOID, uint32(f.OID)), g.rights)
		}
	}
}

func (g granting) onRelation(r *catalog.Relation) {
	o := r.Object()
	switch foreign := g.rights != acl.All && g.rights&^o.Kind.All(g.names.Catalog.Level) != 0; {
	case r.Index != nil:
		g.failf(-1, pgerr.WrongObjectType, "\"%s\" is an index", r.Name)
	case r.Kind == catalog.KindComposite:
		g.failf(-1, pgerr.WrongObjectType, "\"%s\" is a composite type", r.Name)
	case g.s.Object == ast.ObjectSequence && o.Kind != acl.Sequence:
		g.failf(-1, pgerr.WrongObjectType, "\"%s\" is not a sequence", r.Name)
	case foreign && o.Kind == acl.Sequence:
		g.names.Warning(invalidGrant, "sequence \"%s\" only supports USAGE, SELECT, and UPDATE privileges", r.Name)
	case foreign:
		g.failf(-1, invalidGrant, "invalid privilege type USAGE for table")
	}
	g.on(o, g.rights)
	for _, num := range r.ColumnNums() {
		if !g.s.Grant && g.ddl.Edit.ACL(o.Column(num)) != nil {
			g.on(o.Column(num), g.rights)
		}
	}
	for _, one := range g.s.Privileges {
		for _, name := range one.Columns {
			g.on(o.Column(g.columnNum(r, name)), g.right(one.Name, acl.Column.All(g.names.Catalog.Level), "column"))
		}
	}
}

// columnNum finds a column that the statement names.
func (g granting) columnNum(r *catalog.Relation, name string) int16 {
	if num := catalog.SystemColumnNum(name); r.ColumnName(num) != "" {
		return num
	}
	return g.names.TargetColumn(r, &ast.ResTarget{At: ast.NoPos, Name: name}).Num
}

// on changes the privileges on an object, as far as the current role has their grant options.
func (g granting) on(o *catalog.Object, rights acl.Rights) {
	wanted, list := rights&o.Kind.All(g.names.Catalog.Level), g.ddl.Edit.ACL(o)
	if wanted == 0 {
		return
	}
	known, name := list, `"`+o.Name+`"`
	if o.Sub != 0 {
		r := g.names.Catalog.RelationByOID(o.OID)
		known, name = list.With(g.ddl.Edit.ACL(r.Object())...), fmt.Sprintf(`column "%s" of relation %s`, r.ColumnName(o.Sub), name)
	}
	grantor, given := g.grantor(known, o.Owner, wanted)
	code, verb := notRevoked, "could be revoked"
	if g.s.Grant {
		code, verb = notGranted, "were granted"
	}
	switch {
	case given == 0 && known.Of(g.names.Catalog.Inherited(g.names.Role().OID), o.Owner) == 0:
		g.fail(-1, o.Denied())
	case given == 0:
		g.names.Warning(code, "no privileges %s for %s", verb, name)
	case given != wanted && rights != acl.All:
		g.names.Warning(code, "not all privileges %s for %s", verb, name)
	}
	g.ddl.Edit.SetACL(o, g.changed(list, o.Owner, grantor, given))
}

// grantor chooses, among the roles whose privileges the current one has, that which can give the most.
func (g granting) grantor(list acl.List, owner uint32, wanted acl.Rights) (grantor uint32, given acl.Rights) {
	if g.names.Catalog.ActsAs(g.names.Role().OID, owner) {
		return owner, wanted
	}
	for _, role := range g.names.Catalog.Inherited(g.names.Role().OID) {
		if can := list.Of([]uint32{role}, owner).Grantable() & wanted; bits.OnesCount32(uint32(can)) > bits.OnesCount32(uint32(given)) {
			grantor, given = role, can
		}
	}
	return grantor, given
}

// meant are the privileges and grant options that the statement gives or takes.
func (g granting) meant(rights acl.Rights) acl.Rights {
	switch {
	case !g.s.GrantOption:
		return rights
	case g.s.Grant:
		return rights | rights.Options()
	}
	return rights.Options()
}

func (g granting) changed(list acl.List, owner, grantor uint32, rights acl.Rights) acl.List {
	for _, grantee := range g.grantees {
		item, dependent := acl.Item{Grantee: grantee, Grantor: grantor, Rights: g.meant(rights)}, false
		if g.s.Grant {
			options := func(l acl.List) acl.Rights {
				return (l.Of(g.names.Catalog.Inherited(grantor), owner) & item.Rights).Grantable()
			}
			if options(g.stripped(list, owner, grantee)) != options(list) {
				g.failf(-1, invalidGrant, "grant options cannot be granted back to your own grantor")
			}
			list = list.With(item)
		} else if list, dependent = list.Without(item, owner, g.names.Catalog.Inherited); dependent && g.s.Behavior != ast.Cascade {
			g.fail(-1, pgerr.New(pgerr.DependentObjectsStillExist, "dependent privileges exist").WithHint("Use CASCADE to revoke them too."))
		}
	}
	return list
}

// stripped is a list without all that a role has got, and has passed on.
func (p Planner) stripped(list acl.List, owner, role uint32) acl.List {
	for _, item := range list {
		if item.Grantee == role {
			list, _ = list.Without(item, owner, p.names.Catalog.Inherited)
		}
	}
	return list
}

// AlterDefaults plans ALTER DEFAULT PRIVILEGES.
func (p Planner) AlterDefaults(s *ast.AlterDefaultPrivilegesStmt) *ddl.Change {
	g, kind, roles := p.granting(s.Action), grantable[s.Action.Object].kind, s.Roles
	if (kind == acl.Schema || kind == acl.LargeObject) && s.Schemas != nil {
		p.failf(-1, invalidGrant, "cannot use IN SCHEMA clause when using GRANT/REVOKE ON %sS", strings.ToUpper(grantable[s.Action.Object].word))
	} else if kind == acl.LargeObject {
		p.names.NeedLevel(level.Catalogs, -1, "default privileges on large objects are", "Grant them on each object.")
	}
	if roles == nil {
		roles = []ast.RoleSpec{{Kind: ast.RoleCurrentUser}}
	}
	for _, spec := range roles {
		d := catalog.DefaultACL{Role: p.names.RoleOf(spec).OID, Kind: kind}
		change := func(list acl.List) acl.List {
			return g.changed(list, d.Role, d.Role, g.rights&kind.All(p.names.Catalog.Level))
		}
		if !p.hasRoleRules() {
			p.become(d.Role)
		} else if !p.names.Catalog.ActsAs(p.names.Role().OID, d.Role) {
			p.deny("permission denied to change default privileges")
		}
		if s.Schemas == nil {
			p.changeDefault(d, change)
		}
		for _, name := range s.Schemas {
			d.Schema = p.object(ast.ObjectSchema, []string{name}).OID
			p.changeDefault(d, change)
		}
	}
	return p.ddl.Finish()
}

func (p Planner) changeDefault(d catalog.DefaultACL, change func(acl.List) acl.List) {
	var usual acl.List
	if d.Schema == 0 {
		usual = d.Kind.Default(p.names.Catalog.Level, d.Role)
	}
	all := slices.Clone(p.ddl.Edit.Defaults)
	at := slices.IndexFunc(all, func(o catalog.DefaultACL) bool { return o.Role == d.Role && o.Schema == d.Schema && o.Kind == d.Kind })
	if at < 0 {
		d.OID, d.List = p.ddl.Edit.NewOID(), usual
		at, all = len(all), append(all, d)
	}
	if all[at].List = change(all[at].List).Sorted(); slices.Equal(all[at].List, usual) {
		all = slices.Delete(all, at, at+1)
	}
	p.ddl.Edit.SetDefaults(all)
}
