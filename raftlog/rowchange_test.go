package raftlog

import (
	"encoding/hex"
	"errors"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"

	"polyreme/internal/golden"
	"polyreme/pgsql/rowedit"
	"polyreme/pgsql/types"
)

// sampleChanges has the statement of each kind of change. Format 6 has these very texts.
var sampleChanges = []struct {
	change RowChange
	sql    string
}{
	{
		RowChange{Relation: 16384, Action: Insert, New: []string{"rid", "c1", "c2", "c4", "xmin"}},
		"INSERT INTO t16384 AS changed(rid, c1, c2, c4, xmin) VALUES (?1, ?2, ?3, ?4, ?5)",
	},
	{
		RowChange{Relation: 16384, Action: Update, ForUpdate: true, Old: []string{"c1", "c2", "c3"}, New: []string{"c3"}},
		"UPDATE t16384 AS changed SET c3 = ?3 WHERE rowid = ?1 AND row_hash(c1, c2, c3) = ?2",
	},
	{
		RowChange{Relation: 7, Action: Delete, FromLast: true, Moves: true, Hash: RowSHA, Old: []string{"c0", "c01", "c2x", "c", "c99999"}},
		"DELETE FROM t7 AS changed WHERE rowid = (SELECT max(rowid) FROM t7) - ?1 AND row_digest(c0, c01, c2x, c, c99999) = ?2",
	},
}

func sampleChangesEntry() *Entry {
	var e Entry
	for _, k := range sampleChanges {
		op := new(RowChanges).Operation(k.change)
		op.Sets, op.Params = 1, []types.Value{types.IntValue(1)}
		e.Operations = append(e.Operations, op)
	}
	return &e
}

func TestRowChanges(t *testing.T) {
	e := sampleChangesEntry()
	encoded := EncodeEntryAs(Version7, e)
	golden.File(t, filepath.Join("testdata", "entry7-rows.hex"), hex.Dump(encoded))
	typed, err := DecodeEntry(encoded)
	if d := cmp.Diff(e, typed, equate); err != nil || d != "" {
		t.Errorf("the entry changes when decoded (%v):\n%s", err, d)
	}
	old, err := DecodeEntry(EncodeEntryAs(Version6, e))
	if err != nil {
		t.Fatal(err)
	}
	for i, k := range sampleChanges {
		got, want := old.Operations[i], e.Operations[i]
		if got.Change != nil || got.SQL != k.sql || got.Table != want.Table || got.Verb != want.Verb || got.Moves != k.change.Moves {
			t.Errorf("format 6 has %+v for %s", got, k.sql)
		}
	}
}

// The change of a wide row takes no more of an entry than that of a narrow one, and many different changes take bounded memory.
func TestWideRowChanges(t *testing.T) {
	c := RowChange{Action: Delete}
	for n := range 1600 {
		c.Old = append(c.Old, "c"+strconv.Itoa(n+1))
	}
	var changes RowChanges
	for c.Relation = range uint32(100) {
		op := changes.Operation(c)
		var got Operation
		encoded := AppendOperation(nil, &op)
		if err := new(Decoder).Operation(encoded, &got); err != nil || got.SQL != op.SQL || len(encoded) > 20 {
			t.Fatalf("%d bytes give %.80s: %v", len(encoded), got.SQL, err)
		}
	}
	if len(changes.known) > 30 {
		t.Errorf("%d statements are kept", len(changes.known))
	}
}

func TestDamagedRowChanges(t *testing.T) {
	for name, encoded := range map[string][]byte{
		"action": {1, 3, 0, 0, 0, 0}, "hash": {1, 0, 2, 0, 0, 0}, "flags": {1, 0, 0, 8, 0, 0}, "truncated": {1, 0, 0, 0, 0},
		"empty run": {1, 0, 0, 0, 1, 1, 0, 0}, "long run": {1, 0, 0, 0, 1, 1, 2, 0}, "more": {1, 0, 0, 0, 0, 0, 0},
		"too many columns": {1, 0, 0, 0, 0xff, 0xff, 0x7f, 1, 0xff, 0xff, 0x7f, 0},
	} {
		if _, err := new(RowChanges).decode(encoded); !errors.Is(err, ErrCorrupt) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestWritesAndConditions(t *testing.T) {
	one, two := []types.Value{types.IntValue(1)}, []types.Value{types.TextValue("a"), {}}
	search := Search{Table: "t7", Fields: []string{"c1", "xmin"}, Terms: []Comparison{{"c2", "<=", "numeric", two}}}
	ranges := Ranges{Tree: "t7", Fields: []string{"c1"}, List: []Range{{one, one}, {two, nil}, {nil, one}}}
	e := &Entry{Operations: []Operation{search.Operation(Version8), ranges.Operation()}}
	for _, c := range []RowChange{{Relation: 7, Numbered: true, New: []string{"rid"}}, {Relation: 7, Action: Delete, Tree: "i8", Keys: true, Drawn: 1}} {
		op := new(RowChanges).Write(c)
		op.Sets, op.Params = 1, one
		e.Operations = append(e.Operations, op)
	}
	edit := &rowedit.Edit{Table: "pg_class", Action: rowedit.Update, Set: []string{"relpages"}, Where: []string{"oid"}, Rule: rowedit.IndexPages}
	e.Operations = append(e.Operations, EditRows(edit, slices.Repeat(one, 4)...), Define("CREATE TABLE t9 (c1)"))
	encoded := EncodeEntryAs(Version8, e)
	golden.File(t, filepath.Join("testdata", "entry8-writes.hex"), hex.Dump(encoded))
	decoded, err := DecodeEntry(encoded)
	if err != nil {
		t.Fatal(err)
	}
	gotSearch, _ := ParseSearch(decoded.Operations[0].Params)
	gotRanges, _ := ParseRanges(decoded.Operations[1].Params)
	if d := cmp.Diff(e, decoded, equate) + cmp.Diff(search, gotSearch, equate) + cmp.Diff(ranges, gotRanges, equate); d != "" {
		t.Errorf("the entry changes when decoded:\n%s", d)
	}
}
