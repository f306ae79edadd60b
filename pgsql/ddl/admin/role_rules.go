package admin

import (
	"fmt"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/settings"
	"polyreme/pgwire/pgerr"
)

// This file has the rules for roles of PostgreSQL 16 and later, which hold once the first database is at level 18. role.go has the others.
// https://www.postgresql.org/docs/18/role-membership.html

func (p Planner) hasRoleRules() bool { return p.names.Catalog.RoleLevel().Has(level.RoleRules) }

// denyRole refuses to create, alter, rename or drop a role.
func (p Planner) denyRole(verb, detail string, args ...any) {
	p.fail(-1, pgerr.New(pgerr.InsufficientPrivilege, "permission denied to %s role", verb).WithDetail(detail, args...))
}

// manages tells whether the current role has CREATEROLE, and ADMIN OPTION on another.
func (p Planner) manages(r *catalog.Role) bool {
	return p.names.Role().CreateRole && p.names.Catalog.Administers(p.names.Role().OID, r.OID)
}

// manageRole requires that, and a superuser for one.
func (p Planner) manageRole(r *catalog.Role, verb string) {
	switch {
	case p.names.Role().Superuser:
	case r.Superuser:
		p.denyRole(verb, "Only roles with the SUPERUSER attribute may %s roles with the SUPERUSER attribute.", verb)
	case !p.manages(r):
		p.denyRole(verb, "Only roles with the CREATEROLE attribute and the ADMIN option on role \"%s\" may %s this role.", r.Name, verb)
	}
}

// manageComment is manageRole for COMMENT.
func (p Planner) manageComment(r *catalog.Role) {
	denied := pgerr.New(pgerr.InsufficientPrivilege, "permission denied")
	switch me := p.names.Role(); {
	case me.Superuser:
	case r.Superuser:
		p.fail(-1, denied.WithDetail("The current user must have the SUPERUSER attribute."))
	case !me.CreateRole:
		p.fail(-1, denied.WithDetail("The current user must have the CREATEROLE attribute."))
	case !p.manages(r):
		p.fail(-1, denied.WithDetail("The current user must have the ADMIN option on role \"%s\".", r.Name))
	}
}

// attribute is one that a role can give only if it has it.
type attribute struct {
	word, option string
	of           func(*catalog.Role) bool
}

var guardedAttributes = []attribute{
	{"SUPERUSER", "superuser", func(r *catalog.Role) bool { return r.Superuser }},
	{"CREATEDB", "createdb", func(r *catalog.Role) bool { return r.CreateDB }},
	{"REPLICATION", "isreplication", func(r *catalog.Role) bool { return r.Replication }},
	{"BYPASSRLS", "bypassrls", func(r *catalog.Role) bool { return r.BypassRLS }},
}

// checkCreator refuses a new role that the current one may not create.
func (p Planner) checkCreator(r *catalog.Role) {
	me := p.names.Role()
	if me.Superuser {
		return
	} else if !me.CreateRole {
		p.denyRole("create", "Only roles with the CREATEROLE attribute may create roles.")
	}
	for _, a := range guardedAttributes {
		if a.of(r) && !a.of(me) {
			p.denyRole("create", "Only roles with the %s attribute may create roles with the %[1]s attribute.", a.word)
		}
	}
}

// checkAlterer refuses the options of ALTER ROLE that the current role, which is no superuser, may not give.
func (p Planner) checkAlterer(r *catalog.Role, options map[string]ast.DefArg) {
	me := p.names.Role()
	_, password := options["password"]
	_, members := options["rolemembers"]
	switch {
	case r.Superuser:
		p.manageRole(r, "alter")
	case members && !p.names.Catalog.Administers(me.OID, r.OID):
		p.denyRole("alter", "Only roles with the ADMIN option on role \"%s\" may add or drop members.", r.Name)
	case options["superuser"] != nil || p.manages(r):
	case len(options) > 1 || !password && !members:
		p.manageRole(r, "alter")
	case password && r.OID != me.OID:
		p.denyRole("alter", "To change another role's password, the current user must have the CREATEROLE attribute and the ADMIN option on the role.")
	}
	for _, a := range guardedAttributes {
		if options[a.option] != nil && !a.of(me) {
			p.denyRole("alter", "Only roles with the %s attribute may change the %[1]s attribute.", a.word)
		}
	}
}

