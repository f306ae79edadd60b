package sqlite

import (
	_ "unsafe" // for go:linkname

	"modernc.org/libc"
)

// This file declares every function that the package calls although SQLite does not export it. The compiler does not
// compare such a declaration with its definition: TestLinkedSignatures does.

// The parsed schema

// findTable returns a table of the parsed schema, 0 if there is none.
//
//go:linkname findTable modernc.org/sqlite/lib._sqlite3FindTable
func findTable(tls *libc.TLS, db, name, database uintptr) uintptr

//go:linkname findIndex modernc.org/sqlite/lib._sqlite3FindIndex
func findIndex(tls *libc.TLS, db, name, database uintptr) uintptr

// keysTo returns the first foreign key that refers to a table.
//
//go:linkname keysTo modernc.org/sqlite/lib._sqlite3FkReferences
func keysTo(tls *libc.TLS, table uintptr) uintptr

//go:linkname columnExpr modernc.org/sqlite/lib._sqlite3ColumnExpr
func columnExpr(tls *libc.TLS, table, column uintptr) uintptr

//go:linkname valueFromExpr modernc.org/sqlite/lib._sqlite3ValueFromExpr
func valueFromExpr(tls *libc.TLS, db, expr uintptr, encoding, affinity uint8, into uintptr) int32

// parseObject takes a row of sqlite_schema into the parsed schema.
//
//go:linkname parseObject modernc.org/sqlite/lib._sqlite3InitCallback
func parseObject(tls *libc.TLS, init uintptr, columns int32, row, names uintptr) int32

// loadStatistics gives the parsed indexes what ANALYZE has found.
//
//go:linkname loadStatistics modernc.org/sqlite/lib._sqlite3AnalysisLoad
func loadStatistics(tls *libc.TLS, db uintptr, database int32) int32

// unlinkTable takes a table with its indexes out of the parsed schema.
//
//go:linkname unlinkTable modernc.org/sqlite/lib._sqlite3UnlinkAndDeleteTable
func unlinkTable(tls *libc.TLS, db uintptr, database int32, name uintptr)

// unlinkTrigger takes a trigger out of the parsed schema.
//
//go:linkname unlinkTrigger modernc.org/sqlite/lib._sqlite3UnlinkAndDeleteTrigger
func unlinkTrigger(tls *libc.TLS, db uintptr, database int32, name uintptr)

//go:linkname schemaOf modernc.org/sqlite/lib._sqlite3SchemaGet
func schemaOf(tls *libc.TLS, db, tree uintptr) uintptr

// Memory

//go:linkname freeOfConnection modernc.org/sqlite/lib._sqlite3DbFree
func freeOfConnection(tls *libc.TLS, db, p uintptr)

// Cursors

//go:linkname cursorSize modernc.org/sqlite/lib._sqlite3BtreeCursorSize
func cursorSize(tls *libc.TLS) int32

//go:linkname openCursor modernc.org/sqlite/lib._sqlite3BtreeCursor
func openCursor(tls *libc.TLS, tree uintptr, root uint32, write int32, keys, cursor uintptr) int32

//go:linkname closeCursor modernc.org/sqlite/lib._sqlite3BtreeCloseCursor
func closeCursor(tls *libc.TLS, cursor uintptr) int32

// saveCursors has the statements that are reading a tree let go of its pages.
//
//go:linkname saveCursors modernc.org/sqlite/lib._saveAllCursors
func saveCursors(tls *libc.TLS, shared uintptr, root uint32, except uintptr) int32

//go:linkname cursorFirst modernc.org/sqlite/lib._sqlite3BtreeFirst
func cursorFirst(tls *libc.TLS, cursor, empty uintptr) int32

//go:linkname cursorLast modernc.org/sqlite/lib._sqlite3BtreeLast
func cursorLast(tls *libc.TLS, cursor, empty uintptr) int32

//go:linkname cursorNext modernc.org/sqlite/lib._sqlite3BtreeNext
func cursorNext(tls *libc.TLS, cursor uintptr, flags int32) int32

//go:linkname cursorPrevious modernc.org/sqlite/lib._sqlite3BtreePrevious
func cursorPrevious(tls *libc.TLS, cursor uintptr, flags int32) int32

//go:linkname moveToRoot modernc.org/sqlite/lib._moveToRoot
func moveToRoot(tls *libc.TLS, cursor uintptr) int32

//go:linkname moveToChild modernc.org/sqlite/lib._moveToChild
func moveToChild(tls *libc.TLS, cursor uintptr, page uint32) int32

//go:linkname cursorRowID modernc.org/sqlite/lib._sqlite3BtreeIntegerKey
func cursorRowID(tls *libc.TLS, cursor uintptr) int64

//go:linkname payloadSize modernc.org/sqlite/lib._sqlite3BtreePayloadSize
func payloadSize(tls *libc.TLS, cursor uintptr) uint32

//go:linkname payloadFetch modernc.org/sqlite/lib._sqlite3BtreePayloadFetch
func payloadFetch(tls *libc.TLS, cursor, local uintptr) uintptr

//go:linkname readPayload modernc.org/sqlite/lib._sqlite3BtreePayload
func readPayload(tls *libc.TLS, cursor uintptr, offset, bytes uint32, into uintptr) int32

