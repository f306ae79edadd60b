package database

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/syscat"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/replay"
	"polyreme/sqlfsm/sqlite"
)

// Upgrader brings the system catalogs of all databases up to this release, those of closed ones and
// templates too. It is the leader's cluster.Upgrader.
//
// The first database comes last, by an entry that is applied only if no database was created
// meanwhile. So if the first is up to date all are, and a new leader need not open the others to find out.
type Upgrader struct{ Machine *databases.Machine }

// Rehearse upgrades each database in a workspace, which changes nothing, and tells why that fails.
func (u Upgrader) Rehearse(ctx context.Context) error {
	first, others, err := u.plan(ctx, 0)
	if first == nil {
		return err
	}
	for _, file := range append(others, catalog.File{}) {
		err := u.with(file.Database, func(f *databases.File) error {
			w, err := f.Workspace(ctx, sqlfsm.WorkspaceConfig{})
			if err != nil {
				return err
			}
			return errors.Join(replay.RehearseUpgrade(w.Conn), w.Close())
		})
		if err != nil && !errors.Is(err, databases.ErrDropped) {
			return err
		}
	}
	return nil
}

// Upgrade gives apply an entry for each database that needs one, and tells whether there was any.
func (u Upgrader) Upgrade(ctx context.Context, apply func(*raftlog.Entry) error) (upgraded bool, err error) {
	if u.Machine.Version() < syscat.Version {
		return false, nil
	}
	done := map[uint32]bool{}
	for {
		first, others, err := u.plan(ctx, 0)
		if first == nil {
			return false, err
		}
		others = slices.DeleteFunc(slices.Clone(others), func(f catalog.File) bool { return done[f.Database] || isLoading(f) })
		if len(others) == 0 {
			if changed, err := u.versionRows(ctx, 0, apply); err != nil {
				return false, err
			} else if !changed {
				return true, inDatabase(0, apply(first))
			}
		}
		for _, file := range others {
			err := u.upgradeOther(ctx, file.Database, apply)
			if errors.Is(err, databases.ErrDropped) { // or not there yet: the next list tells
				break
			} else if err != nil {
				return false, err
			}
			done[file.Database] = true
		}
	}
}

// upgradeOther upgrades a database other than the first.
func (u Upgrader) upgradeOther(ctx context.Context, database uint32, apply func(*raftlog.Entry) error) error {
	if _, err := u.versionRows(ctx, database, apply); err != nil {
		return err
	}
	e, _, err := u.plan(ctx, database)
	if e == nil {
		return err
	}
	return inDatabase(database, apply(e))
}

// versionRows gives apply the entries of replay.VersionRows for a database, and tells whether there was any.
func (u Upgrader) versionRows(ctx context.Context, database uint32, apply func(*raftlog.Entry) error) (changed bool, err error) {
	for ; u.Machine.Version().Has(raftlog.RowVersions); changed = true {
		var e *raftlog.Entry
		err := u.with(database, func(f *databases.File) error {
			return f.Read(ctx, func(conn *sqlite.Conn) (err error) {
				e, err = replay.VersionRows(conn, f.PreparedRelations())
				return err
			})
		})
		if e == nil {
			return changed, err
		}
		e.Database, e.Moment.Time = database, raftlog.Microseconds(time.Now())
		if err := apply(e); err != nil {
			return changed, inDatabase(database, err)
		}
	}
	return false, nil
}

// Pending tells whether the system catalogs on this node are those of an older release.
func (u Upgrader) Pending(ctx context.Context) bool {
	reader, err := u.Machine.First().Reader(ctx)
	if err != nil {
		return false
	}
	defer reader.Release()
	return reader.Schema != 0 && replay.NeedsUpgrade(reader.Conn)
}

// plan is replay.Upgrade for a database as it is now.
func (u Upgrader) plan(ctx context.Context, database uint32) (e *raftlog.Entry, others []catalog.File, err error) {
	err = u.with(database, func(f *databases.File) error {
		reader, err := f.Reader(ctx)
		if err != nil {
			return err
		}
		defer reader.Release()
		if e, others, err = replay.Upgrade(reader.Conn); e != nil {
			e.Database, e.Moment.Time = database, raftlog.Microseconds(time.Now())
		}
		return err
	})
	return e, others, err
}

// with opens a database for as long as work takes. One without a catalog is left out: it will get
// that of this release.
func (u Upgrader) with(database uint32, work func(*databases.File) error) error {
	f, err := u.Machine.Use(database)
	if err == nil {
		if f.SchemaVersion() != 0 {
			err = work(f)
		}
		if f.Release(); database != 0 {
			u.Machine.Rest(f)
		}
	}
	return inDatabase(database, err)
}

// inDatabase says which database an error is about.
func inDatabase(database uint32, err error) error {
	switch {
	case err == nil:
		return nil
	case database == 0:
		return fmt.Errorf("the first database: %w", err)
	}
	return fmt.Errorf("the database with OID %d: %w", database, err)
}
