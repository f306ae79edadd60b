// Package bulk sends much data through the log, in short entries ahead of the one that uses it.
//
// Every node applies an entry while all other writes wait, and nobody can cancel that. So large data travel in one way, as a build
// (sqlfsm.Build): some trees of records that no query knows.
//
//	begin    Sender.Begin makes the trees, and is refused where a disk lacks the room
//	append   Sender.Append stores records, no faster than all nodes follow
//	adopt    the entry of the transaction puts the trees to use, all at once
//	drop     Sender.Drop gives them up; the leader drops the builds whose transaction has ended (package sweep)
//
// The uses differ only in what the records are, and in how the entry adopts them:
//
//	CREATE INDEX          the sorted keys (Content)                     become the index
//	a much changed table  its rows and keys (Content)                   take the place of the old ones
//	a large table         its row changes (Changes)                     run, or the nodes switch to the pages that came of them
//	a full entry          the row changes that do not fit (Overflow)    run at their places
//	a replication slot    the records of the change stream (Content)    get their LSNs, and stay while a slot needs them
//
// Choose decides between the second and the third. The file of a restored database has no trees, and shares only Sender.Piece.
package bulk
