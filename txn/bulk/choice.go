package bulk

import (
	"slices"

	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/script"
)

// Table is one that a transaction has changed.
type Table struct {
	OID     uint32
	Changes script.Weight
	Size    sqlite.TableSize // afterwards; its bytes include those of inverted indexes
	// Postings is about how many keys each row has in these.
	Postings int64
	// Streamed tells that the change stream needs each row that has changed. A table that is replaced shows none.
	Streamed bool
	// Numbered tells that DDL has given its rows the values of a sequence.
	Numbered bool
}

// Sizes are what a Choice goes by.
type Sizes struct {
	Tables  []Table
	Dirties int64 // the bytes of all pages that the transaction has changed
	Large   int64 // the bytes from which on a table counts as large
}

// Choice has the tables that go ahead of an entry whole, and those of which only the row changes do. The entry has all others.
type Choice struct{ Whole, Patched []uint32 }

const (
	// An entry takes too long if its work is longInLarge times the bytes of a large table, or if its changed pages are pagesFactor
	// times that much, however few the rows.
	longInLarge = 4
	pagesFactor = 8
	// A table whose work is less than this part of a long entry's stays in the entry.
	partsMax = 64
	// A table is replaced if it has at most copyFactor times the work of its changes, or if these can be no patch.
	copyFactor = 8
	// entryWork is what a row counts for in each tree that it enters or leaves, besides its bytes.
	entryWork = 64
	// postingWork is what each of its keys counts for in an inverted index, which a trigger computes and stores.
	postingWork = 4 * entryWork
)

// work is what applying the changes of the table costs, in bytes.
func (t *Table) work() int64 {
	work := t.Changes.Bytes + t.Changes.Rows()*(entryWork*int64(1+t.Size.Indexes)+postingWork*t.Postings)
	if t.Changes.Builds {
		work += t.Size.Bytes
	}
	return work
}

// Choose decides how the changes of a transaction travel. What else the transaction does may rule a patch out. So patchable is given the
// choice by sizes alone, and returns a test for the tables that are Patched there.
func Choose(s Sizes, patchable func(Choice) func(table uint32) bool) Choice {
	long, tables := longInLarge*s.Large, map[uint32]*Table{}
	var c Choice
	for i := range s.Tables {
		t := &s.Tables[i]
		switch tables[t.OID] = t; {
		case t.work() < long/partsMax:
		case t.Size.Bytes > copyFactor*t.work() || t.Streamed:
			c.Patched = append(c.Patched, t.OID)
		default:
			c.Whole = append(c.Whole, t.OID)
		}
	}
	fits, wanted := patchable(c), c.Patched
	c.Patched = nil
	for _, oid := range wanted {
		if fits(oid) {
			c.Patched = append(c.Patched, oid)
		} else if t := tables[oid]; t.work() >= long && !t.Streamed {
			c.Whole = append(c.Whole, oid)
		}
	}
	short := func(some []uint32) bool {
		var sum int64
		for _, oid := range some {
			sum += tables[oid].work()
		}
		return sum < long
	}
	if short(c.Whole) {
		c.Whole = nil
	}
	c.keepTogether(s.Tables)
	if scattered := c.Whole == nil && s.Dirties > pagesFactor*long; short(c.Patched) && !scattered {
		c.Patched = nil
	}
	return c
}

// keepTogether has either all Numbered tables go whole, or none. In the log the DDL draws no values for a table that goes whole, so it would give
// that table's values to the rows of the next one.
func (c *Choice) keepTogether(tables []Table) {
	var all []uint32
	streamed := false
	for _, t := range tables {
		if t.Numbered {
			all, streamed = append(all, t.OID), streamed || t.Streamed
		}
	}
	numbered := func(oid uint32) bool { return slices.Contains(all, oid) }
	if !slices.ContainsFunc(c.Whole, numbered) {
		return
	}
	if c.Whole = slices.DeleteFunc(c.Whole, numbered); !streamed {
		c.Whole, c.Patched = append(c.Whole, all...), slices.DeleteFunc(c.Patched, numbered)
	} else if len(c.Whole) == 0 {
		c.Whole = nil
	}
}
