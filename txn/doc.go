// Package txn runs the transactions of a client. It knows no wire: the session (package
// session) hands it statements that are planned, and it returns rows, results and errors.
//
// A transaction is a snapshot and a write buffer. A snapshot, which the code calls a state, has what others had committed up to
// some entry of the log. At READ COMMITTED each statement takes its own. The buffer has the rows that the
// transaction has changed. A query reads the two through cursors that merge them, and COMMIT sends what the buffer has to the Raft log. So
// each change is computed once, and what the client has seen is what is stored.
//
// A block is a transaction from BEGIN on. Apply is the step in which each node writes a committed entry of the log to its file.
//
// # One UPDATE
//
// A client at READ COMMITTED sends BEGIN, UPDATE account SET n = n + 1 WHERE owner = 'x', and COMMIT.
//
//  1. The statement is admitted: it takes the lock of its table, and is planned again if it had to wait for DDL (Client.Admit).
//  2. The transaction takes a state of this node that has all commits which were acknowledged before the statement (state.go).
//  3. The executor finds the rows in a view: that state, with the buffer as it is at this moment (query.go). What is written later never
//     shows in that view.
//  4. The statement asks the leader for the locks of these rows, many in one message (locker.go). The answer tells whether others may have
//     changed them since the state. If so, the locked rows are read from a newer state, and the condition and the new values are computed
//     again for those that differ. A transaction that keeps one snapshot fails with 40001 instead.
//  5. The session fires the BEFORE triggers and tests the checks. It gathers the rows into a batch, and writes that batch
//     early if a trigger is about to query their table (unwritten.go).
//  6. The table writer locks the new unique keys and the rows that foreign keys refer to. It searches for both in the buffer and in a state
//     that is newer than the commit of whoever had these locks before, and reports any violation (package tablewriter, writerhost.go).
//  7. The buffer gets a version of each row, with the changed columns and a hash of the old row (packages changeset and writebuffer). The
//     AFTER triggers fire, the client is answered, and the transaction lets its state go.
//  8. COMMIT adds the keys of indexes with expressions (evaluation.go), and encodes the buffer as one entry of the log (entry.go).
//     Each node applies that entry to its SQLite file, and the locks end.
//
// While the locks hold, the entry applies. But a node that is cut off from the leader loses its locks, so the entry has conditions, which apply tests: each changed row must have its hash,
// keys must be free, each table must have the definition that it had, and a table that was locked against writers must be unchanged
// (commit.go). A savepoint is a position in the buffer, and ROLLBACK TO marks all after that position as dead.
//
// # Other statements
//
// INSERT, DELETE, MERGE, COPY and CREATE TABLE AS run as UPDATE does.
//
// DDL is an edit of the catalog in memory, which later statements and COMMIT lay over the newest catalog (schema.go). Queries of the
// executor validate and rewrite its tables, once (ddl.go). Package catalogrows shows the edits to queries of the system catalogs.
//
// An UPDATE of several unique keys gives up its later rows before it waits for a key, and then begins again (lockedahead.go).
//
// Outside of a block, a write that names its rows by key or VALUES and fires no trigger is put off until its transaction ends (held.go). It then
// runs without the locks of steps 4 and 6, and relies on the conditions of its entry. If apply refuses that entry, the write runs again (attempt.go).
//
// The buffer of a large transaction goes on in temporary files. Its COMMIT sends the tables that it has changed much ahead of the entry,
// whole (replace.go), and of other tables the changed rows (patch.go). Both travel by package bulk, as the keys of new indexes do.
//
// Above READ COMMITTED the first state stays, and is seen through the newest schema (adopt.go). SERIALIZABLE adds that all that was
// read must be unchanged at COMMIT (serializable.go), also what was read before ROLLBACK TO (undone.go).
//
// The rows of temporary tables are in a buffer of the session, which the log never gets (local.go).
//
// Tests compare what a transaction sees when COMMIT begins with what the log stores (probes.go).
//
// # The parts of a Transaction
//
//	changeset.Set    the write buffer, the DDL and the notifications
//	deferred.Queue   the events of deferred constraints
//	attempt          runs held writes, and again after a refusal
//	handOver         passes the lock of a contended row on before its holder has committed
//	keptSnapshot     makes one state serve all statements, above READ COMMITTED
//	readSet          keeps and checks the reads of SERIALIZABLE
//	committer        makes the entry and proposes it; a largeCommit sends tables ahead
//
// A locker lives as long as one query, a writerHost as one batch of rows, and a definition as one statement of DDL.
//
// # How a query runs
//
// The first row that fits counts (Client.queryWay):
//
//	in a STABLE function that a query calls         readPinned     on the view of that query (pinned.go)
//	FOR UPDATE and its kin, also in a sub-query     readLocked     with the buffer; it locks rows as they are asked for
//	SERIALIZABLE, in a transaction that may write   readValidated  with the buffer; COMMIT checks it
//	of changed or local temporary tables            readOwn        with the buffer
//	above READ COMMITTED                            readSnapshot   on the transaction's one state
//	all others                                      readNewest     on a state as new as the consistency level asks
//
// # The life of a transaction
//
// Rows are the values of Phase, columns what happens; an empty field cannot happen, or changes nothing.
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
//  3. A change is in the buffer and nowhere else. A newer state costs the same however many changes there are.
//  4. The transaction has the lock of each stored row that its buffer replaces, so every later state has that row unchanged. An
//     attempt at held writes is the exception: apply refuses its entry if that row has changed.
//  5. Everything a transaction holds is released at its end, at the latest by Client.Close.
package txn
