package treewriter

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"polyreme/pgsql/rowedit"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

const editedTable = `CREATE TABLE s (id INTEGER PRIMARY KEY, a INTEGER NOT NULL DEFAULT 0, b INTEGER DEFAULT 0, n INTEGER DEFAULT 0) STRICT;
	CREATE INDEX by_a ON s (a); INSERT INTO s VALUES (0, -1, -1, 77)`

// Random edits leave the same rows as the statements that format 7 has for them.
func TestEditsDoWhatTheirStatementsDo(t *testing.T) {
	typed, bySQL := newFile(t, editedTable), newFile(t, editedTable)
	random := rand.New(rand.NewPCG(1, 2))
	keys := [][]string{{"id"}, {"a"}, {"b"}, {"b", "a"}}
	amounts := []int64{1, 3, 16, int64(types.DeclaredFrom) - 2, math.MaxUint32 - 2}
	for range 3000 {
		e := &rowedit.Edit{Table: "s", Action: rowedit.Action(random.IntN(4)), Set: []string{"n"}, Where: keys[random.IntN(len(keys))]}
		switch e.Action {
		case rowedit.Delete:
			e.Set = nil
		case rowedit.Put:
			e.Where, e.Rule = keys[0], rowedit.Rule(random.IntN(int(rowedit.Copy)+1))
		case rowedit.Update:
			if e.Rule = rowedit.Rule(random.IntN(int(rowedit.OIDs) + 1)); !slices.Contains(e.Where, "a") {
				e.Set = []string{"n", "a"}
			}
		}
		var params []types.Value
		before := bySQL.conn.TotalChanges()
		for range 1 + random.IntN(3) {
			set := integers(1+random.Int64N(6), 1+random.Int64N(6), 1+random.Int64N(6))[:e.Width()]
			if e.Rule == rowedit.Copy {
				set[0] = types.IntValue(0)
			} else if e.Set != nil {
				set[0] = types.IntValue(amounts[random.IntN(len(amounts))])
			}
			bySQL.must(bySQL.conn.Run(e.SQL(), set...))
			params = append(params, set...)
		}
		typed.Begin()
		results, err := typed.Edit(new(raftlog.EditRows(e, params...)))
		typed.must(err)
		const rows = "SELECT group_concat(concat_ws(' ', id, a, b, n)) FROM s INDEXED BY by_a WHERE a > -2"
		if got, want := typed.text(rows), bySQL.text(rows); got != want || int64(len(results)) != bySQL.conn.TotalChanges()-before {
			t.Fatalf("%s with %v has changed %d rows:\n got %s\nwant %s", e.SQL(), params, len(results), got, want)
		}
	}
}

func TestEditRefusesValuesThatDoNotFit(t *testing.T) {
	f := newFile(t, editedTable)
	for _, v := range []types.Value{{}, types.TextValue("1")} {
		f.Begin()
		if _, err := f.Edit(new(raftlog.EditRows(&rowedit.Edit{Table: "s", Set: []string{"a"}}, v))); err == nil || pgerr.Code(err) != pgerr.InternalError {
			t.Errorf("%v gives %v", v, err)
		}
	}
}
