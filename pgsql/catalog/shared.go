package catalog

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/collate"
	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
)

// Relations in dependencies that stand for more than a table; sqlfsm knows them too.
const (
	SharedRelation    = 2 // what all databases share
	AuthorityRelation = 3 // who may do what
)

// The templates, which get their files when they are first needed.
const (
	Template1OID uint32 = 1
	Template0OID uint32 = 4
)

// Shared is this database's copy of what all databases of a cluster have in common.
type Shared struct {
	Roles       []Role // by OID
	Members     []Member
	Databases   []Database
	Tablespaces []Tablespace
	Files       []File
	Settings    []Settings
	System      []string // ALTER SYSTEM: name=value
	Comments    []SharedComment

	generation, authority int64 // see sqlfsm.Shared
	nextOID               uint32
	own                   uint32 // the file of this database
}

// Generation returns a number that grows with each change of what databases share.
func (s *Shared) Generation() int64 { return s.generation }

// Role is a row of pg_authid.
type Role struct {
	OID                                                                        uint32
	Name                                                                       string
	Superuser, Inherit, CreateRole, CreateDB, CanLogin, Replication, BypassRLS bool
	ConnectionLimit                                                            int64  // -1 for none
	Password                                                                   string // its verifier, "" for none
	ValidUntil                                                                 types.Value
}

// Database is a row of pg_database.
type Database struct {
	OID, Owner uint32
	Name       string
	LocaleNames
	Locale                      collate.Locale // what these mean
	Template, AllowsConnections bool
	ConnectionLimit             int64 // -1 for none
	ACL                         acl.List
	Tablespace                  uint32      // 0 for pg_default
	Level                       level.Level // that its file has or is to get
}

// File is the number by which the log knows the database.
func (d *Database) File() uint32 {
	if d.OID == DatabaseOID {
		return 0
	}
	return d.OID
}

// File is that of a database other than the first, and what it began as a copy of; itself for nothing.
type File struct{ Database, Template uint32 }

// Settings is a row of pg_db_role_setting; 0 stands for all.
type Settings struct {
	Database, Role uint32
	Config         []string // name=value
}

// SharedComment is a row of pg_shdescription.
type SharedComment struct {
	OID, Class uint32
	Text       string
}

func first[T any](list []T, is func(*T) bool) *T {
	for i := range list {
		if is(&list[i]) {
			return &list[i]
		}
	}
	return nil
}

// Role returns the role of that name, or nil.
func (s *Shared) Role(name string) *Role {
	return first(s.Roles, func(r *Role) bool { return r.Name == name })
}

// RoleByOID returns the role oid, or nil.
func (s *Shared) RoleByOID(oid uint32) *Role {
	return first(s.Roles, func(r *Role) bool { return r.OID == oid })
}

// Attributes returns the role oid; one that was dropped has none.
func (s *Shared) Attributes(oid uint32) *Role { return cmp.Or(s.RoleByOID(oid), &Role{OID: oid}) }

// Database returns the database of that name, or nil.
func (s *Shared) Database(name string) *Database {
	return first(s.Databases, func(d *Database) bool { return d.Name == name })
}

// DatabaseByOID returns the database oid, or nil.
func (s *Shared) DatabaseByOID(oid uint32) *Database {
	return first(s.Databases, func(d *Database) bool { return d.OID == oid })
}

// Current returns the database whose copy this is.
func (s *Shared) Current() *Database { return s.DatabaseByOID(cmp.Or(s.own, DatabaseOID)) }

// HasFile tells whether a database has its file.
func (s *Shared) HasFile(oid uint32) bool {
	return oid == DatabaseOID || first(s.Files, func(f *File) bool { return f.Database == oid }) != nil
}

// Config returns the settings of a role in a database.
func (s *Shared) Config(database, role uint32) []string {
	return cmp.Or(first(s.Settings, func(c *Settings) bool { return c.Database == database && c.Role == role }), &Settings{}).Config
}

// Setting returns what ALTER SYSTEM has given a parameter, or "".
func (s *Shared) Setting(name string) string {
	for _, set := range s.System {
		if n, value, _ := strings.Cut(set, "="); n == name {
			return value
		}
	}
	return ""
}

// NewOID returns one for a role, a database or a tablespace.
func (s *Shared) NewOID() uint32 {
	s.nextOID++
	return s.nextOID - 1
}

// Reserve returns some OIDs that NewOID will not give.
func (s *Shared) Reserve(count uint32) OIDs {
	s.nextOID += count
	return OIDs{Next: s.nextOID - count, End: s.nextOID}
}

// AddRoleWithOID adds a role under an OID that no role has now.
func (s *Shared) AddRoleWithOID(r Role) {
	s.Roles, s.nextOID = append(s.Roles, r), max(s.nextOID, r.OID+1)
	slices.SortFunc(s.Roles, func(a, b Role) int { return cmp.Compare(a.OID, b.OID) })
}

// Shared returns what databases share, for change. Lists within its rows are to be replaced.
func (e *Edit) Shared() *Shared {
	if e.shared == nil {
		s := *e.base.Shared
		s.Roles, s.Members, s.Databases, s.Files = slices.Clone(s.Roles), slices.Clone(s.Members), slices.Clone(s.Databases), slices.Clone(s.Files)
		s.Settings, s.Comments, s.Tablespaces = slices.Clone(s.Settings), slices.Clone(s.Comments), slices.Clone(s.Tablespaces)
		s.generation++
		e.shared = &s
	}
	return e.shared
}

// changesAuthority tells whether somebody who was there before may do other things now.
func (s *Shared) changesAuthority(old *Shared) bool {
	return !slices.Equal(s.Members, old.Members) || !reflect.DeepEqual(s.Tablespaces, old.Tablespaces) || slices.ContainsFunc(old.Roles, func(was Role) bool {
		is := s.Attributes(was.OID)
		return is.Name != was.Name || is.Superuser != was.Superuser || is.Inherit != was.Inherit || is.BypassRLS != was.BypassRLS
	}) || slices.ContainsFunc(old.Databases, func(was Database) bool {
		is := s.DatabaseByOID(was.OID)
		return is != nil && (is.Owner != was.Owner || is.Level != was.Level || !slices.Equal(is.ACL, was.ACL) || (is.ACL == nil) != (was.ACL == nil))
	})
}

// ownACL returns the privileges that an object has in its own row, nil where it is not one that databases share.
func (s *Shared) ownACL(o *Object) *acl.List {
	switch o.Kind {
	case acl.Database:
		return &s.DatabaseByOID(o.OID).ACL
	case acl.Tablespace:
		return &s.TablespaceByOID(o.OID).ACL
	}
	return nil
}
