package sqlite

import (
	"testing"

	"polyreme/pgwire/pgerr"
)

const referringSQL = `PRAGMA foreign_keys=ON;
CREATE TABLE k(id INTEGER PRIMARY KEY, n INTEGER, up INTEGER REFERENCES k ON DELETE SET NULL); CREATE INDEX k_n ON k(n); CREATE INDEX k_up ON k(up);
WITH RECURSIVE c(i) AS (SELECT -40000 UNION ALL SELECT i+1 FROM c WHERE i<40000) INSERT INTO k SELECT i, i * 7919 % 1000, iif(i % 1000 = 1, 0, NULL) FROM c;`

// A DELETE whose rowids go to a file does what it does without, in the same order.
func TestFoundRowsSpill(t *testing.T) {
	c, plain := openPostponing(t, referringSQL, -1), openTemp(t)
	mustExec(t, plain, referringSQL+"BEGIN")
	spilled := false
	c.SetChangeHook(func(*Change) {
		spilled = spilled || c.current.found != nil
		c.PostponeKeys()
	})
	for _, k := range []struct {
		sql    string
		spills bool
	}{
		{"DELETE FROM k INDEXED BY k_n WHERE n > -2000 AND id % 4 = 0 RETURNING id", true},
		{"DELETE FROM k WHERE id % 9999 = 1 RETURNING id", false},
		{"DELETE FROM k WHERE n > 0 OR id < 5 OR n < 0", true},
	} {
		spilled = false
		want, err := rows(plain, k.sql)
		must(t, err)
		if wantRows(t, c, want, k.sql); spilled != k.spills {
			t.Errorf("%s: it has spilled: %v", k.sql, spilled)
		}
		must(t, c.StoreKeys())
		want, err = rows(plain, "SELECT * FROM k")
		must(t, err)
		wantRows(t, c, want, "SELECT * FROM k")
	}
	wantRows(t, c, "ok", "PRAGMA integrity_check")
}

func TestFoundRowsFindNoRoom(t *testing.T) {
	for _, limit := range []int64{100 << 10, 900 << 10} { // while they are collected, and while they are sorted
		c := openPostponing(t, referringSQL, limit)
		if _, err := rows(c, "DELETE FROM k WHERE id + 0 > -50000"); pgerr.Code(err) != pgerr.ConfigurationLimitExceeded {
			t.Errorf("with %d bytes: %v", limit, err)
		}
	}
}
