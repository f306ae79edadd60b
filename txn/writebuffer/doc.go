// Package writebuffer keeps the row changes of one transaction, and shows them as if they were stored. It knows neither SQLite nor
// transactions, and decides nothing: the table writer has checked each change before.
//
// Package txn does not use it yet. The buffer is to take the place of the workspace for all transactions at once.
//
// # The log
//
// A Buffer is a list of row versions that only grows. The offset of a version is its sequence number. Each version says all that the
// transaction has done to its row so far, so nobody needs more than one. A field that no UPDATE has assigned is not in the
// buffer at all: readers take that field from the stored row.
//
// A View is a sequence number, and sees the versions before it. A statement, a cursor and a savepoint each hold one. So a query never sees
// what is written after it began, and nothing is copied for that. To roll back to a view marks the rest of the log as dead.
//
// # Trees
//
// Each table has a tree that finds the versions of a row by its rowid. Each index has a tree of the keys of these versions. An index
// gets its entries only when somebody opens it, so a large UPDATE pays nothing for indexes that its transaction does not search.
//
// # Reading
//
// View.Over lays the buffer over a snapshot. A Cursor merges the stored tree with the buffer's, by two rules:
//
//   - A stored entry is hidden if the view has a version of its row.
//   - An entry of the buffer counts if it belongs to that version, and the row is not deleted.
//
// So indexes need no tombstones, and nobody has to compute the old key of a row. The price is that Seek passes over hidden entries until
// it finds one that counts. Whoever wants only one key calls Find, which stops at the end of that key.
//
// # Memory
//
// Half of the budget is for the log and half for the trees. Beyond that the log goes on in a file, and a tree writes its entries as a sorted
// run to a second one. Runs of about equal size are merged, so a tree has few. A merge drops dead entries, and versions that no view can see.
// Of a run, the last key of each block and a Bloom filter stay in memory, which is about two bytes for each entry.
//
// # Invariants
//
//  1. What a view shows never changes, unless the buffer is rolled back to an earlier one. Such a view must not be read any more.
//  2. A cursor keeps a key as its position, and no pointer into a tree. So changes and merges do not disturb it.
//  3. The snapshot under a view has the stored rows that the view's versions were made from. The transaction's row locks see to that.
//  4. After a file has failed, the buffer takes no more changes.
package writebuffer
