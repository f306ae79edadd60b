package overlay

import (
	"polyreme/pgsql/catalog"
	"polyreme/sqlfsm"
)

// rowsMax bounds the rows that Changes lists. A larger transaction has no views.
const rowsMax = 1 << 18

// Changes lists the rows that a transaction has changed, in the order of their first changes. The rows that it has inserted into
// a table which numbers its rows need no list, for they are the last ones of the workspace.
type Changes struct {
	numbers  map[sqlfsm.RowID]int // the places in order
	order    []sqlfsm.RowID
	count    int
	unlisted int // statements
	lost     bool
}

// Mark is how far the changes went at some time.
type Mark struct{ listed, count, unlisted int }

// Note adds what a statement has done.
func (c *Changes) Note(changes sqlfsm.Changes) {
	if c.count += changes.Len(); len(c.order)+2*changes.Len() > rowsMax {
		c.Lose()
	}
	for i := 0; i < len(changes.Tables) && !c.lost; i++ {
		t := changes.Tables[i]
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

func (c *Changes) add(row sqlfsm.RowID) {
	if c.numbers == nil {
		c.numbers = map[sqlfsm.RowID]int{}
	}
	if _, listed := c.numbers[row]; !listed {
		c.numbers[row], c.order = len(c.order), append(c.order, row)
	}
}

// statementRows is how many rows a statement that NoteStatement notes counts for.
const statementRows = 25

// NoteStatement adds one whose rows are not listed: DDL, TRUNCATE, or a write to a system table. It has changed rows only in tables
// that others cannot write to.
func (c *Changes) NoteStatement() { c.unlisted, c.count = c.unlisted+1, c.count+statementRows }

// Lose tells that the transaction has changed rows which are not listed. Views that exist stay valid.
func (c *Changes) Lose() { c.lost = true }

// Complete tells whether the list has all changed rows.
func (c *Changes) Complete() bool { return !c.lost && c.unlisted == 0 }

// HasAllRows is Complete for the tables that others can write to.
func (c *Changes) HasAllRows() bool { return !c.lost }

// Count returns how many times the transaction has changed a row.
func (c *Changes) Count() int { return c.count }

// Has tells whether a row is listed.
func (c *Changes) Has(row sqlfsm.RowID) bool { return c.had(row, c.Mark()) }

func (c *Changes) had(row sqlfsm.RowID, at Mark) bool {
	number, listed := c.numbers[row]
	return listed && number < at.listed
}

// Mark returns how far the changes go now.
func (c *Changes) Mark() Mark { return Mark{len(c.order), c.count, c.unlisted} }

// Cut forgets the changes after a mark. The views that were made after the mark must have ended.
func (c *Changes) Cut(to Mark) {
	for _, row := range c.order[to.listed:] {
		delete(c.numbers, row)
	}
	c.order, c.count, c.unlisted = c.order[:to.listed], to.count, to.unlisted
}