// grantToCreator lets a role that is no superuser administer one that it creates, and gives it what createrole_self_grant asks for.
func (p Planner) grantToCreator(r *catalog.Role) {
	me, shared := p.names.Role(), p.ddl.Edit.Shared()
	if me.Superuser {
		return
	}
	if slices.Contains(shared.Memberships(r.OID), me.OID) {
		p.failf(-1, invalidGrant, "role \"%s\" is a member of role \"%s\"", r.Name, me.Name)
	}
	shared.Members = append(shared.Members, catalog.Member{
		Role: r.OID, Member: me.OID, Grantor: catalog.BootstrapUserOID, Admin: true, NoInherit: true, NoSet: true,
	})
	if p.names.Options.Setting == nil {
		return
	}
	value, _ := p.names.Options.Setting(settings.SelfGrant) // a database at level 15 has no such parameter
	if inherit, set := settings.SelfGrantOptions(value); inherit || set {
		shared.Members = append(shared.Members, catalog.Member{Role: r.OID, Member: me.OID, Grantor: me.OID, NoInherit: !inherit, NoSet: !set})
	}
}

// changeGrant is GRANT or REVOKE of one role for one member.
func (p Planner) changeGrant(s *ast.GrantRoleStmt, group, member *catalog.Role) {
	shared, m := p.ddl.Edit.Shared(), catalog.Member{Role: group.OID, Member: member.OID, Grantor: p.roleGrantor(s, group)}
	at := slices.IndexFunc(shared.Members, func(o catalog.Member) bool { return o.Role == m.Role && o.Member == m.Member && o.Grantor == m.Grantor })
	if at >= 0 {
		m = shared.Members[at]
	} else {
		m.NoInherit = !member.Inherit
	}
	was, grantor := m, shared.Attributes(m.Grantor).Name
	if s.AdminOpt || s.NoAdmin {
		m.Admin = s.AdminOpt && s.Grant
	}
	if s.Inherit != ast.Unset {
		m.NoInherit = s.Inherit == ast.Off
	}
	if s.Set != ast.Unset {
		m.NoSet = s.Set == ast.Off
	}
	switch whole := !s.AdminOpt && s.Inherit == ast.Unset && s.Set == ast.Unset; {
	case !s.Grant && at < 0:
		p.names.Warning(pgerr.Warning, "role \"%s\" has not been granted membership in role \"%s\" by role \"%s\"", member.Name, group.Name, grantor)
	case !s.Grant && whole:
		shared.Members = slices.Delete(shared.Members, at, at+1)
	case at < 0:
		p.checkNewGrant(m, group, member)
		shared.Members = append(shared.Members, m)
	case s.Grant && m == was:
		p.names.Notice(pgerr.SuccessfulCompletion, "role \"%s\" has already been granted membership in role \"%s\" by role \"%s\"", member.Name, group.Name, grantor)
	default:
		p.checkNewGrant(m, group, member)
		shared.Members[at] = m
	}
	if orphans := unfounded(shared.Members, group.OID); orphans != nil && s.Behavior != ast.Cascade {
		p.fail(-1, pgerr.New(pgerr.DependentObjectsStillExist, "dependent privileges exist").WithHint("Use CASCADE to revoke them too."))
	} else {
		p.dropGrants(orphans)
	}
}

