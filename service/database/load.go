package database

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"polyreme/archive/restore"
	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl/admin"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/sqlfsm"
	"polyreme/txn/bulk"
)

// Loading a database that was restored (docs/decisions/0057)
//
//  1. The node takes the lock of loads, and has the log add a file without a database.
//  2. The bytes of the file follow in short entries, no faster than all nodes take them.
//  3. One entry gives it its name, and brings back the roles that it needs.
//
// Nobody can see anything before 3. The leader drops a file that is being loaded while nobody has the lock.

const (
	loadPieceBytes = 512 << 10
	abandonLimit   = 10 * time.Second
	// databaseRows is the OID of pg_database_oid_index, whose key 0 stands for the load.
	databaseRows = 2672
)

// CheckLoad tells early why no database can be loaded under a name.
func (r *Registry) CheckLoad(ctx context.Context, name string) error {
	cat, err := r.First.Current(ctx)
	if err != nil {
		return err
	}
	return admin.CheckNewDatabase(cat.Shared, name)
}

// Load makes a restored database one of the cluster, under a name. It returns what the operator should know.
func (r *Registry) Load(ctx context.Context, d *restore.Database, name string, progress func(restore.Progress)) (notices []string, err error) {
	unlock, ok := r.First.lockLoads(ctx)
	if !ok {
		return nil, errors.New("another database is being loaded into this cluster: try again when that is done")
	}
	defer unlock()
	if err := r.MakeTemplates(ctx); err != nil {
		return nil, err
	}
	cat, err := r.First.Current(ctx)
	if err != nil {
		return nil, err
	}
	if _, err := r.enter(cat.Edit().Shared(), d, 0, name); err != nil { // a trial
		return nil, err
	}
	var oid uint32
	err = r.First.Change(ctx, func(s *catalog.Shared) bool {
		oid = s.NewOID()
		s.Files = append(slices.DeleteFunc(s.Files, isLoading), catalog.File{Database: oid, Template: sqlfsm.Loading})
		return true
	})
	if err == nil {
		err = r.sendFile(ctx, oid, d, progress)
	}
	if err != nil {
		return nil, err
	}
	var refusal error
	err = r.First.Change(ctx, func(s *catalog.Shared) bool {
		at := slices.Index(s.Files, catalog.File{Database: oid, Template: sqlfsm.Loading})
		if refusal = sqlfsm.ErrNotLoading; at >= 0 {
			s.Files[at].Template = sqlfsm.Loaded
			notices, refusal = r.enter(s, d, oid, name)
		}
		return refusal == nil
	})
	return notices, errors.Join(err, refusal)
}

func isLoading(f catalog.File) bool { return f.Template == sqlfsm.Loading }

// lockLoads takes the lock, unless somebody has it.
func (d *Database) lockLoads(ctx context.Context) (unlock func(), ok bool) {
	holder := d.locks.NewHolder(0)
	unlock = func() { holder.Release(0) }
	if holder.Acquire(ctx, locks.Request{Items: []locks.Item{locks.OnRow(databaseRows, 0, locks.ForUpdate)}, Wait: locks.Fail}).Outcome != locks.Granted {
		unlock()
		return nil, false
	}
	return unlock, true
}

// dropAbandoned is the leader's chore for the first database.
func (d *Database) dropAbandoned(ctx context.Context, cat *catalog.Catalog) {
	if !slices.ContainsFunc(cat.Files, isLoading) {
		return
	}
	ctx, done := context.WithTimeout(ctx, abandonLimit)
	defer done()
	unlock, ok := d.lockLoads(ctx)
	if !ok {
		return
	}
	defer unlock()
	err := d.Change(ctx, func(s *catalog.Shared) bool {
		before := len(s.Files)
		s.Files = slices.DeleteFunc(s.Files, isLoading)
		return len(s.Files) < before
	})
	d.Logger.Info("the load of a database was not completed: its file is dropped", "err", err)
}

