// Package raftlog is the log: what is ordered (entries, batches, results and
// their encodings) and where it is kept (Store, over raft-wal).
//
// An Entry is one client transaction, or one control command. Entries that wait
// at the same time are packed into one Batch, which is the data of one raft log
// entry. The state machine answers each Entry with a Result.
//
// # Encodings
//
// Every encoding begins with a version byte and uses these primitives:
//
//	uvarint   unsigned LEB128 (encoding/binary)
//	varint    zigzag LEB128
//	string    uvarint length, bytes
//	value     one tag byte, then
//	            0 NULL     nothing
//	            1 INTEGER  varint
//	            2 REAL     8 bytes, IEEE 754 bits, little endian
//	            3 TEXT     string
//	            4 BLOB     string
//
// Batch:
//
//	version   byte      1
//	clock     varint    the leader's clock, µs since 2000-01-01 UTC
//	count     uvarint
//	entries   count ×   uvarint length, Entry
//
// Entry:
//
//	version       byte     2; from 3 on operations may change rows as found
//	flags         uvarint  1 changes the schema, 2 has a request id, 4 rehearsed,
//	                       1024 shares, 8192 vouched for; the others as below. Those from 32768 on are for
//	                       later versions
//	request       3 × uvarint session, lane, sequence (flag 2)
//	database      string (flag 8)
//	snapshot      uvarint (flag 16)
//	owner         string (flag 32)
//	drawn         uvarint count, then uvarint sequence, varint value; uvarint the last
//	              sequence (flag 64)
//	values        uvarint count, then uvarint sequence, uvarint runs, and for each run
//	              varint first, varint step, uvarint count (flag 128)
//	sender        uvarint (flag 256)
//	xact          uvarint (flag 512)
//	writes        uvarint count, then uvarint relation (flag 2048, from version 6 on)
//	unchanged     uvarint count, then uvarint relation, uvarint index (flag 4096, from
//	              version 6 on)
//	note          string: see Note (flag 16384, from version 6 on)
//	time          varint
//	seed          16 bytes
//	settings      uvarint count, then name and value strings
//	dependencies  uvarint count, then uvarint relation, uvarint version
//	operations    uvarint count, then Operation
//
// Operation:
//
//	kind       byte
//	flags      uvarint  1 counts, 2 returns, 4 read, 8 expect, 16 stage, 32 sets,
//	                    64 begins with INSERT or UPDATE, 128 verb, 256 sequences,
//	                    512 defers, 1024 table, 2048 steps, 4096 moves (from version 6 on),
//	                    8192 upserts, 16384 change (from version 7 on); others are for later versions
//	statement  uvarint
//	steps      uvarint (flag 2048, from version 4 on)
//	stage      uvarint (flag 16)
//	expect     string (flag 8)
//	sets       uvarint (flag 32)
//	verb       uvarint (flag 128)
//	table      string (flag 1024)
//	sql        string; with flag 16384 it has a RowChange
//	params     uvarint count, then values
//
// RowChange:
//
//	relation  uvarint
//	action    byte     0 insert, 1 update, 2 delete
//	hash      byte     0 row_hash, 1 row_digest
//	flags     byte     1 from last, 2 moves, 4 for update; from version 8 on 8 of an OpWrite, 16 numbered, 32 keys
//	old, new  uvarint count, then for columns with consecutive numbers uvarint first, uvarint count,
//	          and for a hidden column 0 and its name as a string
//	drawn     uvarint (flag 8)
//	tree      string (flag 8)
//
// The log has not the statement of a client, but the rows that it changed where it ran. A RowChange says what the parameters of each
// row are. From version 8 on the operation is an OpWrite. Before that it is an OpChangeRow, of which each node makes an
// INSERT, UPDATE or DELETE; before version 7 the log has that text. Each
// set of parameters has to change one row; anything else is a conflict. Foreign keys do not act,
// for what they did is among the changes, and are satisfied at the end of the entry. Where the rows
// are too many for the entry they go ahead of it, and an OpApplyPatch takes their place.
//
// Entries of version 1 have settings and texts in the place of some fields and kinds
// (version1.go). They are written until all nodes of a cluster know version 2.
//
// The parameters of an operation on advisory locks (Advisory) are INTEGER action,
// TEXT node, INTEGER run, session, PID, holds, and for each lock INTEGER key and
// flags: 1 the key is two integers, 2 shared, or 4 alone for the lock of a schema of
// temporary relations. Its result has one statement, whose changed is 0 refused,
// 1 granted, 2 queued, or how many locks were released.
//
// Result:
//
//	version     byte     1
//	status      byte
//	statement   uvarint
//	session     uvarint
//	error       uvarint mask of the fields present, position first as uvarint,
//	            then the strings in the order of pgerr.Error; mask 0: no error
//	statements  uvarint count, then varint changed, string digest, Rows
//	draws       as drawn of an entry; nothing where no sequence moved
//
// Rows:
//
//	columns  uvarint
//	count    uvarint
//	data     string: the values of all rows, row by row
//
// The state machine is a function of these bytes alone, so a field that the
// state machine reads never depends on the node that encodes it.
package raftlog
