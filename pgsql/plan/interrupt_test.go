package plan

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"polyreme/pgsql/parse"
)

// many returns a list of 10,000 parts, whose numbers go where the format says.
func many(format, separator string) string {
	parts := make([]string, 10_000)
	for i := range parts {
		parts[i] = fmt.Sprintf(format, i)
	}
	return strings.Join(parts, separator)
}

// Whatever makes planning long, it looks whether somebody still waits for it.
func TestPlanningIsInterrupted(t *testing.T) {
	t.Parallel()
	s, gone := pgbench(t), errors.New("gone")
	for _, sql := range []string{
		"SELECT " + many("%d", ","),
		"SELECT CASE oid " + many("WHEN %[1]d THEN %[1]d", " ") + " END FROM pg_class",
		"SELECT 1 FROM pg_class WHERE " + many("oid <> %d", " AND "),
		"SELECT 1 FROM pg_class WHERE (oid, relnamespace) IN (" + many("(%[1]d, %[1]d)", ",") + ")",
		"CREATE TABLE t(" + many("c%d int", ",") + ")",
	} {
		raws, err := parse.Parse(sql)
		if err != nil {
			t.Fatal(err)
		}
		asked, opt := 0, s.options()
		opt.Interrupted = func() error {
			if asked++; asked > 3 {
				return gone
			}
			return nil
		}
		_, err = Plan(raws[0], sql, opt)
		if !errors.Is(err, gone) {
			t.Errorf("%s…: %v", sql[:40], err)
		}
	}
}

// A statement may have many constants.
func TestManyConstants(t *testing.T) {
	t.Parallel()
	s := pgbench(t)
	table := s.cat.Relation(s.cat.Schema("public").OID, "pgbench_accounts").Physical
	if err := s.conn.Exec("INSERT INTO " + table + " (c1, c2) VALUES (7, 3), (10000, 9999), (10001, 5)"); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ sql, want string }{
		{"select aid from pgbench_accounts where " + many("aid <> %[1]d and bid <> -%[1]d", " and "), "\n10000\n10001\nSELECT 2\n"},
		{"select aid from pgbench_accounts where " + many("aid = %[1]d + %[1]d - %[1]d", " or "), "\n7\nSELECT 1\n"},
		{"select case bid " + many("when %[1]d then '%[1]d.'", " ") + " end from pgbench_accounts order by aid", "\n3.\n9999.\n5.\nSELECT 3\n"},
	} {
		if got := s.exec(test.sql); !strings.HasSuffix(got, test.want) {
			t.Errorf("%s…: %.200q, want %q", test.sql[:60], got, test.want)
		}
	}
}
