package stream

import (
	"errors"
	"strings"

	"polyreme/logical/changes"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Replication origins (docs/decisions/0120)
//
// An origin has a row in pg_replication_origin and one in polyreme_origin (catalog.OriginTablesSQL). The catalog makes and drops those of
// subscriptions, whose ids are OIDs. OpOrigin makes the others, with ids below these, and moves all of them.

// OriginsMax bounds the origins of a database that are no subscription's.
const OriginsMax = 1000

// Origin is another server whose transactions are replayed here.
type Origin struct {
	ID            uint32
	Name          string
	Remote, Local changes.LSN // the end of its last transaction at the other server, and about where that is here
	Moves         int64       // raftlog.Origin.Move of the last move
	Mark          string      // raftlog.Origin.Mark
	// Tables has pg_subscription_rel.srsubstate by the OIDs of the tables, if the origin is a subscription's.
	Tables map[uint32]byte
}

// ErrNoOrigin is the error for an origin that is not there.
func ErrNoOrigin(name string) *pgerr.Error {
	return pgerr.New(pgerr.UndefinedObject, "replication origin \"%s\" does not exist", name)
}

// Origins returns those of the state that a connection sees, in the order of their ids.
func Origins(conn *sqlite.Conn) (all []Origin, err error) {
	if exists, err := conn.HasTable("polyreme_origin"); !exists {
		return nil, err
	}
	rows, err := conn.QueryRows("SELECT id, roname, remote, local, moves, mark FROM pg_replication_origin JOIN polyreme_origin ON id = roident ORDER BY id")
	tables := map[uint32]map[uint32]byte{}
	for _, v := range rows {
		o := Origin{uint32(v[0].Int64()), string(v[1].Bytes), changes.LSN(v[2].Int64()), changes.LSN(v[3].Int64()), v[4].Int64(), string(v[5].Bytes), map[uint32]byte{}}
		all, tables[o.ID] = append(all, o), o.Tables
	}
	if err == nil {
		rows, err = conn.QueryRows("SELECT srsubid, srrelid, unicode(srsubstate) FROM pg_subscription_rel JOIN polyreme_origin ON id = srsubid")
	}
	if err != nil {
		return nil, err
	}
	for _, v := range rows {
		tables[uint32(v[0].Int64())][uint32(v[1].Int64())] = byte(v[2].Int64())
	}
	return all, nil
}

// Origin is OpOrigin.
func (c *Writer) Origin(o raftlog.Origin) error {
	conn := c.conn
	return conn.Unmetered(func() error {
		if o.Action == raftlog.OriginCreate {
			return c.createOrigin(o.Name)
		}
		var row []types.Value
		exists, err := conn.HasTable("polyreme_origin")
		if exists {
			row, err = conn.QueryRow("SELECT roname, remote, moves FROM pg_replication_origin JOIN polyreme_origin ON id = roident WHERE id = ?1", types.IntValue(int64(o.ID)))
		}
		switch {
		case err != nil:
			return err
		case row == nil:
			return ErrNoOrigin(o.Name)
		case o.Move != 0 && o.Move != row[2].Int64()+1:
			return pgerr.New(pgerr.SerializationFailure, "replication origin \"%s\" was moved by another session", row[0].Bytes)
		}
		return c.alterOrigin(&o, string(row[0].Bytes), uint64(row[1].Int64()))
	})
}

func (c *Writer) createOrigin(name string) error {
	conn := c.conn
	if err := conn.Exec(strings.Join(catalog.OriginTablesSQL, ";")); err != nil {
		return err
	}
	found, err := conn.QueryRow("SELECT (SELECT count(*) FROM pg_replication_origin WHERE roname = ?1),"+
		" (SELECT min(free) FROM (SELECT 1 AS free UNION SELECT id + 1 FROM polyreme_origin) WHERE free NOT IN (SELECT id FROM polyreme_origin))", types.TextValue(name))
	switch {
	case err != nil:
		return err
	case found[0].Int64() > 0:
		return pgerr.New(pgerr.UniqueViolation, "duplicate key value violates unique constraint \"pg_replication_origin_roname_index\"").WithDetail("Key (roname)=(%s) already exists.", name)
	case found[1].Int64() > OriginsMax:
		return pgerr.New(pgerr.ProgramLimitExceeded, "could not find free replication origin ID").WithHint("Drop one. A database may have %d.", OriginsMax)
	}
	return errors.Join(conn.Run("INSERT INTO pg_replication_origin(roident, roname) VALUES (?1, ?2)", found[1], types.TextValue(name)),
		conn.Run("INSERT INTO polyreme_origin(id) VALUES (?1)", found[1]))
}

// alterOrigin runs an action on an origin that has a name and stands at an LSN.
func (c *Writer) alterOrigin(o *raftlog.Origin, name string, stands uint64) error {
	conn, id, lsn := c.conn, types.IntValue(int64(o.ID)), o.LSN
	switch o.Action {
	case raftlog.OriginDrop:
		return errors.Join(conn.Run("DELETE FROM pg_replication_origin WHERE roident = ?1", id), conn.Run("DELETE FROM polyreme_origin WHERE id = ?1", id))
	case raftlog.OriginReplay:
		c.source, lsn = changes.Origin{ID: o.ID, Name: name, LSN: changes.LSN(o.LSN)}, max(lsn, stands)
		if o.Time != 0 {
			c.time = o.Time
		}
	}
	err := conn.Run("UPDATE polyreme_origin SET remote = ?2, local = ?3, moves = moves + 1 WHERE id = ?1", id, types.IntValue(int64(lsn)), types.IntValue(c.lsn()))
	if err != nil || o.Table == 0 {
		return err
	}
	var copiedAt types.Value
	if o.State == catalog.TableReady {
		copiedAt = types.LSNValue(lsn)
	}
	return errors.Join(conn.Run("UPDATE polyreme_origin SET mark = ?2 WHERE id = ?1", id, types.TextValue(o.Mark)),
		conn.Run("UPDATE pg_subscription_rel SET srsubstate = ?3, srsublsn = ?4 WHERE srsubid = ?1 AND srrelid = ?2",
			id, types.IntValue(int64(o.Table)), types.TextBytes([]byte{o.State}), copiedAt))
}

// DisableSubscriptions is for a database that begins a new cluster. It may be older than what its publishers were told, and the old
// cluster may still use the same slots.
func DisableSubscriptions(conn *sqlite.Conn) error {
	return ifOrigins(conn, "UPDATE pg_subscription SET subenabled = 0")
}

// ForgetOrigins is for the copy of a database: the subscriptions and origins stay those of the original.
func ForgetOrigins(conn *sqlite.Conn) error {
	return ifOrigins(conn, `DELETE FROM pg_description WHERE objoid IN (SELECT oid FROM pg_subscription); DELETE FROM pg_subscription;
		DELETE FROM pg_subscription_rel; DELETE FROM pg_replication_origin; DELETE FROM polyreme_origin; DELETE FROM polyreme_subscription`)
}

// ifOrigins runs statements if the database has ever had an origin.
func ifOrigins(conn *sqlite.Conn, sql string) error {
	if exists, err := conn.HasTable("polyreme_origin"); !exists {
		return err
	}
	return conn.Exec(sql)
}
