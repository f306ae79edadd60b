//go:build postgres18

package syscat

import (
	"cmp"
	"os"
	"slices"
	"testing"

	"polyreme/internal/golden"
)

// laterFunctions are the functions of PostgreSQL 18 that statements can call.
const laterFunctions = `oid IN (3261, 3262, 3813, 4549, 6105, 6210, 6211, 6212, 6215, 6216, 6219, 6220, 6221, 6222, 6223, 6273, 6274, 6276,
	6280, 6281, 6282, 6284, 6288, 6289, 6290, 6291, 6315, 6317, 6330, 6331, 6332, 6333, 6334, 6335, 6336, 6338, 6339, 6340, 6341, 6342,
	6343, 6364, 6365, 6373, 6374, 6381, 6382, 6383, 6384, 6388, 6389, 6390, 6395, 6396, 6412, 6427, 6428, 6429, 6430, 6311, 6119,
	6213, 6347, 6348, 6349, 6350, 6385, 6386, 6387, 6397, 6398, 6214)`

// renumbered are the OIDs of functions that have got another argument since PostgreSQL 15, whose own rows keep theirs.
var renumbered = map[string]string{"3261": "9261", "3262": "9262", "6119": "9263"}

// TestLaterRows compares the rows of PostgreSQL 18 with later.txt and, with -rewrite, writes the file.
func TestLaterRows(t *testing.T) {
	conn := golden.Connect(t)
	columns, err := conn.Exec(t.Context(), columnsSQL+"pg_proc'::regclass").ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	table := Open("pg_proc")
	rows := copyOut(t, conn, "SELECT "+string(columns[0].Rows[0][0])+" FROM pg_proc WHERE "+laterFunctions+" ORDER BY oid")
	for _, row := range rows {
		row[0], row[slices.Index(table.Columns, "prosupport")] = cmp.Or(renumbered[row[0]], row[0]), "0"
		if row[0] == "9263" { // it has other columns than the function of version 15, and so another implementation
			row[slices.Index(table.Columns, "prosrc")] = "pg_get_tables_of_publications"
		}
	}
	text := format(table, rows, map[*names]map[string]string{references["type"]: objectNames(copyOut(t, conn, "SELECT oid, typname FROM pg_type"))})
	if text == file("later") {
		return
	}
	if !golden.Rewriting() {
		t.Error("later.txt differs from PostgreSQL's rows: see with -rewrite")
	} else if err := os.WriteFile("data/later.txt", []byte(text), 0o644); err != nil {
		t.Error(err)
	}
}
