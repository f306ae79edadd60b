package tablewriter_test

import (
	"errors"
	"math"
	"strconv"
	"strings"
	"testing"

	"polyreme/locks"
	"polyreme/pgsql/types"
	"polyreme/txn/tablewriter"
)

const family = `CREATE TABLE parent (id int PRIMARY KEY, code text UNIQUE, n int);
	CREATE TABLE child (id int REFERENCES parent);
	INSERT INTO parent VALUES (1, 'a', 0), (2, 'b', 0), (3, 'c', 0); INSERT INTO child VALUES (3)`

// values reads integers and texts, and "-" as NULL.
func values(text string) (row []types.Value) {
	for word := range strings.FieldsSeq(text) {
		v := types.TextValue(word)
		if n, err := strconv.ParseInt(word, 10, 64); err == nil {
			v = types.IntValue(n)
		} else if word == "-" {
			v = types.Value{}
		}
		row = append(row, v)
	}
	return row
}

// rows reads changes that are written as "old > new", with commas between them. The first value of an old row is its rowid.
func rows(text string) (all []tablewriter.Row) {
	for change := range strings.SplitSeq(text, ",") {
		before, after, _ := strings.Cut(change, ">")
		row := tablewriter.Row{Old: values(before), New: values(after)}
		if row.Old != nil {
			row.Place = row.Old[0].Int64()
		}
		all = append(all, row)
	}
	return all
}

// violated names the index of a Duplicate.
func (h *host) violated(err error) string {
	if d, is := errors.AsType[*tablewriter.Duplicate](err); is {
		return d.Index.Name
	}
	h.must(err)
	return ""
}

// The modes and the order are PostgreSQL's: the table, each row before its new keys, and last the parents. All go in one request.
func TestLocksOfChanges(t *testing.T) {
	h := newHost(t, family)
	for _, k := range []struct{ table, rows, want string }{
		{"parent", "1 a 0 > 1 a 1", "parent row exclusive; parent 1 no key update; parent 1 changed"},
		{"parent", "1 a 0 > 7 a 0", "parent row exclusive; parent 1 update; parent 1 changed; parent_pkey 7 update; child row share"},
		{"parent", "2 b 0 >", "parent row exclusive; parent 2 update; parent 2 changed; child row share"},
		{"parent", "> 4 d 0, > 5 - 0", "parent row exclusive; parent_pkey 4 update; parent_code_key update; parent_pkey 5 update"},
		{"child", "> 2, > 1, > 2, > -", "child row exclusive; parent row share; parent 2 key share; parent 1 key share"},
	} {
		if _, err := h.write(k.table, rows(k.rows)...); err != nil || h.asked() != k.want {
			t.Errorf("%s gives %v, and locks\n%s; want\n%s", k.rows, err, h.asked(), k.want)
		}
	}
}

func TestRowsAreValidInTheirOrder(t *testing.T) {
	h := newHost(t, family)
	for changes, want := range map[string]string{
		"> 9 b 0":                      "parent_code_key",
		"> 1 b 0":                      "parent_pkey",
		"> 9 z 0, > 8 y 0, > 7 z 0":    "parent_code_key",
		"> 9 - 0, > 8 - 0":             "",
		"3 c 0 > 4 c 0, 2 b 0 > 3 b 0": "",
		"2 b 0 > 3 b 0, 3 c 0 > 4 c 0": "parent_pkey",
		"1 a 0 > 1 - 0, 2 b 0 > 2 a 0": "",
		"1 a 0 > 1 a 1, 2 b 0 > 2 a 0": "parent_code_key",
	} {
		_, err := h.write("parent", rows(changes)...)
		if got := h.violated(err); got != want || (h.appended == 0) != (want != "") {
			t.Errorf("%s violates %q and stores %d rows, want %q", changes, got, h.appended, want)
		}
	}
}

// The state after the grant decides, and a row is stored once however many rounds that takes.
func TestCommitsDuringAWait(t *testing.T) {
	h := newHost(t, family)
	for _, k := range []struct{ row, meanwhile, violates, asked string }{
		{"> 2 - 0", "DELETE FROM parent WHERE id = 2", "", "parent row exclusive; parent 2 await | parent row exclusive; parent_pkey 2 update"},
		{"> 5 - 0", "INSERT INTO parent VALUES (5)", "parent_pkey", "parent row exclusive; parent_pkey 5 update | parent row exclusive; parent 5 await"},
		{"> 1 - 0", "UPDATE parent SET n = 1", "parent_pkey", "parent row exclusive; parent 1 await | parent row exclusive"},
	} {
		h.meanwhile = k.meanwhile
		changes, err := h.write("parent", rows(k.row)...)
		if got := h.violated(err); got != k.violates || h.asked() != k.asked || h.appended != len(changes) {
			t.Errorf("%s beside %s violates %q, stores %d rows, and locks %s", k.row, k.meanwhile, got, h.appended, h.asked())
		}
	}
}

