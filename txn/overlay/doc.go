// Package overlay lays the changes of a transaction over a newer snapshot, as TiDB's UnionScan does.
//
// A transaction keeps its changes in a workspace, which stands on one state of the database. At READ COMMITTED each statement must see
// what others have committed since that state. Writing all changes again onto the newest state takes time in proportion to the
// transaction. A View takes none: its cursors read the rows that the transaction has changed from the workspace, and all other
// rows from the newer snapshot.
//
//	newer snapshot    1    2    3         5      others have updated 2, deleted 4 and inserted 5
//	workspace         1    2    3'   4           the transaction has updated 3
//	view              1    2    3'        5      only 3' comes from the workspace
//
// The transaction has the locks of the rows that it has changed, so nobody else has changed these.
package overlay
