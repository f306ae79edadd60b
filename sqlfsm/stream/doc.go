// Package stream keeps the change stream of a database, with its slots and origins, in the file of that database (docs/decisions/0119).
//
// While the database has a slot, the tree writer tells the Writer of each row that an entry changes. The records
// gather in memory. The small transactions of one raft entry become one chunk of polyreme_change at its end. A larger transaction has chunks of its
// own, which are written between two rows. These are in the entry's savepoint, and are undone with it. What DDL does to rows gives no records.
//
// Apply never sees the single rows of a very large transaction. Its proposer makes the records, and sends them ahead (annex.go).
package stream
