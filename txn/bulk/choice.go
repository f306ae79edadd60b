package bulk

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/changeset"
)

// Table is one that a transaction has changed.
type Table struct {
	OID     uint32
	Changes changeset.Weight
	Size    sqlite.TableSize // afterwards; its bytes include those of inverted indexes
	// Postings is about how many keys each row has in these.
	Postings int64
	// Followed tells that others may wait for rows which have left their places. A table that is replaced does not show what has become of these.
	Followed bool
}

// Sizes are what a Choice goes by.
type Sizes struct {
	Tables []Table
	Large  int64 // the bytes from which on a table counts as large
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
		case t.Size.Bytes > copyFactor*t.work() || t.Followed:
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
		} else if tables[oid].work() >= long {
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
	if scattered := c.Whole == nil && s.Dirties() > pagesFactor*long; short(c.Patched) && !scattered {
		c.Patched = nil
	}
	return c
}

// Dirties estimates the bytes of the pages that applying all changes writes. A key that comes or goes may have a page of its own, up to the
// size of its table if that is known.
func (s Sizes) Dirties() (bytes int64) {
	for _, t := range s.Tables {
		pages := (t.Changes.Jumps + t.Changes.Rows()*int64(t.Size.Indexes)) * sqlite.PageSize
		if t.Size.Bytes > 0 {
			pages = min(pages, t.Size.Bytes)
		}
		bytes += max(t.Changes.Stored, pages)
	}
	return bytes
}

// MayBeLong tells whether Choose might send anything ahead. Of the sizes of the tables it needs only how many indexes they have.
func (s Sizes) MayBeLong() bool {
	work, long := int64(0), longInLarge*s.Large
	for i := range s.Tables {
		if work += s.Tables[i].work(); s.Tables[i].Changes.Builds {
			return true
		}
	}
	return work >= long || s.Dirties() > pagesFactor*long
}

// OnlyDeletes tells whether no row is written.
func (s Sizes) OnlyDeletes() bool {
	return !slices.ContainsFunc(s.Tables, func(t Table) bool { return t.Changes.Inserted+t.Changes.Updated > 0 || t.Changes.Builds })
}

// AreFollowed tells whether few enough rows have left their places for the nodes to remember them all.
func (s Sizes) AreFollowed() bool {
	var rows int64
	for _, t := range s.Tables {
		rows += t.Changes.Moved + t.Changes.Deleted
	}
	return rows <= sqlfsm.FollowedRowsMax
}

// ReusesPlaces tells whether a look at the old rowid of a row could mislead a waiter: the row has another, or a new row may have that one. The
// second is not worth a patch of very many rows.
func (t *Table) ReusesPlaces(cat *catalog.Catalog) bool {
	w, r := t.Changes, cat.RelationByOID(t.OID)
	return w.Moved > 0 || w.Deleted > 0 && w.Inserted > 0 && w.Rows() <= sqlfsm.FollowedRowsMax && r != nil && r.RowIDPrimaryKey() != nil
}
