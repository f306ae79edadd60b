package replay

import (
	"fmt"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
)

// NeedsUpgrade tells whether the database that conn sees is of an older release.
func NeedsUpgrade(conn *sqlite.Conn) bool { return catalog.NeedsUpgrade(queryOn(conn)) }

// VersionRows returns the next entry that gives the tables of an older database the versions of their rows, or nil if all have them.
// These entries come before that of Upgrade. The tables in except are left as they are.
func VersionRows(conn *sqlite.Conn, except []uint32) (*raftlog.Entry, error) {
	if !NeedsUpgrade(conn) {
		return nil, nil
	}
	v, err := catalog.NextVersioning(queryOn(conn), except)
	if v == nil {
		return nil, err
	}
	e := &raftlog.Entry{ChangesSchema: true}
	for _, t := range v.Tables {
		e.Dependencies = append(e.Dependencies, raftlog.Dependency{Relation: t.OID, Version: raftlog.SchemaVersion(t.Version)})
		e.Operations = append(e.Operations, raftlog.Operation{Kind: raftlog.OpDefineTable, SQL: t.Definition, Params: []types.Value{types.TextValue(t.Physical)}})
	}
	addOperations(e, v.Ops)
	return e, nil
}

// Upgrade returns the entry that brings the database that conn sees up to this release, or nil if
// it is. The rows are in the entry, so that all nodes get the same. It also returns the other
// databases of the cluster: the entry is not applied if there is one more by then.
func Upgrade(conn *sqlite.Conn) (e *raftlog.Entry, others []catalog.File, err error) {
	defer reportPanic(&err)
	u, err := catalog.Upgrade(queryOn(conn), plan.ViewAnalysis())
	if u == nil {
		return nil, nil, err
	}
	e = &raftlog.Entry{ChangesSchema: true}
	for _, object := range u.ReliesOn {
		e.Dependencies = append(e.Dependencies, raftlog.Dependency{Relation: object.OID, Version: raftlog.SchemaVersion(object.Version)})
	}
	addOperations(e, u.Ops)
	return e, u.Files, nil
}

// RehearseUpgrade upgrades the database that conn sees and reads the catalog that comes of it, to
// find out whether that works. conn is in a transaction, which the caller rolls back.
func RehearseUpgrade(conn *sqlite.Conn) (err error) {
	defer reportPanic(&err)
	e, _, err := Upgrade(conn)
	if e == nil {
		return err
	}
	if err := sqlfsm.RehearseEdits(conn, e.Operations); err != nil {
		return err
	}
	_, err = catalog.Load(queryOn(conn))
	return err
}

// reportPanic makes an error of the loader's panic over rows that do not fit together.
func reportPanic(err *error) {
	if r := recover(); r != nil {
		*err = fmt.Errorf("the system catalogs contradict themselves: %v", r)
	}
}
