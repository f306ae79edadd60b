package syscat

import (
	"context"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/golden"
)

// kept are the relations that exist here.
const kept = `SELECT c.oid FROM pg_class c LEFT JOIN pg_index i ON i.indexrelid = c.oid
	WHERE c.oid < 16384 AND c.relnamespace <> 99 AND c.relkind IN ('r','v','i')`

// conditions say which rows of a catalog are taken, and their order. Of others it is all
// objects that a database is born with.
var conditions = map[string]string{
	"pg_class":         "oid IN (" + kept + ") ORDER BY oid",
	"pg_attribute":     "attrelid IN (" + kept + ") AND attnum > 0 ORDER BY attrelid, attnum",
	"pg_index":         "indexrelid IN (" + kept + ") ORDER BY indexrelid",
	"pg_constraint":    "conrelid = 0 OR conrelid IN (" + kept + ") ORDER BY oid",
	"pg_collation":     "collname IN ('default', 'C', 'POSIX', 'ucs_basic') AND collnamespace = 11 ORDER BY oid",
	"pg_aggregate":     "true ORDER BY aggfnoid::oid",
	"pg_range":         "true ORDER BY rngtypid",
	"pg_auth_members":  "true ORDER BY roleid, member",
	"pg_ts_config_map": "true ORDER BY mapcfg, maptokentype, mapseqno",
	"pg_description":   "classoid <> 'pg_collation'::regclass OR objoid < 1000 ORDER BY classoid, objoid, objsubid",
	"pg_shdescription": "true ORDER BY classoid, objoid",
}

// columnsSQL makes the select list of a catalog's rows. The files name the roles of an ACL by their OIDs.
const columnsSQL = `SELECT string_agg(CASE
	WHEN attname = 'nspacl' THEN 'CASE oid WHEN 2200 THEN replace(nspacl::text, ''pg_database_owner'', ''6171'') END'
	WHEN attname = 'datacl' THEN 'replace(datacl::text, ''postgres'', ''10'')'
	WHEN format_type(atttypid, NULL) IN ('aclitem[]', 'anyarray') THEN 'NULL'
	WHEN attname = 'attoptions' THEN 'NULL'
	WHEN attname = 'conbin' THEN 'pg_get_expr(conbin, conrelid)'
	WHEN attname = 'proargdefaults' THEN 'pg_get_expr(proargdefaults, 0)'
	WHEN attname = 'reltoastrelid' THEN '0'
	WHEN attname IN ('relpages', 'relallvisible') THEN '0'
	WHEN attname IN ('relfrozenxid', 'relminmxid', 'datfrozenxid', 'datminmxid', 'relfilenode') THEN '0'
	WHEN attname = 'reltuples' THEN '-1'
	WHEN attname IN ('rolpassword', 'prosqlbody', 'datcollversion', 'collversion') THEN 'NULL'
	WHEN atttypid = 'regproc'::regtype THEN attname || '::oid'
	ELSE quote_ident(attname) END, ', ' ORDER BY attnum)
	FROM pg_attribute WHERE attnum > 0 AND attrelid = 'pg_catalog.`

// flatSQL makes a function that writes a view's query in one line, as doc.go says.
const flatSQL = `CREATE FUNCTION pg_temp.flat(sql text) RETURNS text LANGUAGE sql AS $$
	SELECT replace(replace(replace(replace(replace(
		regexp_replace(regexp_replace(
		regexp_replace(regexp_replace(regexp_replace(regexp_replace(rtrim(btrim(sql), ';'),
		'information_schema\._pg_truetypid\((\w+)\.\*, (\w+)\.\*\)',
		'CASE WHEN (\2.typtype = ''d''::"char") THEN \2.typbasetype ELSE \1.atttypid END', 'g'),
		'information_schema\._pg_truetypmod\((\w+)\.\*, (\w+)\.\*\)',
		'CASE WHEN (\2.typtype = ''d''::"char") THEN \2.typtypmod ELSE \1.atttypmod END', 'g'),
		'\n\s+', ' ', 'g'), '\n', ' ', 'g'),
		'information_schema\._pg_expandarray\((.*?)\) AS (x|tgat) FROM ([a-z_, ]+?)( WHERE|\) \w+)',
		'xa.x AS \2_x, xa.n AS \2_n FROM \3, LATERAL information_schema._pg_expandarray(\1) xa(x, n)\4', 'g'),
		'\((\w+)\.(x|tgat)\)\.(x|n)\M', '\1.\2_\3', 'g'),
		'::information_schema.sql_identifier', '::name'),
		'::information_schema.character_data', '::character varying'),
		'::information_schema.cardinal_number', '::integer'),
		'::information_schema.yes_or_no', '::character varying(3)'),
		'::information_schema.time_stamp', '::timestamp(2) with time zone')
	$$`

const (
	viewsSQL  = "SELECT oid, pg_temp.flat(pg_get_viewdef(oid)) FROM pg_class WHERE relkind = 'v' ORDER BY 1"
	checksSQL = `SELECT oid, pg_get_constraintdef(oid), pg_get_constraintdef(oid, true)
		FROM pg_constraint WHERE contypid <> 0 ORDER BY oid`
)