func TestOldRowMustBeAsFound(t *testing.T) {
	h := newHost(t, family)
	for _, change := range []string{"1 a 5 > 1 a 6", "9 z 0 >"} {
		if _, err := h.write("parent", rows(change)...); !errors.Is(err, tablewriter.ErrModified) {
			t.Errorf("%s gives %v", change, err)
		}
	}
}

func TestUpsertMeetsTheRowThatOthersHaveInserted(t *testing.T) {
	h := newHost(t, family)
	s := h.statement("parent")
	s.Arbiters, s.RivalMode = []uint32{h.relation("parent_code_key").OID}, locks.ForNoKeyUpdate
	h.meanwhile = "INSERT INTO parent VALUES (8, 'z', 42)"
	var rival *tablewriter.Rival
	_, err := h.writer().Write(t.Context(), s, func(b *tablewriter.Batch) (err error) {
		rival, err = b.Upsert(rows("> 1 z 0")[0]) // The primary key is taken, which counts only if the row is inserted.
		return err
	})
	if h.must(err); rival == nil || rival.Columns[2].Int64() != 42 || !strings.HasSuffix(h.asked(), "parent 8 no key update") {
		t.Errorf("the rival is %v, after the locks %s", rival, h.asked())
	}
}

func TestMissingParentIsLeftToACheck(t *testing.T) {
	h := newHost(t, family)
	h.meanwhile = "DELETE FROM parent WHERE id = 2"
	changes, err := h.write("child", rows("> 1, > 2, > 9")...)
	if h.must(err); changes[0].Unchecked || !changes[1].Unchecked || !changes[2].Unchecked {
		t.Errorf("the changes are %+v", changes)
	}
}

func TestChecks(t *testing.T) {
	h := newHost(t, family+"; SET session_replication_role = replica; INSERT INTO child VALUES (7); RESET session_replication_role")
	for _, k := range []struct {
		check tablewriter.Check
		keys  string
		sound int
		asked string
	}{
		{tablewriter.Check{}, "3 9", 2, "parent row share; parent 3 key share"}, // No child has 9 any more.
		{tablewriter.Check{}, "3 7 1", 1, "parent row share; parent 3 key share"},
		{tablewriter.Check{Referenced: true}, "9 3", 2, "child row share"}, // Another parent has 3 by now.
		{tablewriter.Check{Referenced: true}, "9 7", 1, "child row share; child 2 key share"},
		{tablewriter.Check{Referenced: true, Restricts: true}, "3", 0, "child row share; child 1 key share"},
	} {
		k.check.Constraint = h.relation("child").Constraint("child_id_fkey").OID
		var keys [][]types.Value
		for _, v := range values(k.keys) {
			keys = append(keys, []types.Value{v})
		}
		if sound, err := h.writer().Check(t.Context(), k.check, keys); err != nil || sound != k.sound || h.asked() != k.asked {
			t.Errorf("%+v finds %d of %s sound, and locks %s: %v", k.check, sound, k.keys, h.asked(), err)
		}
	}
}

func TestEqualKeysHaveOneLock(t *testing.T) {
	h := newHost(t, "CREATE TABLE amount (n numeric UNIQUE, x float8 UNIQUE)")
	numeric, float := types.TextValue, types.FloatValue
	for _, k := range []struct {
		index string
		a, b  types.Value
		same  bool
	}{
		{"amount_n_key", numeric("1.50"), numeric("1.5"), true},
		{"amount_n_key", numeric("10.0"), numeric("10"), true},
		{"amount_n_key", numeric("10"), numeric("1"), false},
		{"amount_x_key", float(0), float(math.Copysign(0, -1)), true},
		{"amount_x_key", float(1), float(-1), false},
	} {
		hash := func(v types.Value) int64 {
			return tablewriter.KeyHash(h.cat, h.relation(k.index).Index, []types.Value{v})
		}
		if same := hash(k.a) == hash(k.b); same != k.same {
			t.Errorf("%v and %v have the same lock: %v", k.a, k.b, same)
		}
	}
}
