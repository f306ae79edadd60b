// Package tablewriter decides whether rows may be stored, and takes the locks that keep the decision true. It knows neither SQLite nor
// transactions: it reads trees through cursors, and gives its Host changes that cannot violate a unique key any more.
//
// # A batch of rows
//
// The rows of a statement come in batches. The caller has locked those that it updates or deletes, and has tested NOT NULL and the
// checks, which need no other row. For a batch the writer
//
//  1. reads each old row, and computes the new unique keys (package descriptor);
//  2. probes the indexes and the earlier rows of the batch for these keys, and the referenced tables for the parents;
//  3. asks for the locks of the keys and of the parents, in one message and in PostgreSQL's order;
//  4. begins again if the grant names a commit that the probed state has lacked;
//  5. appends the changes.
//
// Steps 1 to 3 are a round, and mostly there is one. A round stores nothing, so there is nothing to take back. The probe comes before
// the lock because it tells what to lock: a key that is free is locked itself, and for a key that a row has, the writer waits for whoever
// is changing that row. A round ends at its first violation, which stands once the writer has waited for all rows up to there.
//
// A missing parent is no error yet, since a later row may bring it. The caller queues an event for such a row, for each row with a
// deferred key, and for each key that is taken away. Writer.Check decides these events in rounds of the same kind.
//
// # A transaction that keeps one snapshot
//
// Keys are unique in the newest state, whatever the snapshot shows. So such a transaction is probed on both (State). A row that the
// snapshot has, and that others have changed since, is outdated, and is in nobody's way. A row that only the newest state has is unseen:
// it violates a key as any row does, but ON CONFLICT and the actions of foreign keys cannot act on it.
//
// # Invariants
//
//  1. A verdict comes from a state that has all commits of the earlier holders of its locks.
//  2. A violation also comes from a state that has all that was acknowledged before the statement.
//  3. No cursor is open while the writer waits.
//  4. The changes of a batch are valid one after the other, in their order.
//  5. The names of locks are part of the peer protocol: nodes of the last release must give a key the same one.
package tablewriter
