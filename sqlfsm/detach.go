package sqlfsm

import (
	"errors"

	"github.com/hashicorp/raft"

	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/raftlog/atrest"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/stream"
	"polyreme/sqlfsm/xacts"
)

// Detach takes a database file that nobody has open out of its cluster, and makes it the state of a new one at
// meta. It leaves the file whole and durable, and may be repeated.
//
// The sessions of the old nodes end, with their staged rows and advisory locks. Temporary relations and index
// builds have no owner then, and the leader sweeps them. Prepared transactions stay, with their locks. The
// continuous archive is switched off: it is the old cluster's. So are the replication slots, whose consumers may have seen more,
// the subscriptions and the scheduled jobs.
//
// Transaction ids leap ahead, by the time now in microseconds.
func Detach(path string, key *atrest.Key, meta raft.SnapshotMeta, now int64) error {
	return rewrite(path, key, func(conn *sqlite.Conn) error {
		if err := conn.BeginImmediate(); err != nil {
			return err
		}
		err := errors.Join(
			conn.Exec(`DELETE FROM polyreme_session; DELETE FROM polyreme_outcome; DELETE FROM polyreme_stage;
				DELETE FROM polyreme_advisory WHERE node <> ''`),
			xacts.Leap(conn, now),
			conn.Exec(stream.ForgetSQL), stream.DisableSubscriptions(conn), setPlace(conn, meta), endOldWork(conn))
		if err != nil {
			return errors.Join(err, conn.Rollback())
		}
		return conn.Commit()
	})
}

// endOldWork switches off the archive, and background work if the cluster has had any.
func endOldWork(conn *sqlite.Conn) error {
	if has, err := conn.HasTable("polyreme_setting"); !has {
		return err
	}
	named := func(name string) types.Value { return types.TextValue(name + "=*") }
	return errors.Join(
		conn.Run("DELETE FROM polyreme_setting WHERE setting GLOB ?1 OR setting GLOB ?2 OR setting GLOB ?3",
			named(settings.Archive), named(settings.ArchiveCopy), named(settings.BackgroundWork)),
		conn.Run("INSERT INTO polyreme_setting (setting) SELECT ?1 FROM polyreme_setting WHERE setting GLOB ?2",
			types.TextValue(settings.BackgroundWork+"=off"), named(settings.BackgroundRecord)))
}
