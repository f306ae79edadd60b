package catalog

import (
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// The versions of rows
//
// Each row of a table that is Versioned has a hidden column with the version that its last write has given it. That is the system column
// xmin. A table of an earlier format gets the column when its database is upgraded. Its rows are not rewritten, and count as frozen.

const (
	// VersionColumn is the physical name of that column.
	VersionColumn = "xmin"
	// VersionColumnSQL defines it. A row that lacks it has PostgreSQL's FrozenTransactionId.
	VersionColumnSQL = VersionColumn + " INTEGER DEFAULT 2"
	// versionedFrozenXID is relfrozenxid of a table that is Versioned. That of others is 0.
	versionedFrozenXID = 3
)

// versioningMax is how many tables get versions in one entry, which is to be short.
const versioningMax = 32

// Versioning gives the rows of some tables of an earlier format their versions.
type Versioning struct {
	Tables []VersionedTable
	Ops    []Op // record it in the catalog
}

// VersionedTable is one of these tables, with the version that it must still have.
type VersionedTable struct {
	ObjectVersion
	Physical   string
	Definition string // its new CREATE TABLE
}

// NextVersioning returns that for the next tables of a database, but for those in except. It returns nil when no table is left.
func NextVersioning(query Query, except []uint32) (*Versioning, error) {
	var v Versioning
	err := query(`SELECT c.oid, ifnull(v.version, 0), s.sql FROM sqlite_schema s CROSS JOIN pg_class c ON c.oid = CAST(substr(s.name, 2) AS INTEGER)
		LEFT JOIN polyreme_relation_version v ON v.relation = c.oid
		WHERE s.type = 'table' AND s.name = 't' || c.oid AND c.oid >= 16384 AND c.relfrozenxid = 0 ORDER BY c.oid`, nil, func(row []types.Value) error {
		if oid := oidOf(row[0]); len(v.Tables) < versioningMax && !slices.Contains(except, oid) {
			_, parts, _ := strings.Cut(stringOf(row[2]), "(")
			definition := "CREATE TABLE " + TablePhysical(oid) + " (" + VersionColumnSQL + ", " + parts // the file puts new columns last
			v.Tables = append(v.Tables, VersionedTable{ObjectVersion{oid, uint64(row[1].Int64())}, TablePhysical(oid), definition})
		}
		return nil
	})
	if err != nil || v.Tables == nil {
		return nil, err
	}
	var w opWriter
	w.nextVersion()
	for _, t := range v.Tables {
		w.change(setByOID("pg_class", t.OID, "relfrozenxid", number(versionedFrozenXID)))
		w.setVersion(int64(t.OID))
	}
	v.Ops = w.ops
	return &v, nil
}
