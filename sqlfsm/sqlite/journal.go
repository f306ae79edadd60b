package sqlite

import (
	lib "modernc.org/sqlite/lib"
)

// In memory the journal of savepoints is a list of chunks of 1 kB, and each statement that has used it walks that to cut off its own part.
// So many statements under one savepoint would take quadratic time.

// journalGrowth is by how much the chunks grow when there are more than journalChunksMax.
const (
	journalChunksMax = 256
	journalGrowth    = 16
)

// rechunkJournal keeps the list short. It comes between statements.
func (c *Conn) rechunkJournal() {
	file := mainPager(c).Fsjfd
	if journalInMemory(c.tls, file) == 0 {
		return
	}
	const chunkBytesMax = 1 << 20
	journal := at[lib.TMemJournal](file)
	size := journal.Fendpoint.FiOffset
	if size <= journalChunksMax*int64(journal.FnChunkSize) || journal.FnChunkSize*journalGrowth > chunkBytesMax || journal.FnSpill > 0 {
		return
	}
	was := *journal
	journal.FpFirst, journal.Fendpoint, journal.Freadpoint, journal.FnChunkSize = 0, lib.TFilePoint{}, lib.TFilePoint{}, was.FnChunkSize*journalGrowth
	const chunkHeader = 8 // the address of the next
	for chunk, done := was.FpFirst, int64(0); done < size; chunk = at[lib.TFileChunk](chunk).FpNext {
		n := min(size-done, int64(was.FnChunkSize))
		if writeJournal(c.tls, file, chunk+chunkHeader, int32(n), done) != lib.SQLITE_OK { // without memory it stays as it was
			was, *journal = *journal, was
			break
		}
		done += n
	}
	freeChunks(c.tls, was.FpFirst)
}
