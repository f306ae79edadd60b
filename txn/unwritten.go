package txn

import (
	"slices"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/settings"
	"polyreme/txn/plans"
)

// Unwritten are the rows that a running statement has changed, and holds back to write them together. They are written before any other
// statement of the transaction can look at their tables, and before a savepoint could undo them.
type Unwritten struct {
	// Write writes them. Its error also ends the statement that they belong to.
	Write func() error

	tables   map[uint32]int // numbered in the order of their first rows
	settings *settings.State
	failure  error // of Write
}

// Add notes that a table has such rows.
func (u *Unwritten) Add(table uint32) {
	if u.tables == nil {
		u.tables = map[uint32]int{}
	}
	if _, known := u.tables[table]; !known {
		u.tables[table] = len(u.tables)
	}
}

// Take returns the tables with their numbers, and forgets them.
func (u *Unwritten) Take() (tables map[uint32]int) {
	tables, u.tables = u.tables, nil
	return tables
}

// HoldBack lets the statement that runs hold rows back, until done is called.
func (t *Transaction) HoldBack(u *Unwritten) (done func()) {
	u.settings, t.unwritten = t.settings, append(t.unwritten, u)
	return func() { t.unwritten = t.unwritten[:len(t.unwritten)-1] }
}

// WriteHeldBack writes all rows that running statements hold back.
func (c *Client) WriteHeldBack() error {
	if c.tx == nil {
		return nil
	}
	return c.tx.writeHeldBack(nil)
}

// writeHeldBack writes the rows that a statement may look at, or for nil all.
func (t *Transaction) writeHeldBack(p *plans.Plan) error {
	for _, u := range t.unwritten {
		sees := func(table uint32) bool { _, has := u.tables[table]; return has }
		if u.failure != nil {
			return u.failure
		} else if u.tables == nil || p != nil && !p.AsStatement() && !p.Effects.Has(effect.ReadsByCalls) && !slices.ContainsFunc(p.Touches, sees) {
			continue
		}
		now := t.settings
		t.settings = u.settings
		u.failure = u.Write()
		if t.settings = now; u.failure != nil {
			return u.failure
		}
	}
	return nil
}
