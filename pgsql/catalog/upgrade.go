package catalog

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/level"
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// SystemRelation stands for the system's own rows in the dependencies of an entry: its version
// is that of the schema with which the last upgrade came, 0 before the first.
const SystemRelation = 1

const (
	// A release before the first upgrade has made no column for it.
	addSystemVersionSQL = `ALTER TABLE polyreme_catalog ADD COLUMN system_version INTEGER NOT NULL DEFAULT 0`
)

// Upgrading is what brings a database of an older release up to this one.
type Upgrading struct {
	Ops []Op
	// ReliesOn has the versions that objects must still have when the statements run.
	ReliesOn []ObjectVersion
	// Files are the other databases that the cluster has as long as that is so.
	Files []File
}

// ObjectVersion is the version of the schema with which an object was changed last.
type ObjectVersion struct {
	OID     uint32
	Version uint64
}

// ViewAnalysis tells what this release makes of the stored query of a view. Each gives nil where that cannot be analyzed.
type ViewAnalysis struct {
	Collations   func(*Catalog, *Relation) []uint32 // of its columns
	Dependencies func(*Catalog, *Relation) []ViewDependency
}

// viewsRenewedSince is the syscat.Version from which on row types and views are recorded as they are now. Renewing a view twice would
// make it depend on a whole table of which it uses one column.
const viewsRenewedSince = 6

// NeedsUpgrade tells whether a database says that it is of an older release.
func NeedsUpgrade(query Query) bool {
	state, err := readCatalogState(query)
	return err == nil && state.systemVersion < syscat.Version
}

// Upgrade compares a database with what this release would have made: the system's own rows, and
// those that record what users have made. It returns nil if the database is of this release or a
// later one. What users have changed of the system's objects (the schema public) stays as it is.
func Upgrade(query Query, views ViewAnalysis) (*Upgrading, error) {
	state, err := readCatalogState(query)
	if err != nil || state.systemVersion >= syscat.Version {
		return nil, err
	}
	c, err := Load(query)
	if err != nil {
		return nil, err
	}
	u := upgrade{query: query, changed: map[string]bool{oidText(PublicOID): true}, exists: map[string]bool{}}
	version, err := u.readState()
	if err != nil {
		return nil, err
	}
	if state.systemVersion == 0 {
		u.ops.define(addSystemVersionSQL)
	}
	if err := u.systemRows(); err != nil {
		return nil, err
	}
	if c.Level.Has(level.Catalogs) { // the comparison has taken them back
		u.ops.addRows18()
	}
	edit := c.Edit()
	if state.systemVersion < viewsRenewedSince {
		edit.renumberRowTypes()
		edit.collateViews(views.Collations)
		edit.renewDependencies(views.Dependencies)
	}
	u.ops.ops = append(u.ops.ops, edit.Operations()...) // these make the next version of the schema
	err = query(unversionedSQL, nil, func(v []types.Value) error {
		u.ops.setVersion(v[0].Int64())
		return nil
	})
	if err != nil {
		return nil, err
	}
	u.ops.setVersion(SystemRelation)
	u.ops.change(UpdateRows("polyreme_catalog", []string{"system_version"}, nil, number(syscat.Version)))
	result := &Upgrading{Ops: u.ops.ops, Files: c.Files, ReliesOn: []ObjectVersion{{SystemRelation, version}, {SharedRelation, c.sharedVersion}}}
	edit.ReliesOn(func(oid uint32, version uint64) {
		result.ReliesOn = append(result.ReliesOn, ObjectVersion{oid, version})
	})
	return result, nil
}

// collateViews gives the columns of views the collations of their expressions. Earlier releases gave them those of their types.
func (e *Edit) collateViews(collations func(*Catalog, *Relation) []uint32) {
	for _, r := range e.base.Relations() {
		if r.System || r.Kind != KindView {
			continue
		}
		for i, oid := range collations(e.base, r) {
			if i < len(r.Columns) && oid != 0 && oid != r.Columns[i].Collation {
				e.Relation(r.OID).Columns[i].Collation = oid
			}
		}
	}
}

// renewDependencies gives views, materialized views and policies those of this release. In earlier ones a whole row made
// them depend on all its columns, and the rows of a function on none.
func (e *Edit) renewDependencies(dependencies func(*Catalog, *Relation) []ViewDependency) {
	for _, r := range e.base.Relations() {
		if r.System || r.View == nil {
			continue
		}
		if now := dependencies(e.base, r); now != nil && !slices.Equal(now, r.View.Depends) {
			e.Relation(r.OID).View.Depends = now
		}
	}
}

