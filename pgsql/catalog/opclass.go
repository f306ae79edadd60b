package catalog

import "polyreme/pgsql/types"

// AccessMethodOID returns the OID of the access method, 0 where there is none
// of that name.
func AccessMethodOID(name string) uint32 { return loadSystem().methods[name] }

// HasAccessMethod tells whether the access method is there: an extension may have to bring it.
func (c *Catalog) HasAccessMethod(name string) bool {
	row, _ := c.builtinRow("pg_am", "amname", AccessMethodOID(name))
	return row != nil
}

// AccessMethodName returns the name of the access method oid.
func AccessMethodName(oid uint32) string { return loadSystem().methodName[oid] }

// OpClassByOID returns the operator class oid, or nil.
func OpClassByOID(oid uint32) *OpClass { return loadSystem().classByOID[oid] }

// OpClassByName returns the operator class of the access method, or nil.
func OpClassByName(method, name string) *OpClass {
	s := loadSystem()
	am := s.methods[method]
	for i := range s.opClasses {
		if c := &s.opClasses[i]; c.Method == am && c.Name == name {
			return c
		}
	}
	return nil
}

// HasOpClass tells whether the operator class is there: an extension may have to bring it.
func (c *Catalog) HasOpClass(class *OpClass) bool {
	return class != nil && (class.Extension == "" || c.Extension(class.Extension) != nil)
}

// OpClassesOf returns the operator classes of an extension.
func OpClassesOf(extension string) (all []*OpClass) {
	s := loadSystem()
	for i := range s.opClasses {
		if s.opClasses[i].Extension == extension {
			all = append(all, &s.opClasses[i])
		}
	}
	return all
}

// DefaultOpClass returns the OID of the default operator class of the access
// method for the type, 0 where there is none.
func DefaultOpClass(method string, oid types.OID) uint32 {
	s := loadSystem()
	am := s.methods[method]
	for _, input := range [...]types.OID{oid, binaryCoercible(oid)} {
		if input == 0 {
			continue
		}
		for i := range s.opClasses {
			if c := &s.opClasses[i]; c.Method == am && c.Default && c.Input == input {
				return c.OID
			}
		}
	}
	return 0
}

// binaryCoercible returns the type whose operator class serves oid where it
// has none of its own.
func binaryCoercible(oid types.OID) types.OID {
	switch oid {
	case types.VarcharOID:
		return types.TextOID
	case types.CidrOID:
		return types.InetOID
	case types.RegprocOID, types.RegprocedureOID, types.RegoperOID, types.RegoperatorOID, types.RegclassOID,
		types.RegtypeOID, types.RegroleOID, types.RegnamespaceOID, types.RegcollationOID, types.RegconfigOID,
		types.RegdictionaryOID:
		return types.OidOID
	}
	switch t := types.ByOID(oid); {
	case t == nil || t.IsArray():
		return types.AnyarrayOID
	case t.Kind == 'r':
		return types.AnyrangeOID
	case t.Kind == 'm':
		return types.AnymultirangeOID
	case t.Kind == 'c':
		return types.RecordOID
	case t.Kind == 'e':
		return types.AnyenumOID
	}
	return 0
}

// familyHas tells whether a member of an operator class's family has a value. columns are that of the family and that of the value.
func (c *Catalog) familyHas(class uint32, catalog, columns, value string) bool {
	family, _ := c.builtinRow("pg_opclass", "opcfamily", class)
	for f := range c.builtinRows(catalog, columns) {
		if family != nil && f[1] == family[0] && f[2] == value {
			return true
		}
	}
	return false
}
