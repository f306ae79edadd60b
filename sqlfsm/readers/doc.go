// Package readers lends out read connections to one database file, each with a snapshot. It knows nothing of the log or of what the file holds.
//
// A Reader is such a connection. Each has a Lease, by which the owner of the Pool can end it: when its snapshot keeps the write-ahead log from being
// used again, or when the file is damaged or replaced. Whoever reads the file on a connection of its own takes a Lease, too.
//
// A connection takes about a megabyte, so the pool keeps them few:
//
//   - A reader that waits for its client gives its connection back, and keeps its snapshot (park.go).
//   - Most connections have small page caches. A few have larger ones, for hot tables and for long queries (roomy.go).
//   - Long statements take turns, so that short ones always find a processor (turns.go).
//
// # Invariants
//
//  1. A lease that was ended from outside gives its cause in the place of any error.
//  2. No idle connection has a read transaction between Stir and Settle (kept.go).
//  3. No connection of an earlier file is lent out after Retire.
package readers
