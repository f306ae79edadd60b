package catalog

import (
	"cmp"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/types"
)

// The class of tablespaces, and the two that every cluster has.
const (
	PgTablespaceOID      uint32 = 1213
	DefaultTablespaceOID uint32 = 1663
	GlobalTablespaceOID  uint32 = 1664
)

// Tablespace is a row of pg_tablespace. It is kept for dumps: a database is one file, and nothing looks at the location.
type Tablespace struct {
	OID, Owner     uint32
	Name, Location string
	ACL            acl.List
	Options        []string
}

// Tablespace returns the one of that name, or nil.
func (s *Shared) Tablespace(name string) *Tablespace {
	return first(s.Tablespaces, func(t *Tablespace) bool { return t.Name == name })
}

// TablespaceByOID returns the tablespace oid, or nil.
func (s *Shared) TablespaceByOID(oid uint32) *Tablespace {
	return first(s.Tablespaces, func(t *Tablespace) bool { return t.OID == oid })
}

// DefaultTablespace is that of the relations of a database that name none.
func (d *Database) DefaultTablespace() uint32 { return cmp.Or(d.Tablespace, DefaultTablespaceOID) }

// InTablespace returns the tables, materialized views and indexes of users that are in a tablespace.
func (c *Catalog) InTablespace(oid uint32) (list []*Relation) {
	for _, r := range c.relations.all() {
		if !r.System && (r.Stored() && r.Foreign == nil || r.Index != nil) && cmp.Or(r.Tablespace, c.Current().DefaultTablespace()) == oid {
			list = append(list, r)
		}
	}
	return list
}

var pgTablespace = newTable("pg_tablespace", `oid* spcname spcowner spcacl spcoptions`)

// locationSetting begins the row of polyreme_setting that has the location, for which pg_tablespace has no column.
func (t *Tablespace) locationSetting() string { return "location of " + oidText(t.OID) + "=" }

func (w *rowWriter) tablespace(t *Tablespace) {
	w.add(pgTablespace, cells{
		"oid": number(t.OID), "spcname": text(t.Name), "spcowner": number(t.Owner), "spcacl": types.ACLValue(t.ACL),
		"spcoptions": textArray(t.Options),
	})
	if t.Location != "" {
		w.add(sharedSetting, cells{"setting": text(t.locationSetting() + t.Location)})
	}
}

// readSetting reads a row of polyreme_setting, after the tablespaces.
func (s *Shared) readSetting(setting string) {
	if t := first(s.Tablespaces, func(t *Tablespace) bool { return strings.HasPrefix(setting, t.locationSetting()) }); t != nil {
		t.Location = strings.TrimPrefix(setting, t.locationSetting())
	} else {
		s.System = append(s.System, setting)
	}
}
