// Package locks keeps the locks of transactions on tables, rows and unique keys, for a whole
// cluster. The modes and what they exclude are PostgreSQL's (manual, 13.3).
//
// # Who keeps what
//
// A transaction has a Holder on its own node, which remembers all that it holds. The leader has
// the Table, in which requests queue. A grant says how new a state must be to contain what earlier
// holders committed, because a follower may not have applied that yet. A request does not
// wait because of rows that others have replaced since its owner found them (outdated.go).
//
// # The fast path
//
// Most locks are weak: they do not exclude each other, and what does exclude them is rare. These
// cost no message. A Holder only notes them, as PostgreSQL's backends do (src/backend/storage/lmgr/
// README, "Fast Path Locking"). Each kind of weak lock on a relation passes a gate. Before the leader
// grants a lock that excludes a weak one, it closes that gate on all nodes, and they hand in what has
// passed it. While a gate is closed its weak locks are asked of the leader, too. It opens again
// when nobody has needed it closed for some seconds.
//
//	weak lock                        its gate is closed by
//	ACCESS SHARE                     ACCESS EXCLUSIVE
//	ROW SHARE, ROW EXCLUSIVE         SHARE and all stronger modes
//	FOR KEY SHARE, OptimisticRefer   FOR UPDATE of any row of the table
//	FreshKey, OptimisticWrite        any other lock of a row or key of the relation
//	Changed                          AwaitChange of any row of the table
//	Landing                          SIRead
//	Committing                       Replacing
//
// The lock of a hot row passes on when its holder's entry has its place in the log (handover.go).
// A large statement locks ranges of rows (ranges.go). Rows that exclude each other otherwise than by a unique key have claims in the place of locks (claim.go).
//
// # Faults
//
// A new leader grants nothing until the nodes have told it what their transactions hold, as the
// clients of an NFS server do after its restart. So a change of leader costs no node its locks that
// answers within silentLimit. A node that does not answer loses them, and the log refuses its entries until it
// is back. Of its transactions those fail whose locks others hold by then (standing.go). The rest go on, and
// the conditions in their entries (package sqlfsm) refuse what is no longer true.
//
// A prepared transaction has its locks in the replicated state, so no fault takes them (prepared.go).
//
// Messages may get lost or overtake each other. So an owner that was released never gets another
// lock, and a node says every second which of its owners live: the locks of the others are free.
package locks
