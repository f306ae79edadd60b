package syscat

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"polyreme/internal/golden"
)

// TestData reads all rows: names that mean nothing are a panic. Objects of one catalog have OIDs
// of their own, and ours are from a range that PostgreSQL leaves free.
func TestData(t *testing.T) {
	for _, name := range append([]string{"views", "domain_checks"}, Names...) {
		table, seen := Open(name), map[string]bool{}
		rows := 0
		for row := range table.Rows {
			rows++
			if table.Columns[0] != "oid" {
				continue
			}
			if _, err := strconv.ParseUint(row[0], 10, 32); err != nil || seen[row[0]] && name != "views" { // a later query replaces an earlier one
				t.Errorf("%s: OID %q is no number, or another row has it", name, row[0])
			}
			seen[row[0]] = true
		}
		if rows == 0 {
			t.Errorf("%s has no rows", name)
		}
	}
	for name, rows := range own() {
		for row := range strings.Lines(rows) {
			oid, _, _ := strings.Cut(row, "\t")
			if n, err := strconv.Atoi(oid); err == nil && (n < 9000 || n > 9999) && (name != "pg_collation" || n/1000 != 14) {
				t.Errorf("%s: OID %d is not one of ours", name, n)
			}
		}
	}
}

// TestVersion: existing databases get rows that have changed by their version.
func TestVersion(t *testing.T) {
	hash := sha256.New()
	for _, name := range Names {
		for row := range Open(name).Rows {
			fmt.Fprintf(hash, "%s %q\n", name, row)
		}
	}
	golden.File(t, "testdata/version.txt", fmt.Sprintf(`The rows have changed? If a release has this version, existing clusters need the next one
(doc.go). Then write this file with -rewrite.
version %d: %x
`, Version, hash.Sum(nil)))
}

func BenchmarkRows(b *testing.B) {
	for b.Loop() {
		for range Open("pg_proc").Rows {
		}
	}
}
