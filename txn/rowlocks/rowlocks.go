// Package rowlocks finds out which locks of rows and keys a transaction needs for what a statement has
// done in its workspace, and which tables a SERIALIZABLE one has read.
package rowlocks

import (
	"math"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/plans"
)

// Scope is what a statement's locks depend on besides its rows.
type Scope struct {
	Workspace *sqlfsm.Workspace
	Holder    *locks.Holder // nil in a workspace where others' rows may have the transaction's new keys
	Plan      *plans.Plan
	// Private tells whether nobody else can change a table, or lock its rows.
	Private func(table uint32) bool
}

// shares tells whether other transactions can write to a table, which may be nil.
func (s Scope) shares(r *catalog.Relation) bool { return plans.Lockable(r) && !s.Private(r.OID) }

// sharesRow tells whether they also see one of its rows.
func (s Scope) sharesRow(r *catalog.Relation, rowid int64) bool {
	return s.shares(r) && !s.Owns(r, rowid)
}

// Owns tells whether the transaction has inserted a row itself.
func (s Scope) Owns(r *catalog.Relation, rowid int64) bool {
	return s.Workspace.Numbers(r.OID, rowid) || s.Inserted(r, rowid)
}

// Inserted tells whether the transaction has given a row the rowid that is its primary key.
func (s Scope) Inserted(r *catalog.Relation, rowid int64) bool {
	return s.Holder != nil && slices.ContainsFunc(r.Indexes, func(ix *catalog.Index) bool {
		return isRowID(r, ix) && s.Holder.HasAny(keyOf(ix.OID, rowid), locks.FreshKey, locks.ForUpdate)
	})
}

// Finder finds the locks of one statement.
type Finder struct {
	Scope
	// Earlier is how many rows the statement has changed before these.
	Earlier int
	// Defers tells whether the check of a foreign key waits for the end of the transaction, and Later takes the key of a new row for it.
	Defers func(*catalog.Constraint) bool
	Later  func(k *catalog.Constraint, key []types.Value) error

	// Items are the locks in the order in which PostgreSQL would take them: tables; for each row its own
	// lock, then those of its new keys; last the rows that foreign keys refer to.
	Items []locks.Item
	// Unlisted stand for the keys of a statement that inserts too many to lock them one by one.
	Unlisted []locks.Item
	// Changed mark the rows with unique keys that it has updated or deleted. They are taken when it is done.
	Changed []locks.Item
	// Missed are the foreign keys whose parents have no lock, since the workspace lacks these rows.
	Missed References

	parents []locks.Item
	rivals  []sqlfsm.Rival // that have no lock among the items yet
	tally   *tally         // nil unless the locks may be too many
}

// Find adds the locks of the rows that a statement has changed, and of those that ON CONFLICT has met. violation is the
// raw error (sqlfsm.RawSchema) with which it has failed, or nil.
func (f *Finder) Find(changes sqlfsm.Changes, violation *pgerr.Error) error {
	f.Items, f.parents, f.rivals = nil, f.parents[:0], changes.Rivals
	for _, t := range changes.Tables {
		if r := f.Plan.Catalog.RelationByOID(t.Relation); plans.Lockable(r) && !f.spared(r, violation) {
			if err := f.table(r, t); err != nil {
				return err
			}
		}
	}
	f.rivalsAfter(math.MaxInt)
	f.refused(changes.Refused)
	f.parents = distinct(f.parents)
	f.Items = append(f.Items, f.parents...)
	f.condense()
	return nil
}

// ParentLocks returns those of the last changes' locks that are for the rows which foreign keys refer to.
func (f *Finder) ParentLocks() []locks.Item { return f.parents }

// distinct keeps the first lock of each row.
func distinct(items []locks.Item) []locks.Item {
	seen := map[locks.Key]bool{}
	return slices.DeleteFunc(slices.Compact(items), func(it locks.Item) bool {
		had := seen[it.Key]
		seen[it.Key] = true
		return had
	})
}

