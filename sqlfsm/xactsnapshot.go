package sqlfsm

import (
	"errors"
	"slices"
	"strconv"

	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
)

// The snapshot of a state as transaction ids: what pg_current_snapshot needs (docs/decisions/0122).
//
// An id is in progress in a state if it has been drawn and may still commit. That follows from the state alone. To keep the list short, a node
// tells with each draw, and when it is asked to, which of its earlier ids are still open. All others are settled then: they never commit.
// polyreme_xact_settled has the id below which that holds for each node, and polyreme_xact_open the exceptions.
//
// A consumer of a slot compares the ids in its stream with such snapshots. So while there is a slot, the applier gives an id to each transaction that
// changes rows without having one. It takes them from a range of its own, which is always the newest. Each of these ids is committed as soon as
// it is given, so none needs a row.
const settledTables = `CREATE TABLE IF NOT EXISTS polyreme_xact_settled(node TEXT PRIMARY KEY, below INTEGER NOT NULL) STRICT;
CREATE TABLE IF NOT EXISTS polyreme_xact_open(id INTEGER PRIMARY KEY, node TEXT NOT NULL) STRICT`

// applierNode stands for the applier in polyreme_xact_range.
const applierNode = "*"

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

// settleXacts applies a Settlement, by its parameters. One that is older than the last changes nothing.
func (a *applier) settleXacts(params []types.Value) error {
	conn, node, below := a.writer.conn, params[0], params[2].Int64()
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
	for _, p := range a.prepared.all {
		open = append(open, p.Xact)
	}
	var err error
	open = slices.DeleteFunc(open, func(id int64) bool {
		fate, owner, failure := lookUpXact(conn, id)
		err = errors.Join(err, failure)
		return fate != XactUndecided || owner != string(node.Bytes)
	})
	err = errors.Join(err, conn.Run("DELETE FROM polyreme_xact_open WHERE node = ?1", node),
		conn.Run("INSERT OR REPLACE INTO polyreme_xact_settled VALUES (?1, ?2)", node, types.IntValue(below)))
	for _, id := range open {
		err = errors.Join(err, conn.Run("INSERT OR IGNORE INTO polyreme_xact_open VALUES (?1, ?2)", types.IntValue(id), node))
	}
	return err
}

// isSettled tells whether an id of a node, which has no outcome, never commits.
func isSettled(conn *sqlite.Conn, id int64, node types.Value) (bool, error) {
	if exists, err := conn.HasTable("polyreme_xact_settled"); !exists {
		return false, err
	}
	row, err := conn.QueryRow("SELECT 1 FROM polyreme_xact_settled WHERE node = ?2 AND below > ?1 AND ?1 NOT IN (SELECT id FROM polyreme_xact_open)", types.IntValue(id), node)
	return row != nil, err
}

// ownXacts is what is left of the applier's range.
type ownXacts struct{ next, end int64 }

// readOwnXacts returns that of a state, and the end of all ranges.
func readOwnXacts(conn *sqlite.Conn) (own ownXacts, drawn int64, err error) {
	last, err := conn.QueryRow("SELECT first, node FROM polyreme_xact_range ORDER BY first DESC LIMIT 1")
	if last == nil {
		return own, xactFirst, err
	}
	drawn = last[0].Int64() + XactRangeSize
	if exists, err := conn.HasTable("polyreme_stream"); !exists || string(last[1].Bytes) != applierNode {
		return own, drawn, err
	}
	next, err := conn.QueryInt64("SELECT max(xact, ifnull((SELECT xact FROM polyreme_change ORDER BY lsn DESC LIMIT 1), 0)) FROM polyreme_stream")
	if next >= last[0].Int64() {
		own = ownXacts{next, drawn}
	}
	return own, drawn, err
}

// refillXacts sees to it that the applier has an id for the next transaction, if that needs one.
func (c *capture) refillXacts() error {
	if c.xacts.next < c.xacts.end || !c.stream.captures() {
		return nil
	}
	first, err := c.drawRange(types.TextValue(applierNode))
	c.xacts = ownXacts{first, first + XactRangeSize}
	return errors.Join(err, c.writer.conn.Run("UPDATE polyreme_stream SET xact = ?1", types.IntValue(first)))
}

// XactSnapshot is the snapshot of a state.
type XactSnapshot struct {
	Max     int64    // No id from here on has committed.
	Pending []int64  // The ids below Max that may still commit, in order.
	Nodes   []string // that have drawn these
}

// SnapshotOf returns that of the state which a connection has pinned.
func SnapshotOf(conn *sqlite.Conn) (s XactSnapshot, err error) {
	own, drawn, err := readOwnXacts(conn)
	if s.Max = drawn; own.end != 0 {
		s.Max = own.next
	}
	settles, failure := conn.HasTable("polyreme_xact_settled")
	if err = errors.Join(err, failure); err != nil {
		return s, err
	}
	// The ranges without a node are those that Detach has left out.
	end, ofNodes := "first + "+strconv.Itoa(XactRangeSize), " WHERE node NOT IN ('', '"+applierNode+"')"
	candidates := "SELECT first, " + end + ", node FROM polyreme_xact_range" + ofNodes
	if settles {
		candidates = "SELECT max(first, ifnull(below, 0)) AS lowest, " + end + ", node FROM polyreme_xact_range LEFT JOIN polyreme_xact_settled USING (node)" +
			ofNodes + " AND lowest < " + end + " UNION ALL SELECT id, id + 1, node FROM polyreme_xact_open WHERE id >= (SELECT min(first) FROM polyreme_xact_range)"
	}
	rows, err := conn.QueryRows("WITH RECURSIVE ids (id, until, node) AS (" + candidates + ` UNION ALL SELECT id + 1, until, node FROM ids WHERE id + 1 < until)
		SELECT DISTINCT id, node FROM ids WHERE id NOT IN (SELECT id FROM polyreme_xact) ORDER BY id`)
	for _, row := range rows {
		if s.Pending = append(s.Pending, row[0].Int64()); !slices.Contains(s.Nodes, string(row[1].Bytes)) {
			s.Nodes = append(s.Nodes, string(row[1].Bytes))
		}
	}
	return s, err
}
