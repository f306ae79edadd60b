package admin

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/auth/password"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// manage requires CREATEROLE, and a superuser for one.
func (p Planner) manage(r *catalog.Role, ofSuperuser, otherwise string) {
	switch me := p.names.Role(); {
	case me.Superuser:
	case r.Superuser:
		p.deny("%s", ofSuperuser)
	case !me.CreateRole:
		p.deny("%s", otherwise)
	}
}

func (p Planner) checkReserved(name, detail string) {
	if strings.HasPrefix(name, "pg_") {
		p.fail(-1, pgerr.New(pgerr.ReservedName, "role name \"%s\" is reserved", name).WithDetail("%s", detail))
	}
}

const reservedNames = `Role names starting with "pg_" are reserved.`

func (p Planner) checkRoleName(name string) {
	if p.checkReserved(name, reservedNames); p.names.Catalog.Role(name) != nil {
		p.failf(-1, pgerr.DuplicateObject, "role \"%s\" already exists", name)
	}
}

// CreateRole plans CREATE ROLE, USER and GROUP.
func (p Planner) CreateRole(s *ast.CreateRoleStmt) *ddl.Change {
	shared, options := p.ddl.Edit.Shared(), p.options(s.Options)
	r := &catalog.Role{OID: p.names.Options.RoleOID, Name: s.Name, Inherit: true, CanLogin: s.Kind == "USER", ConnectionLimit: -1}
	if r.OID == 0 || shared.RoleByOID(r.OID) != nil {
		r.OID = shared.NewOID()
	}
	switch p.setAttributes(r, s.Options); {
	case p.hasRoleRules():
		p.checkCreator(r)
	case p.names.Role().Superuser || r.Superuser:
	case r.Replication:
		p.deny("must be superuser to create replication users")
	case r.BypassRLS:
		p.deny("must be superuser to create bypassrls users")
	}
	p.manage(r, "must be superuser to create superusers", "permission denied to create role")
	p.checkRoleName(s.Name)
	shared.AddRoleWithOID(*r)
	for _, group := range p.roles(options["addroleto"]) {
		p.addMember(group, r, p.names.Role().OID, false)
	}
	if p.hasRoleRules() {
		p.grantToCreator(r)
	}
	for _, list := range []string{"adminmembers", "rolemembers"} {
		if members, _ := options[list].(ast.DefList); slices.ContainsFunc(members, func(m ast.DefArg) bool { return m.(ast.DefRole).Role.Name == r.Name }) {
			p.addMember(r, r, p.names.Role().OID, false) // it fails
		}
		for _, member := range p.roles(options[list]) {
			p.addMember(r, member, p.names.Role().OID, list == "adminmembers")
		}
	}
	return p.ddl.Finish()
}

func (p Planner) roles(arg ast.DefArg) (all []*catalog.Role) {
	list, _ := arg.(ast.DefList)
	for _, one := range list {
		all = append(all, p.names.RoleOf(one.(ast.DefRole).Role))
	}
	return all
}

func (p Planner) setAttributes(r *catalog.Role, options []ast.DefElem) {
	flags := map[string]*bool{
		"superuser": &r.Superuser, "inherit": &r.Inherit, "createrole": &r.CreateRole, "createdb": &r.CreateDB,
		"canlogin": &r.CanLogin, "isreplication": &r.Replication, "bypassrls": &r.BypassRLS,
	}
	for _, o := range options {
		switch text, _ := o.Arg.(ast.DefString); {
		case flags[o.Name] != nil:
			*flags[o.Name] = bool(o.Arg.(ast.DefBool))
		case o.Name == "connectionlimit":
			r.ConnectionLimit = p.connectionLimit(o.Arg)
		case o.Name == "validUntil":
			var err error
			r.ValidUntil, err = types.ParseText(types.TimestamptzOID, -1, []byte(text), p.names.Env)
			p.names.Check(-1, err)
		case o.Name == "password" && o.Arg == nil:
			r.Password = ""
		case o.Name == "password":
			r.Password = p.verifier(r.Name, string(text))
		case o.Name == "sysid":
			p.names.Notice(pgerr.SuccessfulCompletion, "SYSID can no longer be specified")
		}
	}
}