// spared tells whether PostgreSQL would not have come to the rows that the actions of foreign keys have changed in a
// table: it takes the keys in the order of their making, and an earlier one has failed.
func (f *Finder) spared(r *catalog.Relation, violation *pgerr.Error) bool {
	if violation == nil || violation.DataType != sqlfsm.RawReferenced || r.OID == f.Plan.Target {
		return false
	}
	return !slices.ContainsFunc(r.Constraints, func(k *catalog.Constraint) bool {
		return k.Kind == catalog.ForeignKey && k.OID < oidOf(violation.Constraint)
	})
}

// changing is a table with what is known of its keys.
type changing struct {
	*sqlfsm.TableChanges
	relation *catalog.Relation
	keys     []key
	foreign  []foreignKey
	referred sqlfsm.ColumnSet // the columns that a foreign key could refer to
	claims   bool             // it has keys that are claimed and not locked (Claimant)
	takesKey bool             // some row has lost such a key
	// allLocked tells whether the statement has locked all its rows FOR NO KEY UPDATE, and whether FOR UPDATE.
	allLocked [2]bool
	row       []types.Value
}

func (f *Finder) table(r *catalog.Relation, t *sqlfsm.TableChanges) (err error) {
	c := changing{TableChanges: t, relation: r, row: make([]types.Value, len(t.Columns))}
	private := f.Private(r.OID)
	if f.Earlier > locks.RowsMax {
		c.allLocked = [2]bool{f.Holder.Covers(locks.OnAllRows(r.OID, locks.ForNoKeyUpdate)), f.Holder.Covers(locks.OnAllRows(r.OID, locks.ForUpdate))}
	}
	if !private {
		f.Items = append(f.Items, locks.OnTable(r.OID, locks.RowExclusive))
		if err := f.describeKeys(&c); err != nil {
			return err
		}
	}
	f.describeForeignKeys(&c)
	for i := range t.Rows {
		row := &t.Rows[i]
		f.rivalsAfter(i)
		if !private && row.Found {
			f.found(&c, row)
		}
		if row.Stays {
			if err := f.stays(&c, row); err != nil {
				return err
			}
		}
	}
	if c.takesKey { // it has looked for rows that refer to it
		for _, ref := range f.Plan.Catalog.ReferencingForeignKeys(r.OID) {
			f.lockTable(ref.Relation, locks.RowShare)
		}
	}
	return nil
}

func (f *Finder) lockTable(r *catalog.Relation, m locks.Mode) {
	if f.shares(r) {
		f.Items = append(f.Items, locks.OnTable(r.OID, m))
	}
}

// found adds the lock of a row that was there before the statement, unless only this transaction sees it.
func (f *Finder) found(c *changing, row *sqlfsm.ChangedRow) {
	mode := locks.ForNoKeyUpdate
	if !row.Stays || row.Differs&c.referred != 0 {
		mode, c.takesKey = locks.ForUpdate, true
	}
	if p := f.Plan; p.Rekeys && p.Target == c.Relation && p.Upserts() { // whatever value ON CONFLICT assigns
		mode = locks.ForUpdate
	}
	if mode <= locks.ForNoKeyUpdate && c.allLocked[0] || c.allLocked[1] || f.Holder != nil && f.Holder.InRange(locks.OnRow(c.Relation, row.Before, mode)) {
		return
	}
	if !row.Own && !f.Inserted(c.relation, row.Before) {
		f.Items = append(f.Items, locks.OnRow(c.Relation, row.Before, mode))
		row.ForUpdate = mode == locks.ForUpdate || f.Holder != nil && f.Holder.Has(locks.OnRow(c.Relation, row.Before, locks.ForUpdate))
		rekeyed := row.Stays && slices.ContainsFunc(c.keys, func(k key) bool { return row.Differs&k.columns != 0 })
		switch changed := locks.OnRow(c.Relation, row.Before, locks.Changed); {
		case len(c.keys) == 0 && !c.claims:
		case rekeyed, f.Plan.Upserts() && row != &c.Rows[len(c.Rows)-1]: // it may wait for a key or a later row, and has changed this one by then
			f.Items = append(f.Items, changed)
		default:
			f.Changed = append(f.Changed, changed)
		}
	}
}

