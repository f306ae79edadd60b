//go:build postgres18

package syscat

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"polyreme/internal/golden"
)

const level18Heading = `# What a database gets at level 18, after a line "@NAME" for each catalog. PostgreSQL 18 writes this file (TestLevel18Rows -rewrite).
# The new views and their types have OIDs from 9400 on, because PostgreSQL's own would collide with those of version 15.
`

// firstViewOID18 is that of the first new view. Its row type and the array over that have the next two.
const firstViewOID18 = 9400

// attributesSQL gives the name of each table and view of the system, and a line of pg_attribute.txt for each of its columns.
const attributesSQL = `SELECT relname, concat_ws(E'\t', relname, attname, typname, CASE WHEN attndims > 0 THEN 'attndims=' || attndims END,
		CASE WHEN attnotnull THEN 'attnotnull=t' END, CASE WHEN attcollation <> typcollation THEN 'attcollation=' || attcollation END)
	FROM pg_class c JOIN pg_attribute ON attrelid = c.oid JOIN pg_type t ON t.oid = atttypid
	WHERE c.oid < 16384 AND relkind IN ('r', 'v') AND attnum > 0 ORDER BY relname, attnum`

// rewrittenViews are those whose queries have changed in more than their select lists.
const rewrittenViews = `('check_constraints', 'constraint_column_usage', 'pg_stats', 'table_constraints')`

// TestLevel18Rows compares the catalogs of PostgreSQL 18 with level18.txt and, with -rewrite, writes the file.
func TestLevel18Rows(t *testing.T) {
	conn := golden.Connect(t)
	if err := conn.Exec(t.Context(), flatSQL).Close(); err != nil {
		t.Fatal(err)
	}
	had := map[string][]string{} // the names and types of the columns in version 15
	for f := range Select("pg_attribute", "attrelid:name attname atttypid:name") {
		had[f[0]] = append(had[f[0]], f[1]+" "+f[2])
	}
	var relations []string
	has, lines := map[string][]string{}, map[string]string{}
	for _, row := range copyOut(t, conn, attributesSQL) {
		f := strings.Split(row[1], "\t")
		relations, has[f[0]], lines[f[0]] = append(relations, f[0]), append(has[f[0]], f[1]+" "+f[2]), lines[f[0]]+row[1]+"\n"
	}
	rows, oid := map[string]string{}, firstViewOID18
	for _, name := range slices.Compact(relations) {
		if !slices.Equal(had[name], has[name]) {
			rows["pg_attribute"] += lines[name]
		}
		if had[name] == nil {
			rows["pg_class"] += fmt.Sprintf("%d\t%s\tv\t%d\treltype=%[2]s\trelhasrules=t\n", oid, name, len(has[name]))
			rows["pg_type"] += fmt.Sprintf("%d\t%s\ttyprelid=%[2]s\ttyparray=_%[2]s\n%d\t_%[2]s\ttyptype=b\ttypcategory=A\ttypsubscript=array_subscript_handler"+
				"\ttypelem=%[2]s\ttypinput=array_in\ttypoutput=array_out\ttypreceive=array_recv\ttypsend=array_send\ttypanalyze=array_typanalyze\n", oid+1, name, oid+2)
			oid += 3
		}
	}
	for catalog, sql := range map[string]string{ // in any order: each has its section
		"views":     "SELECT relname, pg_temp.flat(pg_get_viewdef(oid)) FROM pg_class WHERE relname IN " + rewrittenViews + " ORDER BY 1",
		"pg_authid": "SELECT oid, rolname FROM pg_authid WHERE oid IN (4550, 6304, 6337, 6392) ORDER BY 1",
		"pg_description": "SELECT oid, obj_description(oid, 'pg_proc') FROM pg_proc WHERE " + laterFunctions +
			" AND oid NOT IN (3261, 3262, 6119) ORDER BY 1",
	} {
		for _, row := range copyOut(t, conn, sql) {
			rows[catalog] += row[0] + "\t" + escaper.Replace(row[1]) + "\n"
		}
	}
	for _, row := range copyOut(t, conn, "SELECT oid, collname, collprovider, collencoding, colllocale FROM pg_collation WHERE oid IN (811, 963, 6411) ORDER BY 1") {
		rows["pg_collation"] += fmt.Sprintf("%s\t%s\t\\N\t\\N\tcollprovider=%s\tcollencoding=%s\tcolliculocale=%s\n", row[0], row[1], row[2], row[3], row[4])
	}
	text := level18Heading
	for _, catalog := range []string{"pg_class", "pg_type", "pg_attribute", "views", "pg_collation", "pg_authid", "pg_description"} {
		text += "\n@" + catalog + "\n" + rows[catalog]
	}
	if text == file("level18") {
		return
	}
	if !golden.Rewriting() {
		t.Error("level18.txt differs from PostgreSQL's rows: see with -rewrite")
	} else if err := os.WriteFile("data/level18.txt", []byte(text), 0o644); err != nil {
		t.Error(err)
	}
}