// TestRows compares PostgreSQL's rows with the files and, with -rewrite, writes them.
func TestRows(t *testing.T) {
	conn := golden.Connect(t)
	if err := conn.Exec(t.Context(), flatSQL).Close(); err != nil {
		t.Fatal(err)
	}
	rows := map[string][][]string{
		"views":         copyOut(t, conn, viewsSQL),
		"domain_checks": copyOut(t, conn, checksSQL),
	}
	for _, name := range Names {
		columns, err := conn.Exec(t.Context(), columnsSQL+name+"'::regclass").ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		condition := conditions[name]
		if condition == "" {
			condition = "oid < 16384 ORDER BY oid"
		}
		rows[name] = copyOut(t, conn, "SELECT "+string(columns[0].Rows[0][0])+" FROM pg_catalog."+name+" WHERE "+condition)
	}
	rows["pg_proc"] = keep(t, "pg_proc", rows["pg_proc"])
	rows["pg_description"] = keep(t, "pg_description", rows["pg_description"])
	called := map[*names]map[string]string{
		references["type"]: objectNames(rows["pg_type"]), references["class"]: objectNames(rows["pg_class"]),
		references["proc"]: objectNames(rows["pg_proc"]),
	}
	for refers, called := range called { // in any order: each for itself
		oids := map[string]string{}
		for oid, name := range called { // in any order: each has its name
			oids[name] = oid
		}
		defer func(own func() map[string]string) { refers.load = own }(refers.load)
		refers.load = func() map[string]string { return oids }
	}
	for _, name := range append([]string{"views", "domain_checks"}, Names...) {
		heading, had, _ := strings.Cut(file(name), "\n")
		text := format(Open(name), rows[name], called)
		if text == had {
			continue
		}
		if !golden.Rewriting() {
			t.Errorf("%s differs from PostgreSQL's rows: see with -rewrite", name)
		} else if err := os.WriteFile("data/"+name+".txt", []byte(heading+"\n"+text), 0o644); err != nil {
			t.Error(err)
		}
	}
}

// copyOut returns the rows of a query.
func copyOut(t *testing.T, conn *pgconn.PgConn, sql string) (rows [][]string) {
	t.Helper()
	var out strings.Builder
	if _, err := conn.CopyTo(context.Background(), &out, "COPY ("+sql+") TO STDOUT"); err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	for line := range strings.Lines(out.String()) {
		fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		for i := range fields {
			fields[i] = Unescape(fields[i])
		}
		rows = append(rows, fields)
	}
	return rows
}

// later is a function that PostgreSQL 15.19 has brought.
const later = "4551"

// keep adds the rows about it where the server is older.
func keep(t *testing.T, name string, rows [][]string) [][]string {
	t.Helper()
	at := slices.IndexFunc(rows, func(row []string) bool {
		oid, err := strconv.Atoi(row[0])
		return err == nil && oid >= 4551 && (name == "pg_proc" || row[1] == "1255")
	})
	if at < 0 || rows[at][0] == later {
		return rows
	}
	for row := range Open(name).Rows {
		if row[0] == later {
			return slices.Insert(rows, at, slices.Clone(row))
		}
	}
	t.Errorf("%s has no row of function %s", name, later)
	return rows
}

// objectNames returns the names of objects by OID, without those that several have.
func objectNames(rows [][]string) map[string]string {
	count := map[string]int{}
	for _, row := range rows {
		count[row[1]]++
	}
	all := map[string]string{}
	for _, row := range rows {
		if count[row[1]] == 1 {
			all[row[0]] = row[1]
		}
	}
	return all
}

// format writes rows as the reader reads them.
func format(t *Table, rows [][]string, called map[*names]map[string]string) string {
	var out strings.Builder
	var places []int
	for i := range t.Columns {
		places = append(places, i)
	}
	r := newReader(t, places)
	field := func(row []string, i int) string {
		value := escaper.Replace(row[i])
		if of := called[t.refers[i]]; of != nil {
			value = nameAll(value, of)
		}
		return value
	}
	for _, row := range rows {
		var fields []string
		for _, i := range t.given {
			fields = append(fields, field(row, i))
		}
		r.read(strings.Join(fields, "\t"))
		for i, column := range t.Columns {
			if r.row[i] != row[i] {
				fields = append(fields, column+"="+field(row, i))
			}
		}
		out.WriteString(strings.Join(fields, "\t") + "\n")
	}
	return out.String()
}

// nameAll names an object, or all those of a vector or an array.
func nameAll(field string, of map[string]string) string {
	separator := " "
	if strings.HasPrefix(field, "{") {
		separator = ","
	}
	list := strings.Split(strings.Trim(field, "{}"), separator)
	for i, oid := range list {
		if name := of[oid]; name != "" {
			list[i] = name
		}
	}
	if separator == "," {
		return "{" + strings.Join(list, ",") + "}"
	}
	return strings.Join(list, " ")
}