// verifier is all that the log gets of a password.
func (p Planner) verifier(user, text string) string {
	switch _, ready := password.Credentials(text); {
	case text == "" || password.Fits(text, user, ""):
		p.names.Notice(pgerr.SuccessfulCompletion, "empty string is not a valid password, clearing password")
		return ""
	case ready && len(text) > verifierBytesMax && p.names.Catalog.Level.Has(level.Passwords):
		p.fail(-1, pgerr.New(pgerr.ProgramLimitExceeded, "encrypted password is too long").WithDetail("Encrypted passwords must be no longer than %d bytes.", verifierBytesMax))
	case ready:
		return text
	case password.IsMD5(text):
		p.warnOfMD5()
		return text
	case p.names.Options.MD5:
		p.warnOfMD5()
		return password.MD5(text, user)
	}
	iterations, _ := strconv.Atoi(p.passwordSetting("scram_iterations"))
	return password.SCRAM(text, p.names.Options.Random(), cmp.Or(iterations, password.Iterations))
}

const verifierBytesMax = 512

// passwordSetting returns the value of a parameter that only level 18 has, or "".
func (p Planner) passwordSetting(name string) string {
	if p.names.Options.Setting == nil || !p.names.Catalog.Level.Has(level.Passwords) {
		return ""
	}
	value, _ := p.names.Options.Setting(name) // a transaction that began at level 15 has none
	return value
}

func (p Planner) warnOfMD5() {
	if p.passwordSetting("md5_password_warnings") == "on" {
		p.names.Warning("01P01", "setting an MD5-encrypted password") // deprecated_feature
		p.names.Detail("MD5 password support is deprecated and will be removed in a future release of PostgreSQL.")
		p.names.Hint("Refer to the PostgreSQL documentation for details about migrating to another password type.")
	}
}

// AlterRole plans ALTER ROLE with attributes, and ALTER GROUP.
func (p Planner) AlterRole(s *ast.AlterRoleStmt) *ddl.Change {
	p.checkReserved(s.Role.Name, "Cannot alter reserved roles.")
	r, options := p.ddl.Edit.Shared().RoleByOID(p.names.RoleOf(s.Role).OID), p.options(s.Options)
	switch _, sets := options["password"]; {
	case p.names.Role().Superuser:
	case p.hasRoleRules():
		p.checkAlterer(r, options)
	case r.Superuser || options["superuser"] != nil:
		p.deny("must be superuser to alter superuser roles or change superuser attribute")
	case r.Replication || options["isreplication"] != nil:
		p.deny("must be superuser to alter replication roles or change replication attribute")
	case options["bypassrls"] != nil:
		p.deny("must be superuser to change bypassrls attribute")
	case !p.names.Role().CreateRole && (len(options) != 1 || !sets || r.OID != p.names.Role().OID):
		p.deny("permission denied")
	}
	if p.setAttributes(r, s.Options); r.OID == catalog.BootstrapUserOID && !r.Superuser {
		p.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "the bootstrap user must have the SUPERUSER attribute").WithHint("Give it NOLOGIN instead."))
	}
	for _, member := range p.roles(options["rolemembers"]) {
		if s.Drop {
			p.dropMember(r, member, false)
		} else {
			p.addMember(r, member, p.names.Role().OID, false)
		}
	}
	return p.ddl.Finish()
}

func (p Planner) renameRole(from, to string) {
	r := p.ddl.Edit.Shared().RoleByOID(p.names.RoleOf(ast.RoleSpec{Name: from}).OID)
	switch r.OID {
	case p.names.Options.SessionRole:
		p.failf(-1, pgerr.FeatureNotSupported, "session user cannot be renamed")
	case p.names.Role().OID:
		p.failf(-1, pgerr.FeatureNotSupported, "current user cannot be renamed")
	}
	p.checkReserved(from, reservedNames)
	p.checkRoleName(to)
	if p.hasRoleRules() {
		p.manageRole(r, "rename")
	} else {
		p.manage(r, "must be superuser to rename superusers", "permission denied to rename role")
	}
	if r.Name = to; password.IsMD5(r.Password) {
		r.Password = ""
		p.names.Notice(pgerr.SuccessfulCompletion, "MD5 password cleared because of role rename")
	}
}

