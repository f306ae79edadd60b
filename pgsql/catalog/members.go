package catalog

import (
	"fmt"
	"slices"

	"polyreme/pgsql/level"
)

// Member is a grant of a role to another. Under level.RoleRules a pair of roles may have one from each grantor.
type Member struct {
	Role, Member, Grantor uint32
	Admin                 bool
	NoInherit, NoSet      bool // the options of level.RoleRules; false without them
}

// memberSetting is the row of polyreme_setting for a grant under level.RoleRules. The table pg_auth_members is the same in the files of
// both levels, so it has no place for options or for a second grantor. It has one row for each pair, which is what level 15 shows.
const memberSetting = "grant of %d to %d by %d=%t %t %t"

func (w *rowWriter) memberships(s *Shared) {
	pairs := map[[2]uint32]int{} // the place of each in w.rows
	for _, m := range s.Members {
		if at, again := pairs[[2]uint32{m.Role, m.Member}]; !again {
			pairs[[2]uint32{m.Role, m.Member}] = len(w.rows)
			w.add(pgAuthMembers, cells{"roleid": number(m.Role), "member": number(m.Member), "grantor": number(m.Grantor), "admin_option": flag(m.Admin)})
		} else if m.Admin {
			w.rows[at].set("grantor", number(m.Grantor))
			w.rows[at].set("admin_option", flag(true))
		}
		if s.RoleLevel().Has(level.RoleRules) {
			w.add(sharedSetting, cells{"setting": text(fmt.Sprintf(memberSetting, m.Role, m.Member, m.Grantor, m.Admin, m.NoInherit, m.NoSet))})
		}
	}
}

// readMember reads a row of polyreme_setting, and tells whether it is that of a grant.
func (s *Shared) readMember(setting string) bool {
	var m Member
	_, err := fmt.Sscanf(setting, memberSetting, &m.Role, &m.Member, &m.Grantor, &m.Admin, &m.NoInherit, &m.NoSet)
	if err == nil {
		s.Members = append(s.Members, m)
	}
	return err == nil
}

// Membership returns the first grant of a role to another, or nil.
func (s *Shared) Membership(role, member uint32) *Member {
	return first(s.Members, func(m *Member) bool { return m.Role == role && m.Member == member })
}

// Inherits tells whether a grant gives the privileges of its role without SET ROLE.
func (s *Shared) Inherits(m Member) bool {
	if s.RoleLevel().Has(level.RoleRules) {
		return !m.NoInherit
	}
	return s.Attributes(m.Member).Inherit
}

// Memberships returns a role and all that it is a member of, directly or not.
func (s *Shared) Memberships(role uint32) []uint32 {
	return s.closure(role, func(Member) bool { return true })
}

// Inherited returns those of them whose privileges it has without SET ROLE.
func (s *Shared) Inherited(role uint32) []uint32 { return s.closure(role, s.Inherits) }

// closure returns a role and those that it reaches by the grants that count.
func (s *Shared) closure(role uint32, counts func(Member) bool) []uint32 {
	all := []uint32{role}
	for i := 0; i < len(all); i++ {
		for _, m := range s.Members {
			if m.Member == all[i] && !slices.Contains(all, m.Role) && counts(m) {
				all = append(all, m.Role)
			}
		}
		if all[i] == s.Current().Owner && all[i] != DatabaseOwnerRole && counts(Member{Role: DatabaseOwnerRole, Member: all[i]}) {
			all = append(all, DatabaseOwnerRole)
		}
	}
	return all
}

// ActsAs tells whether a role has the privileges of another, as it needs those of an owner.
func (s *Shared) ActsAs(role, other uint32) bool {
	return s.Attributes(role).Superuser || slices.Contains(s.Inherited(role), other)
}

// MayBecome tells whether it may SET ROLE to another.
func (s *Shared) MayBecome(role, other uint32) bool {
	return s.Attributes(role).Superuser || slices.Contains(s.closure(role, func(m Member) bool { return !m.NoSet }), other)
}

// Administers tells whether it has another WITH ADMIN OPTION.
func (s *Shared) Administers(role, other uint32) bool {
	return s.Attributes(role).Superuser || s.AdminAmong(s.Memberships(role), other) != 0
}

// AdminAmong returns the first of some roles that has itself been granted another WITH ADMIN OPTION, or 0.
func (s *Shared) AdminAmong(roles []uint32, other uint32) uint32 {
	for _, role := range roles {
		if slices.ContainsFunc(s.Members, func(m Member) bool { return m.Role == other && m.Member == role && m.Admin }) {
			return role
		}
	}
	return 0
}