// rivalsAfter adds the locks of the rows that ON CONFLICT had met when it had changed so many others. DO NOTHING
// only waits for a transaction that has changed one.
func (f *Finder) rivalsAfter(changed int) {
	for ; len(f.rivals) > 0 && f.rivals[0].After <= changed; f.rivals = f.rivals[1:] {
		r, row, mode := f.Plan.Catalog.RelationByOID(f.Plan.Target), f.rivals[0].Row, locks.AwaitChange
		if f.Plan.LocksRivals {
			mode = locks.ForNoKeyUpdate
		}
		if f.shares(r) && !f.Workspace.Numbers(r.OID, row) {
			f.Items = append(f.Items, locks.OnRow(r.OID, row, mode))
		}
	}
}

// refused adds the lock of the row that an UPDATE has failed at. PostgreSQL looks at a new key only when it has the row.
func (f *Finder) refused(row sqlfsm.RowID) {
	r, mode := f.Plan.Catalog.RelationByOID(row.Relation), locks.ForNoKeyUpdate
	if f.Plan.Rekeys {
		mode = locks.ForUpdate
	}
	if f.sharesRow(r, row.Row) {
		f.Items = append(f.Items, locks.OnRow(r.OID, row.Row, mode))
	}
}

// stays adds the locks of the keys that a row has got, and of the rows that it has come to refer to.
func (f *Finder) stays(c *changing, row *sqlfsm.ChangedRow) error {
	gives := func(k key) bool { return row.Differs&k.columns != 0 }
	if !slices.ContainsFunc(c.keys, gives) && !slices.ContainsFunc(c.foreign, func(k foreignKey) bool { return gives(k.key) }) {
		return nil
	}
	if err := c.Read(row, c.row); err != nil {
		return err
	}
	for _, k := range c.keys {
		if gives(k) {
			if err := f.newKey(&k, row, c.row); err != nil {
				return err
			}
		}
	}
	for _, k := range c.foreign {
		if gives(k.key) {
			if err := f.parent(&k, c.row); err != nil {
				return err
			}
		}
	}
	return nil
}

// eachRow runs a query, and gives each row to take, for which it is valid only.
func eachRow(conn *sqlite.Conn, sql string, params []types.Value, take func([]types.Value)) error {
	stmt, err := conn.Prepare(sql)
	if err != nil {
		return err
	}
	defer stmt.Release()
	if err := stmt.BindAll(params); err != nil {
		return err
	}
	for {
		if more, err := stmt.Step(); err != nil || !more {
			return err
		}
		row := make([]types.Value, stmt.ColumnCount())
		for i := range row {
			row[i] = stmt.Column(i)
		}
		take(row)
	}
}

// DropOutdated is for a statement that was taken back and has got a newer state. Of the locks after the first n it
// gives up those of rows that the workspace does not have: others have deleted them, and must not wait when they insert
// them again. The same goes for new rowids that others have taken, whose rows would count as inserted.
func (s Scope) DropOutdated(n int) error {
	outdated := map[locks.Key]bool{}
	for _, it := range s.Holder.Items()[n:] {
		r := s.Plan.Catalog.RelationByOID(it.Key.Relation)
		if it.Key.Scope != locks.OneRow || it.Mode > locks.ForUpdate && it.Mode != locks.FreshKey || r == nil || it == locks.AgainstStraight(r.OID) {
			continue
		}
		key := r.Index
		if key != nil {
			r = s.Plan.Catalog.RelationByOID(key.Table)
		}
		if !r.Stored() || key != nil && !isRowID(r, key) {
			continue
		}
		row, err := rowOf(s.Workspace.Conn, "SELECT 1 FROM "+r.Physical+" WHERE rowid = ?1", it.Key.Row)
		if err != nil {
			return err
		}
		if there := row != nil; there == (key != nil) {
			outdated[it.Key] = true
		}
	}
	if len(outdated) > 0 {
		s.Holder.Drop(n, func(it locks.Item) bool { return outdated[it.Key] })
	}
	return nil
}