// DropRole plans DROP ROLE. What it has in other databases is for the session to find out.
func (p Planner) DropRole(s *ast.DropRoleStmt) *ddl.Change {
	if me := p.names.Role(); p.hasRoleRules() && !me.Superuser && !me.CreateRole {
		p.denyRole("drop", "Only roles with the CREATEROLE attribute and the ADMIN option on the target roles may drop roles.")
	}
	p.manage(&catalog.Role{}, "", "permission denied to drop role")
	for _, spec := range s.Roles {
		if spec.Kind != ast.RoleNamed {
			p.failf(-1, pgerr.InvalidParameterValue, "cannot use special role specifier in DROP ROLE")
		}
		if s.MissingOk && p.names.Catalog.Role(spec.Name) == nil {
			p.skip("role \"%s\"", spec.Name)
			continue
		}
		r, shared := p.names.RoleOf(spec), p.ddl.Edit.Shared()
		p.checkUnused(r)
		shared.Roles = slices.DeleteFunc(shared.Roles, func(o catalog.Role) bool { return o.OID == r.OID })
		shared.Members = slices.DeleteFunc(shared.Members, func(m catalog.Member) bool { return m.Role == r.OID || m.Member == r.OID })
		shared.Settings = slices.DeleteFunc(shared.Settings, func(c catalog.Settings) bool { return c.Role == r.OID })
		p.comment(catalog.PgAuthIDOID, r.OID, "")
	}
	if p.hasRoleRules() {
		p.checkGrantorsStay()
	}
	return p.ddl.Finish()
}

func (p Planner) checkUnused(r *catalog.Role) {
	if !p.hasRoleRules() {
		p.manage(r, "must be superuser to drop superusers", "")
	} else if r.OID != p.names.Role().OID {
		p.manageRole(r, "drop")
	}
	switch {
	case r.OID == p.names.Role().OID:
		p.failf(-1, pgerr.ObjectInUse, "current user cannot be dropped")
	case r.OID == p.names.Options.SessionRole:
		p.failf(-1, pgerr.ObjectInUse, "session user cannot be dropped")
	case r.OID < catalog.FirstUserOID:
		p.failf(-1, pgerr.DependentObjectsStillExist, "cannot drop role %s because it is required by the database system", r.Name)
	}
	if lines := Dependents(p.names.Catalog, p.names.Options.SearchPath, r.OID); lines != nil {
		p.fail(-1, ErrInUse(r, lines...))
	}
	p.changeLargeObjectsOf(r.OID, func(*ddl.LargeObject) error { return ErrInUse(r, "owner of large objects") })
}

// ErrInUse refuses to drop a role.
func ErrInUse(r *catalog.Role, dependents ...string) *pgerr.Error {
	const shownMax = 100
	return pgerr.New(pgerr.DependentObjectsStillExist, "role \"%s\" cannot be dropped because some objects depend on it", r.Name).
		WithDetail("%s", strings.Join(dependents[:min(len(dependents), shownMax)], "\n"))
}

// GrantRole plans GRANT and REVOKE of memberships.
func (p Planner) GrantRole(s *ast.GrantRoleStmt) *ddl.Change {
	grantor := p.names.RoleOf(*cmp.Or(s.Grantor, &ast.RoleSpec{Kind: ast.RoleCurrentUser})).OID
	for _, granted := range s.Roles {
		if granted.Columns != nil {
			p.failf(-1, invalidGrant, "column names cannot be included in GRANT/REVOKE ROLE")
		}
		for _, member := range s.Grantees {
			switch group := p.names.RoleOf(ast.RoleSpec{Name: granted.Name}); {
			case p.hasRoleRules():
				p.changeGrant(s, group, p.names.RoleOf(member))
			case s.Grant:
				p.checkMembershipOptions(s, p.names.RoleOf(member))
				p.addMember(group, p.names.RoleOf(member), grantor, s.AdminOpt)
			default:
				p.checkMembershipOptions(s, p.names.RoleOf(member))
				p.dropMember(group, p.names.RoleOf(member), s.AdminOpt)
			}
		}
	}
	return p.ddl.Finish()
}

