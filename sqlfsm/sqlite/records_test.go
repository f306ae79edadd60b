package sqlite

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
	"strings"
	"testing"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/pgsql/types"
)

func TestTreesAreAdopted(t *testing.T) {
	from, to := openFile(t, tempPath(t)), openFile(t, tempPath(t))
	const more = "CREATE INDEX big_v ON big(v DESC, k) WHERE id % 10 = 0; CREATE INDEX big_none ON big(k) WHERE false;"
	mustExec(t, from, fillSQL+more+"BEGIN; SELECT count(*) FROM big")
	mustExec(t, to, fillSQL+more+"DELETE FROM big WHERE id > 500; BEGIN IMMEDIATE")
	trees, err := from.Trees([]string{"big"})
	must(t, err)
	var names []string
	var first []byte
	for _, tree := range trees {
		name, shape := "new_"+tree.Name, map[bool]string{false: "(r)", true: "(r PRIMARY KEY) WITHOUT ROWID"}[tree.Keyed]
		mustExec(t, to, "CREATE TABLE "+name+shape)
		names = append(names, name)
		must(t, from.ReadRecords(tree, func(bytes, _ int) bool { return bytes > 50_000 }, func(list []byte, _ int) error {
			if first == nil {
				first = slices.Clone(list)
			}
			return to.AppendRecords(name, list)
		}))
	}
	for _, list := range [][]byte{first, {200}, {5, 0xff, 0xff, 0x7f, 1}} {
		if err := to.AppendRecords("new_big", list); Classify(err) != Deterministic {
			t.Errorf("a list of %d bytes that does not fit: %v", len(list), err)
		}
	}
	if fits, err := to.AdoptTrees([]string{"big"}, trees[:3], names); fits || err != nil {
		t.Errorf("an index is missing: %v, %v", fits, err)
	}
	if fits, err := to.AdoptTrees([]string{"big"}, trees, names); !fits || err != nil {
		t.Fatalf("%v, %v", fits, err)
	}
	must(t, to.FreeUnlinked(1<<20))
	mustExec(t, to, "COMMIT")
	wantRows(t, to, "ok", "PRAGMA integrity_check")
	wantSums(t, to, from)
}

// The records of some values are those that SQLite makes itself.
func TestRecordsOfValues(t *testing.T) {
	values := []types.Value{{}, types.FloatValue(1.5), types.TextValue(""), types.TextValue(strings.Repeat("long", 5000)), types.BlobValue([]byte{0, 1})}
	for _, n := range []int64{0, 1, 127, 32767, 1<<23 - 1, math.MaxInt32, 1<<47 - 1, math.MaxInt64 - 1} {
		values = append(values, types.IntValue(n), types.IntValue(n+1), types.IntValue(^n), types.IntValue(^n-1))
	}
	conn := openFile(t, tempPath(t))
	mustExec(t, conn, "BEGIN")
	for _, width := range []int{1, len(values), 123, 124, 125, 126, 127} { // From about 127 on, the size of the header takes two bytes.
		row, columns := append(slices.Clone(values), make([]types.Value, 100)...)[:width], make([]string, width)
		for i := range columns {
			columns[i] = "c" + strings.Repeat("x", i)
		}
		mustExec(t, conn, "DROP TABLE IF EXISTS t; CREATE TABLE t ("+strings.Join(columns, ", ")+")")
		insert, err := conn.Prepare("INSERT INTO t VALUES (?" + strings.Repeat(", ?", width-1) + ")")
		must(t, err)
		must(t, insert.BindAll(row))
		_, err = insert.Step()
		insert.Close()
		must(t, err)
		trees, err := conn.Trees([]string{"t"})
		must(t, err)
		var want []byte
		must(t, conn.ReadRecords(trees[0], func(int, int) bool { return false }, func(list []byte, _ int) error {
			want = slices.Clone(list)
			return nil
		}))
		got := AppendRecord(nil, 1, row)
		if !bytes.Equal(got, want) {
			t.Errorf("%d values: a record of %d bytes, want %d", width, len(got), len(want))
		}
	}
}

// ReadRecords gives take those of a tree in order, as lists that end when they are full. Each is valid for the call.
func (c *Conn) ReadRecords(t Tree, full func(bytes, records int) bool, take func(list []byte, records int) error) error {
	f := &pages{Conn: c}
	var list []byte
	f.withCursor(t.root, 0, func(cursor uintptr) {
		if !f.check(cursorFirst(f.tls, cursor, f.scratch)) || *at[int32](f.scratch) != 0 {
			return
		}
		for records, last := 1, false; !last && f.err == nil; records++ {
			var rowid int64
			if !t.Keyed {
				rowid = cursorRowID(f.tls, cursor)
			}
			size := payloadSize(f.tls, cursor)
			list = f.appendPayload(binary.AppendVarint(binary.AppendUvarint(list, uint64(size)), rowid), cursor, size)
			rc := cursorNext(f.tls, cursor, 0)
			if last = rc == lib.SQLITE_DONE; f.err == nil && (last || f.check(rc) && full(len(list), records)) {
				f.err, list, records = take(list, records), list[:0], 0
			}
		}
	})
	return f.err
}

// appendPayload appends the record at a cursor, which has so many bytes.
func (f *pages) appendPayload(dst []byte, cursor uintptr, size uint32) []byte {
	if local := payloadFetch(f.tls, cursor, f.scratch); *at[uint32](f.scratch) >= size {
		return append(dst, view(local, int(size))...)
	}
	whole := libc.Xmalloc(f.tls, libc.Tsize_t(size))
	defer libc.Xfree(f.tls, whole)
	if whole == 0 && !f.check(lib.SQLITE_NOMEM) || !f.check(readPayload(f.tls, cursor, 0, size, whole)) {
		return dst
	}
	return append(dst, view(whole, int(size))...)
}
