package types

import (
	"strconv"
	"sync"

	"polyreme/pgsql/syscat"
)

// The rows of the system's catalogs and views are composite types with PostgreSQL's OIDs, which follow no rule.

// catalogRowsEnd is above all of these OIDs.
const catalogRowsEnd = 1 << 14

// catalogRowPair has the OIDs of such a type and of the array over it.
type catalogRowPair struct{ row, array uint16 }

// catalogRows has each pair under both of its OIDs.
var catalogRows = sync.OnceValue(func() *[catalogRowsEnd]catalogRowPair {
	var all [catalogRowsEnd]catalogRowPair
	read := func(f []string) bool {
		row, _ := strconv.Atoi(f[0])
		if array, _ := strconv.Atoi(f[1]); f[2] == "c" {
			all[row] = catalogRowPair{uint16(row), uint16(array)}
			all[array] = all[row]
		}
		return true
	}
	syscat.Select("pg_type", "oid typarray typtype")(read)
	syscat.Select18("pg_type", "oid typarray typtype")(read)
	return &all
})

// CatalogRow returns the type of a system relation's rows that a type is, or is the array over. It returns 0 for all other types.
func CatalogRow(oid OID) OID {
	if oid == 0 || oid >= catalogRowsEnd || oid < typeOIDMax && typeByOID[oid] != 0 {
		return 0
	}
	return OID(catalogRows()[oid].row)
}

func catalogRowType(oid OID) *Type {
	row := CatalogRow(oid)
	if row == 0 {
		return nil
	}
	t := compositeType(row, OID(catalogRows()[oid].array))
	if oid != row {
		return arrayType(t)
	}
	return t
}
