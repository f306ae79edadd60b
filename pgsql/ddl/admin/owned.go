package admin

import (
	"slices"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Dependents describes what names a role in a database.
func Dependents(cat *catalog.Catalog, path []string, role uint32) (lines []string) {
	facts := catalog.Functions{Current: func() *catalog.Catalog { return cat }, Path: func() []string { return path }}
	how := map[bool]string{true: "owner of ", false: "privileges for "}
	for _, h := range cat.Holdings(role) {
		text, _ := facts.Describe(h.Class, h.OID, int(h.Sub))
		lines = append(lines, how[h.Owns]+text)
	}
	for _, r := range policiesFor(cat, role) {
		text, _ := facts.Describe(catalog.PgPolicyOID, r.OID, 0)
		lines = append(lines, "target of "+text)
	}
	for _, d := range cat.Defaults {
		if d.Role == role || d.List.Names(role) {
			text, _ := facts.Describe(catalog.PgDefaultACLOID, d.OID, 0)
			lines = append(lines, how[d.Role == role]+text)
		}
	}
	return lines
}

func policiesFor(cat *catalog.Catalog, role uint32) []*catalog.Relation {
	return slices.DeleteFunc(cat.Relations(), func(r *catalog.Relation) bool { return r.Policy == nil || !slices.Contains(r.Policy.Roles, role) })
}

// owners resolves roles whose objects the current one may dispose of.
func (p Planner) owners(specs []ast.RoleSpec, verb, of string) (all []uint32) {
	for _, spec := range specs {
		r := p.names.RoleOf(spec)
		if !p.names.Catalog.ActsAs(p.names.Role().OID, r.OID) {
			p.deny("permission denied to %s objects", verb)
		}
		if r.OID < catalog.FirstUserOID {
			p.failf(-1, pgerr.DependentObjectsStillExist, "cannot %s %s owned by role %s because they are required by the database system", verb, of, r.Name)
		}
		if !slices.Contains(all, r.OID) {
			all = append(all, r.OID)
		}
	}
	p.names.UseWholeSchema()
	return all
}

// ReassignOwned plans REASSIGN OWNED.
func (p Planner) ReassignOwned(s *ast.ReassignOwnedStmt) *ddl.Change {
	to := p.names.RoleOf(s.NewRole).OID
	if !p.names.Catalog.ActsAs(p.names.Role().OID, to) {
		p.deny("permission denied to reassign objects")
	}
	for _, role := range p.owners(s.Roles, "reassign", "ownership of objects") {
		p.changeLargeObjectsOf(role, func(o *ddl.LargeObject) error {
			giveLargeObject(o, to)
			return nil
		})
		for _, h := range p.names.Catalog.Holdings(role) {
			switch {
			case !h.Owns:
			case h.Class == catalog.PgDatabaseOID:
				p.giveDatabase(p.database(h.Name), to)
			case h.Class == catalog.PgTablespaceOID:
				p.giveTablespace(p.tablespace(h.Name), to)
			case h.Class == catalog.PgNamespaceOID:
				p.ddl.Edit.SetSchemaOwner(h.OID, to)
			case h.Class == catalog.PgClassOID:
				p.ddl.Edit.Relation(h.OID).Owner = to
			case h.Class == catalog.PgProcOID:
				p.ddl.Edit.Function(h.OID).Owner = to
			case p.names.Catalog.Entity(h.OID) != nil:
				p.ddl.GiveEntity(p.names.Catalog.Entity(h.OID), p.names.Catalog.Attributes(to))
			case h.Class == catalog.PgExtensionOID:
				p.ddl.Edit.Extension(h.OID).Owner = to
			default:
				p.ddl.GiveType(types.OID(h.OID), to)
			}
		}
	}
	return p.ddl.Finish()
}

// DropOwned plans DROP OWNED.
func (p Planner) DropOwned(s *ast.DropOwnedStmt) *ddl.Change {
	var owned []*catalog.Object
	for _, role := range p.owners(s.Roles, "drop", "objects") {
		for _, h := range p.names.Catalog.Holdings(role) {
			if h.Owns && h.Kind != acl.Database && h.Kind != acl.Tablespace && h.Class != catalog.PgSubscriptionOID {
				owned = append(owned, h.Object)
			} else if !h.Owns && p.names.Catalog.ActsAs(p.names.Role().OID, h.Owner) {
				p.ddl.Edit.SetACL(h.Object, slices.DeleteFunc(p.stripped(p.ddl.Edit.ACL(h.Object), h.Owner, role).With(), func(i acl.Item) bool { return i.Grantor == role }))
			}
		}
		if p.dropLargeObjects(role); p.hasRoleRules() {
			p.revokeGrantedBy(role)
		}
		p.leavePolicies(role)
		p.ddl.Edit.SetDefaults(slices.DeleteFunc(slices.Clone(p.ddl.Edit.Defaults), func(d catalog.DefaultACL) bool { return d.Role == role }))
		for _, d := range p.ddl.Edit.Defaults {
			p.changeDefault(d, func(list acl.List) acl.List { return p.stripped(list, d.Role, role) })
		}
	}
	p.ddl.DropAll(owned, s.Behavior)
	return p.ddl.Finish()
}

// leavePolicies takes a role out of them. It cannot free itself of a restrictive one so.
func (p Planner) leavePolicies(role uint32) {
	for _, old := range policiesFor(p.names.Catalog, role) {
		if !old.Policy.Permissive {
			p.own(p.names.Catalog.Owned(old.Policy.Table))
		}
		r := p.ddl.Edit.Relation(old.OID)
		r.Policy = new(*r.Policy)
		if r.Policy.Roles = slices.DeleteFunc(slices.Clone(r.Policy.Roles), func(o uint32) bool { return o == role }); len(r.Policy.Roles) == 0 {
			p.ddl.Edit.DropRelation(r.OID)
		}
	}
}
