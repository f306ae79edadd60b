package tablewriter

import (
	"context"
	"errors"

	"polyreme/locks"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// The conflicts with other transactions and statements.
var (
	// ErrUpdated and ErrDeleted tell a transaction with one snapshot that others have changed a row since. It may succeed if it runs again.
	ErrUpdated = errors.New("others have updated a row since the snapshot")
	ErrDeleted = errors.New("others have deleted a row since the snapshot")
	// ErrModified tells that a row is not as the statement has found it. Mostly a trigger of that statement has changed the row.
	ErrModified = errors.New("a row has changed since its statement found it")
)

// Duplicate is the violation of a unique key.
type Duplicate struct {
	Index *catalog.Index
	// Key is the key of the new row, as the index would store it.
	Key []types.Value
	// Unseen tells that the other row is newer than the transaction's snapshot.
	Unseen bool
}

func (d *Duplicate) Error() string { return "duplicate key in index " + d.Index.Name }

// Host is the transaction that a Writer works for. It keeps track of how new a state has to be, which Lock and CatchUp raise.
type Host interface {
	// Read calls read with a state in which some tables are that new. It closes the cursors afterwards.
	Read(ctx context.Context, tables []uint32, read func(State) error) error
	// Outdated tells whether these tables have to be newer by now than they were in the last Read.
	Outdated(ctx context.Context, tables []uint32) (bool, error)
	// CatchUp asks for all that was acknowledged before the statement.
	CatchUp(ctx context.Context) error
	// Lock asks for locks. It returns an error unless the outcome is locks.Granted or locks.Outdated.
	Lock(ctx context.Context, r locks.Request) (locks.Grant, error)
	// Replaced tells whether others have deleted one of some granted rows since the snapshot, or have changed its key.
	Replaced(ctx context.Context, rows []locks.Item, g locks.Grant) (bool, error)
	// Evict makes room for the keys of some outdated rows. Later states do not have these rows among their own.
	Evict(ctx context.Context, rows []locks.Item) error
	// Shares tells whether other transactions can lock rows of a table.
	Shares(table *catalog.Relation) bool
	// Provisional tells whether the transaction has inserted a row that gets its lasting rowid only in the log.
	Provisional(table *catalog.Relation, rowid int64) bool
	// Hash returns Change.Hash of some fields.
	Hash(row []types.Value) int64
	// Append stores the changes of a batch, and gives the new rows their places.
	Append(ctx context.Context, b *Batch) error
}

// Writer writes the rows of one statement, or checks its foreign keys. It belongs to one goroutine.
type Writer struct {
	Host Host
	// Locks are those of the transaction.
	Locks *locks.Holder
	// Keys describes foreign keys.
	Keys *ForeignKeys
	// Tally counts for the whole statement.
	Tally *Tally
	// Env computes the keys of indexes.
	Env *builtin.Env
	// Version is the xmin of the rows that the transaction writes.
	Version int64
	// Format is that of the log.
	Format raftlog.Version
	// OneSnapshot tells that the transaction is above READ COMMITTED.
	OneSnapshot bool
}

// Tally is how many rows a statement has written, and how many parents it has locked. Beyond locks.RowsMax it locks no single ones.
type Tally struct{ rows, parents int }

// RowsMax bounds a batch. So many new keys fit into one message to the leader.
const RowsMax = 4096

// Statement is what the writer has to know of the statement that gives it rows.
type Statement struct {
	// Table is the OID of the table that stores the rows.
	Table uint32
	// Describe returns that table with its unique indexes, and the OIDs of those in which the statement may give the same key as
	// another. The keys of all other indexes are drawn from sequences or at random. A newer state may have more indexes.
	Describe func() (table *descriptor.Table, given []uint32)
	// OnlyInserts tells that no row has an old version.
	OnlyInserts bool
	// ListsNamed tells that the host will lock the keys which are not drawn, although it takes no other locks.
	ListsNamed bool
	// Unread marks the columns that Row.Old and Row.New have no values for. They keep the stored ones. It may be nil.
	Unread []bool
	// References are the foreign keys whose parents are locked together with the new keys.
	References []Reference
	// Arbiters are the OIDs of the unique indexes of ON CONFLICT.
	Arbiters []uint32
	// RivalMode is the lock that Batch.Upsert takes of the row in its way. For DO NOTHING it is locks.AwaitChange.
	RivalMode locks.Mode
}

// Reference is a foreign key of the written table.
type Reference struct {
	Constraint uint32
	// Columns are the places of its values in a row.
	Columns []int
}

// Write stores the rows that fill adds to a batch, or none of them. fill runs once for each round, and so must have no effects.
// Its error counts as a violation.
func (w *Writer) Write(ctx context.Context, s *Statement, fill func(*Batch) error) ([]Change, error) {
	var tables []uint32
	if table, _ := s.Describe(); !s.OnlyInserts || len(table.Indexes) > 0 {
		tables = append(tables, s.Table)
	}
	for _, ref := range s.References {
		tables = appendReferenced(tables, w.Keys.Find(ref.Constraint))
	}
	var b *Batch
	err := w.settle(ctx, tables, func(r *round) error {
		b = newBatch(r, s)
		return b.finish(fill(b))
	})
	if err != nil {
		return nil, err
	}
	w.Tally.rows += len(b.Changes) + len(b.Kept)
	return b.Changes, w.Host.Append(ctx, b)
}

// Fetch returns the columns of a row as the transaction has it, or nil if there is no such row.
func (w *Writer) Fetch(ctx context.Context, table *descriptor.Table, place int64) (columns []types.Value, err error) {
	err = w.Host.Read(ctx, nil, func(s State) error {
		row, err := (&reader{source: s.Own}).row(table, place)
		if row != nil {
			columns = types.CloneRow(table.Values(row[:table.Columns]))
		}
		return err
	})
	return columns, err
}
