package overlay

import (
	"polyreme/pgsql/catalog"
	"polyreme/sqlfsm"
)

// group is 64 consecutive rowids of a table. Each of them has a bit in a word.
type group struct{ relation, number int64 }

func groupOf(row sqlfsm.RowID) (g group, bit uint64) {
	return group{int64(row.Relation), row.Row >> 6}, 1 << (row.Row & 63)
}

// groupsMax and versionsMax bound the memory of Changes, at about 50 MB. A larger transaction has no views and imports nothing.
const (
	groupsMax   = 1 << 18
	versionsMax = 1 << 20
)

// Changes lists the rows that a transaction has changed, and knows which of them it had changed at each Mark. The rows that it has
// inserted into a table which numbers its rows need no list, for they are the last ones of the workspace.
type Changes struct {
	newest   map[group]int // the number of each group's last version
	versions []version     // counted from 1
	marked   int           // so many versions are older than the last mark, and stay as they are
	count    int
	unlisted int // statements
	lost     bool
}

// version has all changed rows of a group at some time.
type version struct {
	group
	rows     uint64
	previous int // version of the group, or 0
}

// Mark is how far the changes went at some time.
type Mark struct{ versions, count, unlisted int }

// Note adds what a statement has done.
func (c *Changes) Note(changes sqlfsm.Changes) {
	c.count += changes.Len()
	for _, t := range changes.Tables {
		numbered := t.RowID >= 0 && t.Columns[t.RowID] == catalog.RowIDColumn
		for _, row := range t.Rows {
			if row.Found && !row.Own {
				c.add(sqlfsm.RowID{Relation: t.Relation, Row: row.Before})
			}
			if row.Stays && !numbered {
				c.add(sqlfsm.RowID{Relation: t.Relation, Row: row.After})
			}
		}
	}
}

// Join adds the rows of other Changes.
func (c *Changes) Join(other *Changes) {
	c.count, c.lost = c.count+other.count, c.lost || other.lost
	for _, v := range other.versions {
		c.addRows(v.group, v.rows)
	}
}

func (c *Changes) add(row sqlfsm.RowID) { c.addRows(groupOf(row)) }

func (c *Changes) addRows(g group, rows uint64) {
	last := len(c.versions)
	if last == 0 || c.versions[last-1].group != g { // Most statements go through a table in order.
		last = c.newest[g]
	}
	switch had := c.rowsIn(last); {
	case c.lost || had&rows == rows:
	case last > c.marked:
		c.versions[last-1].rows |= rows
	case len(c.newest) == groupsMax || len(c.versions) == versionsMax:
		c.Lose()
	default:
		if c.newest == nil {
			c.newest = map[group]int{}
		}
		c.versions = append(c.versions, version{g, had | rows, last})
		c.newest[g] = len(c.versions)
	}
}

// rowsIn returns those of the version with a number, and none for 0.
func (c *Changes) rowsIn(number int) uint64 {
	if number == 0 {
		return 0
	}
	return c.versions[number-1].rows
}

// statementRows is how many rows a statement that NoteStatement notes counts for by itself.
const statementRows = 25

// NoteStatement adds one whose rows are not listed: DDL, TRUNCATE, or a write to a system table. It has changed rows only in tables
// that others cannot write to.
func (c *Changes) NoteStatement() { c.unlisted, c.count = c.unlisted+1, c.count+statementRows }

// NoteWork counts the rows that such a statement has written.
func (c *Changes) NoteWork(rows int64) { c.count += int(rows) }

// Lose tells that the transaction has changed rows which are not listed. Views that exist stay valid.
func (c *Changes) Lose() { c.lost = true }

// Complete tells whether the list has all changed rows.
func (c *Changes) Complete() bool { return !c.lost && c.unlisted == 0 }

// HasAllRows is Complete for the tables that others can write to.
func (c *Changes) HasAllRows() bool { return !c.lost }

// Count returns how many times the transaction has changed a row.
func (c *Changes) Count() int { return c.count }

// Has tells whether a row is listed.
func (c *Changes) Has(row sqlfsm.RowID) bool { return c.had(row, Mark{versions: len(c.versions)}) }

func (c *Changes) had(row sqlfsm.RowID, at Mark) bool {
	g, bit := groupOf(row)
	number := c.newest[g]
	for number > at.versions {
		number = c.versions[number-1].previous
	}
	return c.rowsIn(number)&bit != 0
}

// Mark returns how far the changes go now.
func (c *Changes) Mark() Mark {
	c.marked = len(c.versions)
	return Mark{c.marked, c.count, c.unlisted}
}

// Cut forgets the changes after a mark. The views that were made after the mark must have ended.
func (c *Changes) Cut(to Mark) {
	for n := len(c.versions); n > to.versions; n-- {
		if v := c.versions[n-1]; v.previous == 0 {
			delete(c.newest, v.group)
		} else {
			c.newest[v.group] = v.previous
		}
	}
	c.versions, c.marked, c.count, c.unlisted = c.versions[:to.versions], to.versions, to.count, to.unlisted
}
