package changeset

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
)

// Weight is how much was done to the rows of a table.
type Weight struct {
	Inserted, Updated, Deleted int64
	// Moved counts the updates that give their rows other rowids.
	Moved int64
	// Bytes is about the size of the changes in the log, and Stored that of the whole rows which they write or take away.
	Bytes, Stored int64
	// Jumps counts the changes that were far from the one before, and so have a page of their own.
	Jumps int64
	// Builds tells that DDL goes over all rows, for an index or a copy.
	Builds bool
}

// Rows is how many have changed.
func (w Weight) Rows() int64 { return w.Inserted + w.Updated + w.Deleted }

func (w Weight) plus(b Weight) Weight {
	return Weight{w.Inserted + b.Inserted, w.Updated + b.Updated, w.Deleted + b.Deleted, w.Moved + b.Moved, w.Bytes + b.Bytes, w.Stored + b.Stored, w.Jumps + b.Jumps, w.Builds || b.Builds}
}

// Tally is what the transaction has done to a table between two Statements. It has no rows for a table that was only read.
type Tally struct {
	Weight
	// Table is the definition that the transaction has gone by.
	Table *catalog.Relation
	// After is how many Statements came before.
	After int
	// Uncounted tells that the cumulative statistics leave it out.
	Uncounted bool

	// committed is the newest catalog of others in which the table is known to have that definition, but for the transaction's own DDL.
	committed *catalog.Catalog
	// lastRow is the rowid of the last change.
	lastRow int64
}

// tallies has those of a transaction in order.
type tallies struct {
	list []Tally
	// open is the first that may still grow. The earlier ones belong to a mark.
	open int
	// oldest is at most the version of all Tally.committed.
	oldest uint64
}

// like returns the open tally that another one can be added to.
func (l *tallies) like(t Tally) *Tally {
	for i := len(l.list) - 1; i >= l.open && l.list[i].After == t.After; i-- {
		if other := &l.list[i]; other.Table == t.Table && other.Uncounted == t.Uncounted {
			return other
		}
	}
	if len(l.list) == 0 || t.committed.Version < l.oldest {
		l.oldest = t.committed.Version
	}
	t.Weight = Weight{}
	l.list = append(l.list, t)
	return &l.list[len(l.list)-1]
}

// join opens the tallies from outer on, and adds those from inner on to them. So a loop with a savepoint in it leaves few.
func (l *tallies) join(outer, inner int) {
	later := l.list[inner:]
	l.list, l.open = l.list[:inner], outer
	for _, t := range later {
		sum := l.like(t)
		sum.Weight = sum.plus(t.Weight)
	}
}

func (s *Set) tallyOf(p *plans.Plan, table *catalog.Relation, uncounted bool) *Tally {
	return s.tallies.like(Tally{Table: table, After: len(s.Statements), Uncounted: uncounted, committed: cmp.Or(s.Schema().Base, p.Catalog.Replicated())})
}

// Use notes that the entry is right only while some tables have the columns that a plan knows.
func (s *Set) Use(p *plans.Plan, tables []uint32) {
	for _, oid := range tables {
		if table := p.Catalog.RelationByOID(oid); table != nil && !table.System && (!p.Private || s.Schema().Base != nil) { // Its DDL may be undone.
			s.tallyOf(p, table, false)
		}
	}
}

// follow makes sure that a newer catalog has the tables as they were used. Only a fault or an old snapshot lets that fail.
func (l *tallies) follow(cat *catalog.Catalog) error {
	for i := 0; cat.Version > l.oldest && i < len(l.list); i++ {
		t := &l.list[i]
		if t.committed.Version >= cat.Version {
			continue
		}
		was, is := t.committed.RelationByOID(t.Table.OID), cat.RelationByOID(t.Table.OID)
		if !plans.SameColumns(was, is) || !plans.SameFields(was, t.committed, cat) ||
			t.Rows() > 0 && (!plans.SameRows(was, is) || plans.Lockable(was) && plans.DemandsMore(was, t.committed, cat)) {
			return catalog.ErrConflict
		}
		t.committed = cat
	}
	l.oldest = max(l.oldest, cat.Version)
	return nil
}

// Tallies returns all in order.
func (s *Set) Tallies() []Tally { return s.tallies.list }

// Weights returns the sums for each table, by its OID.
func (s *Set) Weights() map[uint32]Weight {
	all := map[uint32]Weight{}
	for _, t := range s.tallies.list {
		if t.Rows() > 0 {
			all[t.Table.OID] = all[t.Table.OID].plus(t.Weight)
		}
	}
	for _, st := range s.Statements {
		for _, op := range st.Plan.Ops {
			if table, ok := catalog.TableOID(op.Builds); ok && st.builtAhead(op.SQL) == nil {
				all[table] = all[table].plus(Weight{Builds: true})
			}
		}
		for _, r := range st.Rewritten {
			all[r.Table.Relation.OID] = all[r.Table.Relation.OID].plus(Weight{Builds: true, Bytes: r.Bytes, Stored: r.Bytes})
		}
	}
	return all
}

// LastChanged returns a table as the last change of its rows before so many Statements has found it, or nil if there was none.
func (s *Set) LastChanged(table uint32, statements int) *catalog.Relation {
	for _, t := range slices.Backward(s.tallies.list) {
		if t.Table.OID == table && t.After <= statements && t.Rows() > 0 {
			return t.Table
		}
	}
	return nil
}

// Cost estimates the bytes of the pages that the row changes of the entry write, and tells whether applying it may take long.
func (s *Set) Cost() (dirties int64, costly bool) {
	const costlyRows, costlyBytes = 2000, 4 << 20
	var rows int64
	for _, tally := range s.Tallies() {
		if r := s.Replaced; !tally.Table.IsLocal() && (r == nil || !slices.Contains(r.Tables, tally.Table.OID)) {
			dirties += max(tally.Stored, tally.Jumps*sqlfsm.PageSize)
			rows += tally.Rows()
		}
	}
	overRows := slices.ContainsFunc(s.Statements, func(st *Statement) bool { return st.Plan.GoesOverRows() })
	return dirties, overRows || rows > costlyRows || dirties > costlyBytes
}