// sendFile gives the log the bytes of a file.
func (r *Registry) sendFile(ctx context.Context, database uint32, d *restore.Database, progress func(restore.Progress)) error {
	f, err := os.Open(d.Path)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if err := r.disks.Admit(ctx, info.Size(), true); err != nil {
		return err
	}
	r.disks.Done(info.Size())
	sender := bulk.Sender{Log: loadLog{r.First}}
	for offset := int64(0); offset < info.Size(); {
		piece := make([]byte, min(loadPieceBytes, info.Size()-offset))
		if _, err := d.Key.File(f, atrest.Pages).ReadAt(piece, offset); err != nil {
			return err
		}
		params := []types.Value{types.IntValue(int64(database)), types.IntValue(offset), types.BlobValue(piece)}
		if _, err := sender.Piece(ctx, raftlog.Operation{Kind: raftlog.OpLoad, Params: params}); err != nil {
			return err
		}
		offset += int64(len(piece))
		progress(restore.Progress{Phase: "load", Done: offset, Total: info.Size()})
	}
	return nil
}

// loadLog implements bulk.Log.
type loadLog struct{ first *Database }

func (l loadLog) Apply(ctx context.Context, e *raftlog.Entry) (raftlog.Result, raftlog.Index, error) {
	result, index, err := l.first.Log.Propose(ctx, e)
	if err == nil && result.Status != raftlog.Applied {
		err = result.Unexpected()
	}
	return result, index, err
}

func (l loadLog) AwaitNodes(ctx context.Context, index raftlog.Index) error {
	l.first.AwaitFollowers(ctx, index)
	return nil
}

// enter adds a database to what all share, with the roles that it needs and the settings that it had.
func (r *Registry) enter(s *catalog.Shared, d *restore.Database, oid uint32, name string) (notices []string, err error) {
	if own := r.Machine.Version(); d.Format != own {
		return nil, fmt.Errorf("the database has format %d, and this cluster %d: restore it as a cluster of its own, and take it from there", d.Format, own)
	}
	if err := admin.CheckNewDatabase(s, name); err != nil {
		return nil, err
	}
	sameCluster := d.Cluster == r.ClusterID()
	for _, was := range d.Roles {
		switch is := s.RoleByOID(was.OID); {
		case is == nil:
			notices = append(notices, reviveRole(s, was))
		case is.Name != was.Name && !sameCluster: // within one an OID is never given again, so it was renamed
			return nil, fmt.Errorf("role %q of the archive's cluster has the OID that %q has here, which would get all that is its own: "+
				"restore the archive as a cluster of its own, and take the database from there with pg_dump", was.Name, is.Name)
		}
	}
	row := d.Row
	row.OID, row.Name, row.Template = oid, name, false
	s.Databases = append(s.Databases, row)
	for _, set := range d.Settings {
		needed := slices.ContainsFunc(d.Roles, func(role catalog.Role) bool { return role.OID == set.Role })
		if set.Database = oid; set.Role < catalog.FirstUserOID || needed || sameCluster && s.RoleByOID(set.Role) != nil {
			s.Settings = append(s.Settings, set)
		}
	}
	if d.Comment != "" {
		s.Comments = append(s.Comments, catalog.SharedComment{OID: oid, Class: catalog.PgDatabaseOID, Text: d.Comment})
	}
	return notices, nil
}

// reviveRole brings a role back that is gone, so that its objects have an owner: without a password, attributes or
// memberships. To give them to a superuser instead would lend its rights to their functions and views.
func reviveRole(s *catalog.Shared, was catalog.Role) (notice string) {
	name := was.Name
	if s.Role(name) != nil {
		name = fmt.Sprint("restored_", was.OID)
	}
	s.AddRoleWithOID(catalog.Role{OID: was.OID, Name: name, Inherit: true, ConnectionLimit: -1})
	return fmt.Sprintf("role %q has objects or privileges in the database, but is not in the cluster: it is there now as %q, and cannot log in", was.Name, name)
}