// checkMembershipOptions takes the options of PostgreSQL 16 where they say what holds without them.
func (p Planner) checkMembershipOptions(s *ast.GrantRoleStmt, member *catalog.Role) {
	refuse := func(what, instead string) {
		p.fail(-1, lookup.ErrLevel(p.names.Catalog.DatabaseByOID(catalog.DatabaseOID), level.RoleRules, what, instead))
	}
	switch {
	case s.NoAdmin:
		refuse("WITH ADMIN FALSE is", "Leave the option out, or use REVOKE ADMIN OPTION FOR.")
	case s.Set == ast.Off:
		refuse("a membership with SET FALSE is", "Leave the option out if the member may use SET ROLE.")
	case s.Inherit != ast.Unset && (!s.Grant || (s.Inherit == ast.On) != member.Inherit):
		refuse(fmt.Sprintf("a membership whose INHERIT is not that of role \"%s\" is", member.Name), "ALTER ROLE sets INHERIT or NOINHERIT for all memberships of a role.")
	}
}

func (p Planner) administer(group *catalog.Role) {
	if group.Superuser || !p.names.Catalog.Administers(p.names.Role().OID, group.OID) {
		p.manage(group, "must be superuser to alter superusers", fmt.Sprintf("must have admin option on role \"%s\"", group.Name))
	}
}

func (p Planner) addMember(group, member *catalog.Role, grantor uint32, admin bool) {
	if p.hasRoleRules() {
		p.changeGrant(&ast.GrantRoleStmt{Grant: true, AdminOpt: admin}, group, member)
		return
	}
	shared := p.ddl.Edit.Shared()
	p.administer(group)
	switch m := shared.Membership(group.OID, member.OID); {
	case group.OID == catalog.DatabaseOwnerRole:
		p.failf(-1, pgerr.InternalError, "role \"%s\" cannot have explicit members", group.Name)
	case member.OID == catalog.DatabaseOwnerRole:
		p.failf(-1, pgerr.InternalError, "role \"%s\" cannot be a member of any role", member.Name)
	case grantor != p.names.Role().OID && !p.names.Role().Superuser:
		p.deny("must be superuser to set grantor")
	case slices.Contains(shared.Memberships(group.OID), member.OID):
		p.failf(-1, invalidGrant, "role \"%s\" is a member of role \"%s\"", group.Name, member.Name)
	case m == nil:
		shared.Members = append(shared.Members, catalog.Member{Role: group.OID, Member: member.OID, Grantor: grantor, Admin: admin})
	case admin && !m.Admin:
		m.Admin, m.Grantor = true, grantor
	default:
		p.names.Notice(pgerr.SuccessfulCompletion, "role \"%s\" is already a member of role \"%s\"", member.Name, group.Name)
	}
}

func (p Planner) dropMember(group, member *catalog.Role, onlyAdmin bool) {
	if p.hasRoleRules() {
		p.changeGrant(&ast.GrantRoleStmt{AdminOpt: onlyAdmin}, group, member)
		return
	}
	shared := p.ddl.Edit.Shared()
	p.administer(group)
	switch m := shared.Membership(group.OID, member.OID); {
	case m == nil:
		p.names.Warning(pgerr.Warning, "role \"%s\" is not a member of role \"%s\"", member.Name, group.Name)
	case onlyAdmin:
		m.Admin = false
	default:
		at := slices.Index(shared.Members, *m)
		shared.Members = slices.Delete(shared.Members, at, at+1)
	}
}
