// Package states puts a cluster of three real nodes into states that contradict their own constraints, and goes on
// working with them. Its tables have orphans under NOT VALID and deferred foreign keys, rows that were loaded
// under session_replication_role or with triggers disabled, and indexes over functions that are not as immutable as
// they say. Two clients on different nodes change rows and the schema in the same blocks, with savepoints and prepared
// transactions, small ones and ones that are larger than the write buffer's memory.
//
// Statements may fail as they like. What must hold is that
//
//   - no node ends, and each starts again after kill -9;
//   - no node meets an internal error while it applies the log, and no client gets one;
//   - all nodes hold the same files.
//
// The tests run the first seeds. A long run is
//
//	make hostile-states TIME=1h FROM=1000
//
// A seed gives each client the same statements again, but the two clients may meet in another order.
package states
