package xacts

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
)

// Tables defines those that a file has in every format.
const Tables = `
CREATE TABLE IF NOT EXISTS polyreme_xact_range(
  first INTEGER PRIMARY KEY,
  node TEXT NOT NULL,
  drawn INTEGER NOT NULL
) STRICT;
CREATE TABLE IF NOT EXISTS polyreme_xact(
  id INTEGER PRIMARY KEY,
  committed INTEGER NOT NULL,
  decided INTEGER NOT NULL
) STRICT;
`

const counterTables = `CREATE TABLE polyreme_xact_counter(next INTEGER NOT NULL) STRICT;
CREATE TABLE polyreme_xact_running(id INTEGER PRIMARY KEY, node TEXT NOT NULL) STRICT`

const (
	// First is the first id. Those below are PostgreSQL's own.
	First = 3
	// applierNode stands for the applier in polyreme_xact_range.
	applierNode = "*"
)

// Fate is what a state says of a transaction id.
type Fate uint8

// The fates.
const (
	Undecided Fate = iota + 1 // may be in progress, and may still commit
	Committed
	Aborted
	Forgotten // too long ago, or no transaction's
	Future    // not drawn yet
)

// hasCounter tells whether a file has format 8.
func hasCounter(conn *sqlite.Conn) (bool, error) { return conn.HasTable("polyreme_xact_counter") }

// end returns the first id that has not been drawn.
func end(conn *sqlite.Conn, counted bool) (int64, error) {
	if counted {
		return conn.QueryInt64("SELECT next FROM polyreme_xact_counter")
	}
	return conn.QueryInt64(endOfRangesSQL)
}

// LookUp returns the fate of an id in the state that a connection sees, and the node of an undecided one.
func LookUp(conn *sqlite.Conn, id int64) (_ Fate, node string, _ error) {
	counted, err := hasCounter(conn)
	if err != nil {
		return 0, "", err
	}
	if counted {
		if running, err := conn.QueryRow("SELECT node FROM polyreme_xact_running WHERE id = ?1", types.IntValue(id)); err != nil {
			return 0, "", err
		} else if running != nil {
			return Undecided, string(running[0].Bytes), nil
		}
	}
	if next, err := end(conn, counted); err != nil || id < 0 || id >= next { // Negative ones are large.
		return Future, "", err
	}
	row, err := conn.QueryRow("SELECT (SELECT committed FROM polyreme_xact WHERE id = ?1),"+
		" (SELECT node FROM polyreme_xact_range WHERE first <= ?1 ORDER BY first DESC LIMIT 1)", types.IntValue(id))
	if err != nil {
		return 0, "", err
	}
	switch committed, owner := row[0], row[1]; {
	case id > 0 && id < First, !committed.IsNull() && committed.Bool():
		return Committed, "", nil
	case !committed.IsNull():
		return Aborted, "", nil
	case owner.IsNull():
		return Forgotten, "", nil
	case string(owner.Bytes) == applierNode:
		return Committed, "", nil
	case counted:
		return Aborted, "", nil
	default:
		return fateInRange(conn, id, owner)
	}
}

// Snapshot tells which ids have ended in a state.
type Snapshot struct {
	// Max is the first id that has not been drawn.
	Max int64
	// Running are the ids below Max that may still commit, in order.
	Running []Running
}

// Running is an id and its node.
type Running struct {
	ID   int64
	Node string
}

// SnapshotOf returns that of the state which a connection has pinned.
func SnapshotOf(conn *sqlite.Conn) (s Snapshot, err error) {
	if counted, err := hasCounter(conn); err != nil {
		return s, err
	} else if !counted {
		return snapshotOfRanges(conn)
	}
	if s.Max, err = end(conn, true); err != nil {
		return s, err
	}
	s.Running, err = queryRunning(conn, "SELECT id, node FROM polyreme_xact_running ORDER BY id")
	return s, err
}

func queryRunning(conn *sqlite.Conn, sql string) (running []Running, err error) {
	rows, err := conn.QueryRows(sql)
	for _, row := range rows {
		running = append(running, Running{row[0].Int64(), string(row[1].Bytes)})
	}
	return running, err
}

// String returns the snapshot as a pg_snapshot.
func (s Snapshot) String() string {
	least, ids := s.Max, make([]string, len(s.Running))
	for i, r := range s.Running {
		least, ids[i] = min(least, r.ID), strconv.FormatInt(r.ID, 10)
	}
	return fmt.Sprintf("%d:%d:%s", least, s.Max, strings.Join(ids, ","))
}

// LeapMin is how many ids Leap leaves out at least.
const LeapMin = 1 << 32

// Leap is for a file that leaves its cluster, which may have given out ids that the file does not know. The next ones begin at now, in
// microseconds: no cluster draws them as fast as that number grows.
func Leap(conn *sqlite.Conn, now int64) error {
	if counted, err := hasCounter(conn); err != nil {
		return err
	} else if !counted {
		return leapRanges(conn, now)
	}
	next, err := end(conn, true)
	if err != nil {
		return err
	}
	first := max(next+LeapMin, now)
	return errors.Join(addRange(conn, next, "", now), addRange(conn, first, applierNode, now), setCounter(conn, first))
}

func addRange(conn *sqlite.Conn, first int64, node string, clock int64) error {
	return conn.Run("REPLACE INTO polyreme_xact_range VALUES (?1, ?2, ?3)", types.IntValue(first), types.TextValue(node), types.IntValue(clock))
}

func setCounter(conn *sqlite.Conn, next int64) error {
	return conn.Run("UPDATE polyreme_xact_counter SET next = ?1", types.IntValue(next))
}
