// Package txn runs the transactions of a client. It knows no wire: the session (package
// session) hands it statements that are planned, and it returns rows, results and errors.
//
// # What there is
//
//	Client       what outlives its transactions: settings, its place in the log, what it has
//	             drawn from sequences, advisory locks, temporary relations
//	Transaction  one in progress; nil between two
//	script       what a transaction did, as steps. COMMIT sends it, ROLLBACK TO cuts it, and it
//	             runs again where the transaction moves to another state
//	place        where it does its work: a workspace over one state of the database
//	claims       the locks that it has at the leader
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
// A statement between two transactions is one of its own. It is an entry of the log, or a
// snapshot, and needs no Transaction, but where it goes by a workspace: as a Trial, which ends
// with the statement, or as an Implicit one.
//
// # The ways of a statement
//
// Queries (Client.queryWay); the first row that fits counts:
//
//	FOR UPDATE and its kin                                    readLocked     workspace; the log compares the rows
//	SERIALIZABLE, in a transaction that may write             readValidated  workspace; the log compares the result
//	of tables that the transaction has changed                readWorkspace  workspace
//	above READ COMMITTED                                      readSnapshot   the transaction's one state
//	all others                                                readNewest     a state as new as the consistency level asks
//
// Writes (Client.writeWay):
//
//	with triggers, or functions for its rows                  (rowwise.go)   as parts, each in the workspace
//	alone                                                     writeAlone     an entry; first a Trial, where its text does
//	                                                                         not bound its work or others have locks
//	in an implicit transaction without a workspace            writeLater     with the end of the transaction, or before
//	                                                                         the first statement that needs it
//	all others                                                writeNow       workspace, and again at the log
//
// A write that ran in the workspace is in the log in one of two forms (rowchanges.go); the first
// row that fits counts:
//
//	its functions work more than the log may                  the rows that it changed
//	SERIALIZABLE, but for an INSERT of what it says           the statement
//	it notifies, or moves sequences that the transaction has  the statement
//	made or set
//	it asks for currval, or thousands of steps came before    the rows that it changed
//	UPDATE or DELETE at REPEATABLE READ (isolated.go)         the rows that it changed
//	it changes rows by key, or inserts what it says           the statement
//	it changes temporary tables, at READ COMMITTED            the statement
//	UPDATE or DELETE of more than locks.ItemsMax rows         the statement
//	all others                                                the rows that it changed
//
// Before a statement a SERIALIZABLE transaction sees to it that the tables which it reads stay
// as they are (holdReads), and before an entry all others let those go first (heldreads.go).
//
// # Invariants
//
//  1. What a client was told about a committed write is what the log decided.
//  2. A statement is planned for the catalog that the data it touches has: reads check the
//     schema version of their snapshot, writes carry it as dependencies. A plan that is out of
//     date is made again.
//  3. What runs in a workspace is given its environment with it (environment.go).
//  4. A workspace has all steps of the script and all savepoints, or is not used before they
//     are there (place.unseen, place.lost).
//  5. Everything a transaction holds is released at its end, at the latest by Client.Close.
package txn
