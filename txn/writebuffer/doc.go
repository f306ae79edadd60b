// Package writebuffer keeps the row changes of one transaction, and shows them as if they were stored. It knows neither SQLite nor
// transactions, and decides nothing: the table writer has checked each change before.
//
// # The log
//
// A Buffer is a list of row versions that only grows. The offset of a version is its sequence number. Each version says all that the
// transaction has done to its row so far, so a reader needs only one. A field that no UPDATE has assigned is not in the
// buffer at all: readers take that field from the stored row. A long value is written once, and later versions refer to it.
//
// A View is a sequence number, and sees the versions before it. A statement, a cursor and a savepoint each hold one. So a query never sees
// what is written after it began, and nothing is copied for that. To roll back to a view marks the rest of the log as dead. COMMIT reads
// the log in order (Buffer.Scan).
//
// # Trees
//
// Each table has a tree that finds the versions of a row by its rowid. Each index has a tree of the keys of these versions. An index
// gets its entries only when somebody opens it, so a large UPDATE pays nothing for indexes that its transaction does not search.
//
// # Reading
//
// View.Over lays the buffer over a snapshot. A cursor merges the stored tree with the buffer's, by two rules:
//
//   - A stored entry is hidden if the view has a version of its row.
//   - An entry of the buffer counts if it belongs to that version, and the row is not deleted.
//
// So indexes need no tombstones, and nobody has to compute the old key of a row. The price is that Seek passes over hidden entries until
// it finds one that counts. Whoever knows where its search ends says so (storage.Cursor.Until), and a Seek that is repeated takes a shortcut.
//
// The postings of an inverted index are not merged. Its cursor offers the terms of the buffer's rows beside them (storage.Pending).
//
// # DDL
//
// Three operations cover all that DDL does to trees. Each has a sequence number, and is rolled back as a row is.
//
//	Buffer.Create    a table without stored rows: CREATE TABLE, TRUNCATE, a rewrite, and every temporary table
//	Table.AddField   a column that the earlier rows lack, and the value that they show in it
//	Table.AddIndex   an index that no snapshot has, and whose tree therefore gets the stored rows, too
//
// # Memory
//
// Half of the budget is for the log and half for the trees. Beyond that the log goes on in files, and a tree writes its entries as a sorted
// run to another one. Runs of about equal size are merged, so a tree has few. A merge drops dead entries, and versions that no view can see.
// Of a run, the last key of each block and a Bloom filter stay in memory, which is about two bytes for each entry.
//
// # Invariants
//
//  1. What a view shows never changes but by Buffer.Substitute, unless the buffer is rolled back to an earlier one. Such a view must not be read any more.
//  2. A cursor seeks its last key again when its tree has changed. So changes and merges do not disturb it.
//  3. The snapshot under a view has the stored rows that the view's versions were made from. The transaction's row locks see to that.
//  4. A change that fails for a file leaves the buffer whole, with or without that change. A rollback then undoes it as any other.
package writebuffer
