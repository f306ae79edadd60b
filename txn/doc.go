// Package txn runs the transactions of a client. It knows no wire: the session (package
// session) hands it statements that are planned, and it returns rows, results and errors.
//
// # How a write runs
//
// A statement runs once, on the client's node, under the locks that PostgreSQL would take. The log has
// the rows that it changed (row-based logging). Every statement is admitted first: it takes the locks
// of its tables, and is planned again if it had to wait for DDL (Client.Admit). Then a write goes one of
// two ways (Client.writeWay):
//
// By the executor (modify.go). The transaction has a workspace: a private, writable view of one state of the database.
// The write's query finds its rows there, and asks the leader for their locks, many in one message (locker.go). Mostly the answer
// is that nobody has touched them since that state. Otherwise, after any wait, the transaction is rebased:
// it puts its own row changes on the newest state (replay.go).
// The query stays on the old state, and computes only the changed rows again. That is
// PostgreSQL's READ COMMITTED (manual, 13.2.1). A transaction that keeps one snapshot stays on it, and fails if the rows have changed (validate.go).
// The host fires the triggers and follows the foreign keys. It holds the changed rows back until they are many or a statement
// could see them (unwritten.go). Then the table writer locks their new keys and the rows that they refer to, in one message, and
// decides on them (rows.go, package tablewriter). The workspace stores the changes, and the script keeps them for the log (writerhost.go).
// The rows of COPY and of CREATE TABLE AS go through the table writer, too.
//
// Straight to the log (straight.go). A simple write names its rows by key or VALUES, and the schema adds nothing to it that
// SQLite cannot do. One outside of a block that asks nothing of its session is held until its transaction ends and then runs on every node
// (statement-based logging), which saves a round trip. It does not know its rows, so it goes this way only
// while nobody locks any of its table; otherwise, or if it turns out costly, it goes to the
// executor after all. DDL, TRUNCATE and writes to system tables
// are always logged as statements, under their table locks. What DDL would do for each row
// of a large table is done before that, on the client's node (ahead.go).
//
// COMMIT makes one entry of the script of the transaction, and one function reads the result
// (commit.go). While locks hold, the entry applies. Where a fault has taken them, its conditions refuse it:
// each changed row must be as it was found, each table must have the definition that it had, and a table
// that was locked against writers must be unchanged. The entry also has the queries of the constraints that
// SQLite lacks (Transaction.Assert); the rows that they are about are protected by claims (rowlocks.Claimant).
//
// A large transaction runs in the same ways, with its pages, its row changes and its deferred events in temporary files (spill.go,
// pending.go). Its COMMIT sends the tables that it has changed much ahead of the entry, whole (replace.go), and of others the many
// rows (patch.go). All of that, the keys of new indexes, and row changes for which an entry has no room, travel by package bulk.
//
// DDL is planned once. Later statements and COMMIT lay its edits over the newest catalog (schema.go).
//
// SERIALIZABLE adds that what was read must be unchanged, too (serializable.go).
//
// What a transaction does to temporary tables stays with its session (local.go, needs.go).
//
// Tests compare what a transaction sees when COMMIT begins with what the log stores (probes.go).
//
// # How a query runs
//
// The first row that fits counts (Client.queryWay):
//
//	in a STABLE function that a query calls         readPinned     on the state of that query
//	FOR UPDATE and its kin, also in a sub-query     readLocked     in the workspace; it locks rows as they are asked for
//	SERIALIZABLE, in a transaction that may write   readValidated  in the workspace; COMMIT checks it
//	of tables that the transaction has changed      readWorkspace  in the workspace
//	of local temporary tables                       readWorkspace  in the workspace
//	above READ COMMITTED                            readSnapshot   on the transaction's one state
//	all others                                      readNewest     on a state as new as the consistency level asks
//
// At READ COMMITTED the workspace may be older than a statement. The transaction is rebased then (state.go).
//
// A query keeps the workspace that it began in, and never sees what is written later. So before a write to a table that an open
// query may still read, the transaction leaves the workspace to that query, and runs its script again in another.
//
// # The life of a transaction
//
// Rows are phases, columns what happens; an empty field cannot happen, or changes nothing.
//
//	            BEGIN      an error  COMMIT     ROLLBACK   ROLLBACK TO   RELEASE of           Sync, or the end
//	                                                                     cockroach_restart    of the query string
//	(none)      Explicit                                                                      (none)
//	Implicit    Explicit   Doomed    (none)     (none)                                        (none): commits
//	Several     Explicit   Doomed    (none)     (none)                                        (none): commits
//	Doomed                                                                                    (none): rolls back
//	Explicit               Failed    (none)     (none)     Explicit      Committed
//	Failed                           (none)     (none)     Explicit
//	Committed                        (none)     (none)
//
// A query between two transactions needs no Transaction: its locks end with Client.Idle.
//
// # Invariants
//
//  1. What a client was told about a committed write is what the log decided.
//  2. A statement is planned for the catalog that the data it touches has: reads check the
//     schema version of their snapshot, writes carry it as dependencies. A plan that is out of
//     date is made again. An old snapshot is seen through the newest schema (adopt.go).
//  3. What runs in a workspace is given its environment with it (environment.go).
//  4. A workspace has all steps of the script and all savepoints, or is not used before they
//     are there (Transaction.ensureWorkspace).
//  5. Everything a transaction holds is released at its end, at the latest by Client.Close.
package txn
