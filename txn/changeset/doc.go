// Package changeset has all that a transaction has changed, and makes the operations of its entry from that. It runs nothing.
//
// The rows are in a write buffer (package writebuffer) and nowhere else: queries read them there, and COMMIT encodes them from there. Beside
// the buffer a Set keeps
//
//   - the DDL of the transaction, as edits of the catalog, each with its place among the rows (statement.go);
//   - how much it has done to each table, and for which definition of that table (tally.go);
//   - its notifications, and the conditions by which apply refuses it after a fault (set.go).
//
// A Mark is a savepoint of all that.
//
// # Rowids
//
// An integer primary key is the rowid. In any other table a new row gets a provisional rowid from a high range, which it keeps for the
// whole transaction, and its lasting one in the log. A table that the transaction has created gets lasting rowids at once (rowids.go).
//
// # The entry
//
// The entry has the changes in the order in which they were made, as the change stream and format 7 need them (encode.go, entry.go). The keys that apply
// cannot copy from the rows come last (keys.go).
package changeset