// systemRows makes the system's tables and rows those of this release.
func (u *upgrade) systemRows() error {
	tables := map[string]*Relation{}
	for _, r := range loadSystem().relations {
		if r.Kind == KindTable {
			tables[r.Physical] = r
			u.create(r)
		}
	}
	const withNames = `SELECT nspacl FROM pg_namespace WHERE oid = 2200 AND instr(nspacl, CAST('pg_database_owner' AS BLOB))` // Lists had names.
	err := u.query(withNames, nil, func(old []types.Value) error {
		list := types.ACLValue(Empty().ACL(Empty().Owned(PublicOID)))
		u.ops.change(UpdateRows("pg_namespace", []string{"nspacl"}, []string{"oid", "nspacl"}, list, number(PublicOID), old[0].Clone()))
		return nil
	})
	if err != nil {
		return err
	}
	u.ops.addAuthority()
	for _, name := range syscat.Names {
		if u.shared && slices.ContainsFunc(sharedTables, func(t *table) bool { return t.name == name }) {
			continue
		}
		if err := u.compare(tables[name], syscat.Open(name)); err != nil {
			return fmt.Errorf("compare %s: %w", name, err)
		}
	}
	return nil
}

// upgrade collects what an older database lacks.
type upgrade struct {
	query   Query
	changed map[string]bool // OIDs of the system's objects that users have changed or commented on
	exists  map[string]bool // SQLite's tables and indexes
	shared  bool            // users have changed roles or databases
	ops     opWriter
}

// readState finds out what the database has, and returns the version of SystemRelation.
func (u *upgrade) readState() (version uint64, err error) {
	err = u.query(`SELECT relation, version FROM polyreme_relation_version WHERE abs(relation) < 16384`, nil, func(v []types.Value) error {
		if oid := v[0].Int64(); oid == SystemRelation {
			version = uint64(v[1].Int64())
		} else if oid == SharedRelation {
			u.shared = true
		} else {
			u.changed[strconv.FormatInt(max(oid, -oid), 10)] = true
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	return version, u.query(`SELECT name FROM sqlite_schema`, nil, func(v []types.Value) error {
		u.exists[stringOf(v[0])] = true
		return nil
	})
}

// create makes a system table and the indexes that are not there.
func (u *upgrade) create(r *Relation) {
	if !u.exists[r.Physical] {
		u.ops.define(createSystemTable(r))
	}
	for _, i := range r.Indexes {
		if i.Physical != "" && !u.exists[i.Physical] {
			u.ops.define(createSystemIndex(r, i))
		}
	}
}

// compare deletes the system's rows that this release does not have, and inserts those that the
// database does not. The first column of each catalog is the OID of the object that it is about.
func (u *upgrade) compare(r *Relation, rows *syscat.Table) error {
	t := table{name: r.Physical, columns: rows.Columns}
	had := map[string][]types.Value{} // the rowids of equal rows
	if u.exists[r.Physical] {
		sql := `SELECT "` + r.RowID + `", "` + strings.Join(rows.Columns, `", "`) + `" FROM "` + r.Physical + `" WHERE "` + rows.Columns[0] + `" < 16384`
		err := u.query(sql, nil, func(v []types.Value) error {
			values := v[1:]
			if !u.changed[strconv.FormatInt(values[0].Int64(), 10)] {
				key := rowKey(values)
				had[key] = append(had[key], types.IntValue(v[0].Int64()))
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	var inserts [][]types.Value
	values := make([]types.Value, len(rows.Columns))
	for fields := range rows.Rows {
		for i, column := range r.Columns {
			values[i] = fieldValue(column, fields[i])
		}
		key := rowKey(values)
		if same := had[key]; len(same) > 0 {
			had[key] = same[1:]
		} else if !u.changed[fields[0]] {
			inserts = append(inserts, slices.Clone(values))
		}
	}
	var gone []types.Value
	for _, rowids := range had { // in any order: sorted below
		gone = append(gone, rowids...)
	}
	slices.SortFunc(gone, func(a, b types.Value) int { return cmp.Compare(a.Int64(), b.Int64()) })
	for _, rowid := range gone {
		u.ops.change(DeleteRows(r.Physical, []string{r.RowID}, rowid))
	}
	for _, row := range inserts {
		u.ops.change(InsertRow(t.name, t.columns, row...))
	}
	return nil
}

// rowKey is equal for equal rows.
func rowKey(values []types.Value) string {
	var key []byte
	for _, v := range values {
		key = types.AppendTagged(key, v)
	}
	return string(key)
}