//go:linkname cursorInsert modernc.org/sqlite/lib._sqlite3BtreeInsert
func cursorInsert(tls *libc.TLS, cursor, payload uintptr, flags, sought int32) int32

//go:linkname cursorDelete modernc.org/sqlite/lib._sqlite3BtreeDelete
func cursorDelete(tls *libc.TLS, cursor uintptr, flags uint8) int32

// B-trees and their pages

//go:linkname beginTree modernc.org/sqlite/lib._sqlite3BtreeBeginTrans
func beginTree(tls *libc.TLS, tree uintptr, write int32, cookie uintptr) int32

// dropTree gives the pages of a table or an index back.
//
//go:linkname dropTree modernc.org/sqlite/lib._sqlite3BtreeDropTable
func dropTree(tls *libc.TLS, tree uintptr, root int32, moved uintptr) int32

// updateMeta sets a number in the head of the file.
//
//go:linkname updateMeta modernc.org/sqlite/lib._sqlite3BtreeUpdateMeta
func updateMeta(tls *libc.TLS, tree uintptr, place int32, number uint32) int32

//go:linkname balance modernc.org/sqlite/lib._balance
func balance(tls *libc.TLS, cursor uintptr) int32

// balanceLeaves divides the cells of a child and of its left neighbour anew; with bulk the left one gets all that fit.
//
//go:linkname balanceLeaves modernc.org/sqlite/lib._balance_nonroot
func balanceLeaves(tls *libc.TLS, parent uintptr, child int32, dividers uintptr, isRoot, bulk int32) int32

//go:linkname computeFree modernc.org/sqlite/lib._btreeComputeFreeSpace
func computeFree(tls *libc.TLS, page uintptr) int32

//go:linkname getPage modernc.org/sqlite/lib._btreeGetPage
func getPage(tls *libc.TLS, shared uintptr, page uint32, into uintptr, flags int32) int32

//go:linkname releasePage modernc.org/sqlite/lib._releasePage
func releasePage(tls *libc.TLS, page uintptr)

//go:linkname writePage modernc.org/sqlite/lib._sqlite3PagerWrite
func writePage(tls *libc.TLS, page uintptr) int32

//go:linkname allocatePage modernc.org/sqlite/lib._allocateBtreePage
func allocatePage(tls *libc.TLS, shared, into, number uintptr, near uint32, mode uint8) int32

//go:linkname freePage modernc.org/sqlite/lib._freePage2
func freePage(tls *libc.TLS, shared, parsed uintptr, page uint32) int32

// The cache of pages

//go:linkname setCacheSize modernc.org/sqlite/lib._sqlite3BtreeSetCacheSize
func setCacheSize(tls *libc.TLS, tree uintptr, pages int32) int32

//go:linkname cacheFetch modernc.org/sqlite/lib._sqlite3PcacheFetch
func cacheFetch(tls *libc.TLS, cache uintptr, page uint32, create int32) uintptr

//go:linkname cacheFetchStress modernc.org/sqlite/lib._sqlite3PcacheFetchStress
func cacheFetchStress(tls *libc.TLS, cache uintptr, page uint32, into uintptr) int32

//go:linkname cacheFetchFinish modernc.org/sqlite/lib._sqlite3PcacheFetchFinish
func cacheFetchFinish(tls *libc.TLS, cache uintptr, page uint32, fetched uintptr) uintptr

// fetchAlone is what the cache's own xFetch does where no other cache shares its list.
//
//go:linkname fetchAlone modernc.org/sqlite/lib._pcache1FetchNoMutex
func fetchAlone(tls *libc.TLS, cache uintptr, page uint32, create int32) uintptr

//go:linkname cacheDrop modernc.org/sqlite/lib._sqlite3PcacheDrop
func cacheDrop(tls *libc.TLS, page uintptr)

//go:linkname makeClean modernc.org/sqlite/lib._sqlite3PcacheMakeClean
func makeClean(tls *libc.TLS, page uintptr)

// The hash table of functions

// findElement returns the element with a key, or one without data. It stores the hash of the key at an address.
//
//go:linkname findElement modernc.org/sqlite/lib._findElementWithHash
func findElement(tls *libc.TLS, table, key, hash uintptr) uintptr

//go:linkname insertElement modernc.org/sqlite/lib._insertElement
func insertElement(tls *libc.TLS, table, bucket, element uintptr)

//go:linkname expireStatements modernc.org/sqlite/lib._sqlite3ExpirePreparedStatements
func expireStatements(tls *libc.TLS, db uintptr, mayFinish int32)

// Journals in memory

//go:linkname journalInMemory modernc.org/sqlite/lib._sqlite3JournalIsInMemory
func journalInMemory(tls *libc.TLS, journal uintptr) int32

//go:linkname writeJournal modernc.org/sqlite/lib._memjrnlWrite
func writeJournal(tls *libc.TLS, journal, data uintptr, n int32, offset int64) int32

//go:linkname freeChunks modernc.org/sqlite/lib._memjrnlFreeChunks
func freeChunks(tls *libc.TLS, first uintptr)
