package catalog

import (
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgwire/pgerr"
)

// asked are the objects of has_*_privilege. Those without a class are the superuser's alone.
var asked = map[string]struct {
	class uint32
	kind  acl.Kind
}{
	"table": {PgClassOID, acl.Table}, "sequence": {PgClassOID, acl.Sequence}, "column": {PgClassOID, acl.Column}, "any_column": {PgClassOID, acl.Column},
	"schema": {PgNamespaceOID, acl.Schema}, "database": {PgDatabaseOID, acl.Database}, "function": {PgProcOID, acl.Function},
	"type": {PgTypeOID, acl.Type}, "language": {PgLanguageOID, acl.Language}, "tablespace": {PgTablespaceOID, acl.Tablespace},
	"foreign_data_wrapper": {PgForeignDataWrapperOID, acl.Wrapper}, "server": {PgForeignServerOID, acl.Server},
}

// HasPrivilege decides the has_*_privilege family, pg_has_role and row_security_active. name is that of
// an object in no schema, or of a column, whose number comes after a #. ok is false where there is no such object.
func (f *Functions) HasPrivilege(what string, role, object uint32, name, privileges string) (has, ok bool, err error) {
	c, of := f.Current(), asked[what]
	switch {
	case what == "role":
		has, err = c.hasRole(role, object, privileges)
		return has, true, err
	case what == "row_security":
		return c.RelationByOID(object) != nil && c.Binds(c.RelationByOID(object), role), true, nil
	case of.class == 0:
		return c.Attributes(role).Superuser, true, nil
	case name != "" && slices.Contains(inNoSchema, objectTypes[c.className(of.class)]) && what != "schema":
		a, err := c.Locate(objectTypes[c.className(of.class)], []string{name}, nil, nil)
		if object = a.OID; err != nil {
			return false, false, err
		}
	}
	wanted, err := WantedRights(of.kind.All(c.Level), privileges)
	switch o := c.Object(of.class, object); {
	case err != nil || o == nil:
		return false, false, err
	case what == "sequence" && o.Kind != acl.Sequence:
		return false, false, pgerr.New(pgerr.WrongObjectType, "\"%s\" is not a sequence", o.Name)
	case what == "any_column":
		return c.May(role, c.RelationByOID(object), wanted, nil), true, nil
	case what != "column":
		return c.Rights(role, o)&wanted != 0, true, nil
	}
	num, err := askedColumn(c.RelationByOID(object), name)
	return c.May(role, c.RelationByOID(object), wanted, []int16{num}), num != 0, err
}

func askedColumn(r *Relation, name string) (int16, error) {
	n, bad := strconv.Atoi(strings.TrimPrefix(name, "#"))
	for _, column := range r.Columns {
		if column.Name == name || int(column.Num) == n {
			if column.Dropped {
				return 0, nil
			}
			return column.Num, nil
		}
	}
	if num := SystemColumnNum(name); num != 0 {
		return num, nil
	} else if n < 0 && -n <= len(systemColumns) {
		return int16(n), nil
	}
	if bad != nil {
		return 0, pgerr.New(pgerr.UndefinedColumn, `column "%s" of relation "%s" does not exist`, name, r.Name)
	}
	return 0, nil
}

// WantedRights reads the list of privileges that a has_*_privilege function is asked for. The object can have all.
func WantedRights(all acl.Rights, privileges string) (wanted acl.Rights, err error) {
	for word := range strings.SplitSeq(privileges, ",") {
		name, option := strings.CutSuffix(privilegeWord(word), " WITH GRANT OPTION")
		one := acl.Named(name) & all
		if one == 0 && name != "RULE" {
			return 0, errPrivilegeType(word)
		}
		if option {
			one = one.Options()
		}
		wanted |= one
	}
	return wanted, nil
}

// privilegeWord returns an item of a list of privileges in upper case, as far as the longest of them reaches.
func privilegeWord(word string) string {
	const lengthMax = 64
	word = strings.TrimSpace(word)
	return strings.ToUpper(word[:min(len(word), lengthMax)])
}

func errPrivilegeType(word string) error {
	return pgerr.New(pgerr.InvalidParameterValue, "unrecognized privilege type: \"%s\"", strings.TrimSpace(word))
}

func (s *Shared) hasRole(role, other uint32, privileges string) (has bool, err error) {
	for word := range strings.SplitSeq(privileges, ",") {
		switch privilegeWord(word) {
		case "USAGE":
			has = has || s.ActsAs(role, other)
		case "MEMBER":
			has = has || s.Attributes(role).Superuser || slices.Contains(s.Memberships(role), other)
		case "SET":
			has = has || s.MayBecome(role, other)
		case "USAGE WITH GRANT OPTION", "USAGE WITH ADMIN OPTION", "MEMBER WITH GRANT OPTION", "MEMBER WITH ADMIN OPTION",
			"SET WITH GRANT OPTION", "SET WITH ADMIN OPTION":
			has = has || s.Administers(role, other)
		default:
			return false, errPrivilegeType(word)
		}
	}
	return has, nil
}