// roleGrantor checks that the current role may grant or revoke a role, and returns in whose name it does.
func (p Planner) roleGrantor(s *ast.GrantRoleStmt, group *catalog.Role) uint32 {
	me, shared, verb := p.names.Role(), p.ddl.Edit.Shared(), "revoke"
	if s.Grant {
		verb = "grant"
	}
	denied := pgerr.New(pgerr.InsufficientPrivilege, "permission denied to %s role \"%s\"", verb, group.Name)
	admin := shared.AdminAmong(shared.Inherited(me.OID), group.OID)
	switch {
	case s.Grant && group.OID == catalog.DatabaseOwnerRole:
		p.failf(-1, pgerr.FeatureNotSupported, "role \"%s\" cannot have explicit members", group.Name)
	case me.Superuser:
		admin = catalog.BootstrapUserOID
	case group.Superuser:
		p.fail(-1, denied.WithDetail("Only roles with the SUPERUSER attribute may %s roles with the SUPERUSER attribute.", verb))
	case admin == 0:
		p.fail(-1, denied.WithDetail("Only roles with the ADMIN option on role \"%s\" may %s this role.", group.Name, verb))
	}
	if s.Grantor == nil {
		return admin
	}
	named := p.names.RoleOf(*s.Grantor)
	denied = pgerr.New(pgerr.InsufficientPrivilege, "permission denied to grant privileges as role \"%s\"", named.Name)
	switch acts := shared.ActsAs(me.OID, named.OID); {
	case !acts && s.Grant:
		p.fail(-1, denied.WithDetail("Only roles with privileges of role \"%s\" may grant privileges as this role.", named.Name))
	case !acts:
		p.fail(-1, pgerr.New(pgerr.InsufficientPrivilege, "permission denied to revoke privileges granted by role \"%s\"", named.Name).
			WithDetail("Only roles with privileges of role \"%s\" may revoke privileges granted by this role.", named.Name))
	case s.Grant && named.OID != catalog.BootstrapUserOID && shared.AdminAmong([]uint32{named.OID}, group.OID) == 0:
		p.fail(-1, denied.WithDetail("The grantor must have the ADMIN option on role \"%s\".", group.Name))
	}
	return named.OID
}

// checkNewGrant refuses a circle of memberships, and one of ADMIN OPTION.
func (p Planner) checkNewGrant(m catalog.Member, group, member *catalog.Role) {
	shared := p.ddl.Edit.Shared()
	if member.OID == catalog.DatabaseOwnerRole {
		p.failf(-1, pgerr.FeatureNotSupported, "role \"%s\" cannot be a member of any role", member.Name)
	} else if slices.Contains(shared.Memberships(group.OID), member.OID) {
		p.failf(-1, invalidGrant, "role \"%s\" is a member of role \"%s\"", group.Name, member.Name)
	}
	if !m.Admin || m.Grantor == catalog.BootstrapUserOID {
		return
	}
	without := slices.DeleteFunc(slices.Clone(shared.Members), func(o catalog.Member) bool { return o.Role == m.Role && o.Member == m.Member })
	if member.OID == catalog.BootstrapUserOID || slices.Contains(unfounded(append(without, m), m.Role), m) {
		p.failf(-1, invalidGrant, "ADMIN option cannot be granted back to your own grantor")
	}
}

// unfounded returns the grants of a role whose grantors have no ADMIN OPTION that goes back to the first superuser.
func unfounded(all []catalog.Member, role uint32) (orphans []catalog.Member) {
	admins := []uint32{catalog.BootstrapUserOID}
	for i := 0; i < len(admins); i++ {
		for _, m := range all {
			if m.Role == role && m.Admin && m.Grantor == admins[i] && !slices.Contains(admins, m.Member) {
				admins = append(admins, m.Member)
			}
		}
	}
	for _, m := range all {
		if m.Role == role && !slices.Contains(admins, m.Grantor) {
			orphans = append(orphans, m)
		}
	}
	return orphans
}

func (p Planner) dropGrants(gone []catalog.Member) {
	shared := p.ddl.Edit.Shared()
	shared.Members = slices.DeleteFunc(shared.Members, func(m catalog.Member) bool { return slices.Contains(gone, m) })
}

// revokeGrantedBy is what DROP OWNED does to the memberships that a role has granted, and to those that rest on them.
func (p Planner) revokeGrantedBy(role uint32) {
	for _, m := range p.names.Catalog.Members {
		if m.Grantor == role {
			p.dropGrants([]catalog.Member{m})
			p.dropGrants(unfounded(p.ddl.Edit.Shared().Members, m.Role))
		}
	}
}

// checkGrantorsStay refuses to drop a role that has granted a membership which stays.
func (p Planner) checkGrantorsStay() {
	shared := p.ddl.Edit.Shared()
	for _, r := range p.names.Catalog.Roles {
		var lines []string
		for i := 0; shared.RoleByOID(r.OID) == nil && i < len(shared.Members); i++ {
			if m := shared.Members[i]; m.Grantor == r.OID {
				lines = append(lines, fmt.Sprintf("privileges for membership of role %s in role %s", shared.Attributes(m.Member).Name, shared.Attributes(m.Role).Name))
			}
		}
		if lines != nil {
			p.fail(-1, ErrInUse(&r, lines...))
		}
	}
}
