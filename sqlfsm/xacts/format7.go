package xacts

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
)

// Ids up to format 7
//
// Each node drew ranges, and so did the applier, whose range was always the newest. An id of a node is undecided until it has an outcome, or
// until that node settles it. polyreme_xact_settled has the id below which a node has done so, and polyreme_xact_open the exceptions.
const settledTables = `CREATE TABLE IF NOT EXISTS polyreme_xact_settled(node TEXT PRIMARY KEY, below INTEGER NOT NULL) STRICT;
CREATE TABLE IF NOT EXISTS polyreme_xact_open(id INTEGER PRIMARY KEY, node TEXT NOT NULL) STRICT`

const (
	// RangeSize is how many ids a range has.
	RangeSize = 1024
	// RangeLife is how long ids can be recorded after their range was drawn.
	RangeLife = 3 * 3600 * 1_000_000 // µs
)

var endOfRangesSQL = fmt.Sprintf("SELECT coalesce(max(first) + %d, %d) FROM polyreme_xact_range", RangeSize, First)

// Settlement says that of the ids which a node has drawn below some id, only a few may still commit.
type Settlement struct {
	Node  string
	Draws bool // The node gets a new range, too.
	Below int64
	Open  []int64
}

// Params returns the parameters of its OpDrawXacts, which a format with raftlog.Slots takes.
func (s Settlement) Params() []types.Value {
	params := []types.Value{types.TextValue(s.Node), types.BoolValue(s.Draws), types.IntValue(s.Below)}
	for _, id := range s.Open {
		params = append(params, types.IntValue(id))
	}
	return params
}

// Settle applies a Settlement, by its parameters. One that is older than the last changes nothing. The ids of prepared transactions stay open.
func (w *Writer) Settle(params []types.Value, prepared []int64) error {
	conn, node, below := w.conn, params[0], params[2].Int64()
	if err := conn.Exec(settledTables); err != nil {
		return err
	}
	if last, err := conn.QueryRow("SELECT below FROM polyreme_xact_settled WHERE node = ?1", node); err != nil || last != nil && last[0].Int64() > below {
		return err
	}
	var open []int64
	for _, id := range params[3:] {
		open = append(open, id.Int64())
	}
	var err error
	open = slices.DeleteFunc(append(open, prepared...), func(id int64) bool {
		fate, owner, failure := LookUp(conn, id)
		err = errors.Join(err, failure)
		return fate != Undecided || owner != string(node.Bytes)
	})
	err = errors.Join(err, conn.Run("DELETE FROM polyreme_xact_open WHERE node = ?1", node),
		conn.Run("INSERT OR REPLACE INTO polyreme_xact_settled VALUES (?1, ?2)", node, types.IntValue(below)))
	for _, id := range open {
		err = errors.Join(err, conn.Run("INSERT OR IGNORE INTO polyreme_xact_open VALUES (?1, ?2)", types.IntValue(id), node))
	}
	return err
}

// fateInRange is LookUp for an id of a node that has no outcome.
func fateInRange(conn *sqlite.Conn, id int64, node types.Value) (Fate, string, error) {
	if settles, err := conn.HasTable("polyreme_xact_settled"); !settles {
		return Undecided, string(node.Bytes), err
	}
	settled, err := conn.QueryRow("SELECT 1 FROM polyreme_xact_settled WHERE node = ?2 AND below > ?1 AND ?1 NOT IN (SELECT id FROM polyreme_xact_open)", types.IntValue(id), node)
	if settled == nil {
		return Undecided, string(node.Bytes), err
	}
	return Aborted, "", nil
}

// DrawRange gives a node the next range, and returns its first id.
func (w *Writer) DrawRange(node string, clock int64) (int64, error) {
	w.next, w.rangeEnd = 0, 0
	first, err := end(w.conn, false)
	if err != nil {
		return 0, err
	}
	return first, errors.Join(addRange(w.conn, first, node, clock), w.forgetRanges(clock))
}

// Refill sees to it that Next has an id. The file has a change stream.
func (w *Writer) Refill(clock int64) error {
	if w.counted || w.next < w.rangeEnd {
		return nil
	}
	first, err := w.DrawRange(applierNode, clock)
	w.next, w.rangeEnd = first, first+RangeSize
	return errors.Join(err, w.conn.Run("UPDATE polyreme_stream SET xact = ?1", types.IntValue(first)))
}

// forgetRanges deletes old ranges, and old outcomes below the first range. The newest range stays, because the next one begins after it.
func (w *Writer) forgetRanges(clock int64) error {
	return errors.Join(
		w.conn.Run("DELETE FROM polyreme_xact_range WHERE drawn < ?1 AND first < (SELECT max(first) FROM polyreme_xact_range)", types.IntValue(clock-RangeLife)),
		w.conn.Run("DELETE FROM polyreme_xact WHERE id IN (SELECT id FROM polyreme_xact"+
			" WHERE id < (SELECT min(first) FROM polyreme_xact_range) AND decided < ?1 ORDER BY id LIMIT ?2)", types.IntValue(clock-kept), types.IntValue(forgottenMax)))
}

// ownRange returns what is left of the applier's range, or zeros. The change stream has its next id.
func ownRange(conn *sqlite.Conn) (next, end int64, err error) {
	if streams, err := conn.HasTable("polyreme_stream"); !streams {
		return 0, 0, err
	}
	last, err := conn.QueryRow("SELECT first, node FROM polyreme_xact_range ORDER BY first DESC LIMIT 1")
	if last == nil || string(last[1].Bytes) != applierNode {
		return 0, 0, err
	}
	next, err = conn.QueryInt64("SELECT max(xact, ifnull((SELECT xact FROM polyreme_change ORDER BY lsn DESC LIMIT 1), 0)) FROM polyreme_stream")
	if next < last[0].Int64() {
		return 0, 0, err
	}
	return next, last[0].Int64() + RangeSize, err
}

func snapshotOfRanges(conn *sqlite.Conn) (s Snapshot, err error) {
	if s.Max, _, err = ownRange(conn); err == nil && s.Max == 0 {
		s.Max, err = end(conn, false)
	}
	if err != nil {
		return s, err
	}
	settles, err := conn.HasTable("polyreme_xact_settled")
	if err != nil {
		return s, err
	}
	// The ranges without a node are those that Leap has left out.
	until, ofNodes := "first + "+strconv.Itoa(RangeSize), " WHERE node NOT IN ('', '"+applierNode+"')"
	candidates := "SELECT first, " + until + ", node FROM polyreme_xact_range" + ofNodes
	if settles {
		candidates = "SELECT max(first, ifnull(below, 0)) AS lowest, " + until + ", node FROM polyreme_xact_range LEFT JOIN polyreme_xact_settled USING (node)" +
			ofNodes + " AND lowest < " + until + " UNION ALL SELECT id, id + 1, node FROM polyreme_xact_open WHERE id >= (SELECT min(first) FROM polyreme_xact_range)"
	}
	s.Running, err = queryRunning(conn, "WITH RECURSIVE ids (id, until, node) AS ("+candidates+` UNION ALL SELECT id + 1, until, node FROM ids WHERE id + 1 < until)
		SELECT DISTINCT id, node FROM ids WHERE id NOT IN (SELECT id FROM polyreme_xact) ORDER BY id`)
	return s, err
}

func leapRanges(conn *sqlite.Conn, now int64) error {
	last, err := conn.QueryInt64("SELECT ifnull(max(first), 0) FROM polyreme_xact_range")
	if err != nil {
		return err
	}
	return addRange(conn, max(last+LeapMin, now), "", now)
}
