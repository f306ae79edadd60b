package sqlite

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// sampledSQL has rowids of all lengths. Values of run are next to each other in the table, those of few and spread are not.
const sampledSQL = `CREATE TABLE t (id INTEGER PRIMARY KEY, run, few, spread, long);
	WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 59999)
	INSERT INTO t SELECT (i - 30000) * 100000000000000, i / 5, iif(i % 2, NULL, 'v' || (i % 20)), i % 300 + 0.5, iif(i < 600, (i / 3) || hex(zeroblob(750)), NULL) FROM n;
	CREATE INDEX by_run ON t (run, spread); CREATE INDEX by_few ON t (few, spread); CREATE INDEX by_long ON t (long) WHERE long NOTNULL;
	CREATE TABLE empty (n); CREATE INDEX by_n ON empty (n);
	BEGIN; SELECT count(*) FROM t`

func TestSamples(t *testing.T) {
	c, random := openTemp(t), rand.New(rand.NewPCG(1, 2))
	mustExec(t, c, sampledSQL)
	near := func(got, want, share float64) bool { return math.Abs(got-want) <= share*want }

	rowids, rows, err := c.SampleRows("t", 1e6, random.Int64N)
	if err != nil || rows != 60000 || len(rowids) != 60000 || rowids[0] != -30000e14 || rowids[59999] != 29999e14 {
		t.Errorf("all rows: %d of %d, %v", len(rowids), rows, err)
	}
	rowids, rows, err = c.SampleRows("t", 200, random.Int64N)
	negative, _ := slices.BinarySearch(rowids, 0)
	if err != nil || !near(float64(rows), 60000, 0.05) || len(slices.Compact(rowids)) != 200 || !near(float64(negative), 100, 0.2) {
		t.Errorf("a sample: %d of %d, %d of them negative, %v", len(rowids), rows, negative, err)
	}
	for wanted := 200; wanted < 300; wanted++ { // whichever distance the leaves have
		rowids, _, err := c.SampleRows("t", wanted, random.Int64N)
		values := map[int64]bool{}
		for _, rowid := range rowids {
			values[(rowid/1e14+30000)%300] = true
		}
		if err != nil || len(values) < 120 {
			t.Errorf("%d rows have %d of 300 values, %v", wanted, len(values), err)
		}
	}
	if rowids, rows, err := c.SampleRows("empty", 200, random.Int64N); rowids != nil || rows != 0 || err != nil {
		t.Errorf("an empty table: %v of %d, %v", rowids, rows, err)
	}
	if _, _, err := c.SampleRows("none", 200, random.Int64N); Classify(err) != Deterministic {
		t.Errorf("no table: %v", err)
	}

	for _, want := range []struct {
		table, index string
		leaves       int
		each         []float64
		share        float64
	}{
		{"t", "by_run", 1e6, []float64{5, 1}, 0.01},
		{"t", "by_run", 20, []float64{5, 1}, 0.05},
		{"t", "by_few", 1e6, []float64{3000, 200}, 0.01},
		{"t", "by_few", 80, []float64{3000, 200}, 0.25},
		{"t", "by_long", 1e6, []float64{3}, 0.2},
		{"empty", "by_n", 20, []float64{1}, 0},
	} {
		got, err := c.KeysPerValue(want.table, want.index, len(want.each), want.leaves, random.Int64N)
		if err != nil || !slices.EqualFunc(got, want.each, func(a, b float64) bool { return near(a, b, want.share) }) {
			t.Errorf("%s by %d leaves: got %v, %v; want %v", want.index, want.leaves, got, err, want.each)
		}
	}
}
