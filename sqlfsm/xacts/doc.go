// Package xacts keeps the transaction ids of a database in its file (docs/decisions/0122).
//
// One entry of the log draws one id, and records that id as running on a node. So ids ascend in the order of the log, and the snapshot of a
// state is its counter with its running ids. The entry of the transaction, or an entry that aborts it, replaces that record by an outcome. The first
// of the two in the log decides. Outcomes are forgotten after some hours, and none is ever taken back.
//
// A consumer of a slot compares the ids in its stream with snapshots. So while there is a slot, apply gives an id to each transaction that
// changes rows without having one. Such an id is committed at once, and has no row.
//
//	polyreme_xact_counter  the next id
//	polyreme_xact_running  the ids that may still commit, with their nodes
//	polyreme_xact          outcomes
//	polyreme_xact_range    what an id without a row means: it has committed in a range of the applier, and was never used in any other.
//	                       Below the first range it is forgotten
//
// Up to format 7 each node drew ranges of its own (format7.go).
package xacts
