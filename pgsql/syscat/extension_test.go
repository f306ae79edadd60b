package syscat

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/golden"
)

// OIDs of what extensions own. Types are among those that schemas declare (pgsql/types); all
// others have numbers of the same range, which no other object of their catalogs gets.
const (
	typesFrom     = 0x70000006
	domainsFrom   = 0x70000002
	typesStep     = 8
	membersFrom   = 0x7f000000
	typesEach     = 64 // that an extension may have
	extensionStep = 4096
)

// ofExtension are the rows that an extension adds to a catalog, and their order. What belongs to a
// member is no member itself.
var ofExtension = map[string]string{
	"pg_type": `oid IN (MEMBERS) OR typelem IN (MEMBERS) AND typcategory = 'A'
		ORDER BY typcategory = 'A', oid`,
	"pg_aggregate": "aggfnoid IN (SELECT objid FROM pg_depend WHERE refobjid = EXTENSION AND deptype = 'e') ORDER BY aggfnoid::oid",
	"pg_amop":      "amopfamily IN (SELECT objid FROM pg_depend WHERE refobjid = EXTENSION AND deptype = 'e') ORDER BY oid",
	"pg_amproc":    "amprocfamily IN (SELECT objid FROM pg_depend WHERE refobjid = EXTENSION AND deptype = 'e') ORDER BY oid",
}

// ofPostgreSQL18 are the extensions whose rows that version writes, since PostgreSQL 15 is installed without them.
var ofPostgreSQL18 = []string{"vector"}

// rowsFile is the file of an extension's rows, and the number from which their OIDs follow.
type rowsFile struct {
	name, path string
	number     int
}

// rowsFiles finds the files NUMBER-NAME.txt in the packages of extensions.
func rowsFiles(t *testing.T) (files []rowsFile) {
	paths, err := filepath.Glob("../extension/*/[0-9]*-*.txt")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no files of rows: %v", err)
	}
	for _, path := range paths {
		digits, name, _ := strings.Cut(strings.TrimSuffix(filepath.Base(path), ".txt"), "-")
		number, err := strconv.Atoi(digits)
		if err != nil || slices.ContainsFunc(files, func(f rowsFile) bool { return f.number == number }) {
			t.Fatalf("%s needs a number of its own", path)
		}
		files = append(files, rowsFile{name, path, number})
	}
	slices.SortFunc(files, func(a, b rowsFile) int { return a.number - b.number })
	return files
}

// TestExtensions compares what PostgreSQL's extensions own with the files and, with -rewrite, writes them. A server of
// version 18 does that for the extensions that are taken from there.
func TestExtensions(t *testing.T) {
	conn := golden.Connect(t)
	called := map[*names]map[string]string{
		references["type"]: objectNames(copyOut(t, conn, "SELECT oid, typname FROM pg_type WHERE oid < 16384")),
		references["proc"]: objectNames(copyOut(t, conn, "SELECT oid, proname FROM pg_proc WHERE oid < 16384")),
	}
	resolve := references["type"].load
	defer func() { references["type"].load = resolve }()
	numbers := map[string]string{} // our OIDs by the server's; an extension may name what an earlier one owns
	for _, f := range rowsFiles(t) {
		if slices.Contains(ofPostgreSQL18, f.name) != strings.HasPrefix(conn.ParameterStatus("server_version"), "18") {
			continue
		}
		if err := conn.Exec(t.Context(), `CREATE EXTENSION "`+f.name+`"`).Close(); err != nil {
			t.Fatal(err)
		}
		for n := 2; f.name == "tablefunc" && n <= 4; n++ { // extensions have no composite types here
			sql := "ALTER EXTENSION tablefunc DROP FUNCTION crosstab%d; ALTER EXTENSION tablefunc DROP TYPE tablefunc_crosstab_%[1]d; DROP TYPE tablefunc_crosstab_%[1]d CASCADE"
			if err := conn.Exec(t.Context(), fmt.Sprintf(sql, n)).Close(); err != nil {
				t.Fatal(err)
			}
		}
		text := extensionText(t, conn, f.name, f.number, numbers, called)
		if had, _ := os.ReadFile(f.path); string(had) == text {
			continue
		}
		if !golden.Rewriting() {
			t.Errorf("%s differs from PostgreSQL's rows: see with -rewrite", f.path)
		} else if err := os.WriteFile(f.path, []byte(text), 0o644); err != nil {
			t.Error(err)
		}
	}
}

// hyphensSQL lists the numbers from which on the extension isn puts hyphens in other places. It splits each range of numbers
// into ten for as long as its ends differ, and those of books and music further: there a range may lie between two of one form.
const hyphensSQL = `WITH RECURSIVE part(prefix) AS (
		SELECT '' UNION ALL SELECT prefix || digit FROM part, generate_series(0, 9) digit
		WHERE length(prefix) < CASE WHEN prefix ^@ '97899' THEN 10 WHEN prefix ~ '^97[89]' THEN 8 ELSE 3 END
			OR pg_temp.form(prefix, '0') <> pg_temp.form(prefix, '9')
	), forms AS (SELECT DISTINCT rpad(prefix, 12, '0') AS first, pg_temp.form(prefix, '0') AS form FROM part)
	SELECT first, form FROM (SELECT *, lag(form) OVER (ORDER BY first) FROM forms) f WHERE form IS DISTINCT FROM lag ORDER BY first`

// TestHyphens compares where product numbers have their hyphens and, with -rewrite, writes it.
func TestHyphens(t *testing.T) {
	conn := golden.Connect(t)
	const setup = `BEGIN; SET LOCAL jit = off; CREATE EXTENSION isn; CREATE FUNCTION pg_temp.form(prefix text, fill text) RETURNS text
		RETURN translate((rpad(prefix, 12, fill) || '?')::ean13::text, '0123456789', '##########')`
	if err := conn.Exec(t.Context(), setup).Close(); err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, row := range copyOut(t, conn, hyphensSQL) {
		text.WriteString(row[0] + "\t" + row[1] + "\n")
	}
	if err := conn.Exec(t.Context(), "ROLLBACK").Close(); err != nil {
		t.Fatal(err)
	}
	golden.File(t, "../extension/isn/hyphens.txt", text.String())
}

// TestUnaccent compares the rules of the dictionary unaccent and, with -rewrite, writes them.
func TestUnaccent(t *testing.T) {
	conn := golden.Connect(t)
	if err := conn.Exec(t.Context(), "CREATE EXTENSION unaccent").Close(); err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, row := range copyOut(t, conn, `SELECT chr(i), unaccent(chr(i)) FROM generate_series(1, x'10ffff'::int) i
		WHERE i NOT BETWEEN x'd800'::int AND x'dfff'::int AND unaccent(chr(i)) <> chr(i)`) {
		text.WriteString(row[0] + "\t" + escaper.Replace(row[1]) + "\n")
	}
	if err := conn.Exec(t.Context(), "DROP EXTENSION unaccent").Close(); err != nil {
		t.Fatal(err)
	}
	golden.File(t, "../extension/unaccent/rules.txt", text.String())
}

// extensionText makes the file of an extension that the server has installed.
func extensionText(t *testing.T, conn *pgconn.PgConn, name string, number int, numbers map[string]string, called map[*names]map[string]string) string {
	rows := map[string][][]string{}
	extension := "(SELECT oid FROM pg_extension WHERE extname = '" + name + "')"
	members := func(catalog string) string {
		return "SELECT objid FROM pg_depend WHERE refobjid = " + extension + " AND deptype = 'e' AND classid = 'pg_catalog." + catalog + "'::regclass"
	}
	others, isType := 0, map[string]string{}
	for _, catalog := range MemberCatalogs {
		condition := ofExtension[catalog]
		if condition == "" {
			condition = "oid IN (MEMBERS) ORDER BY oid"
		}
		condition = strings.NewReplacer("MEMBERS", members(catalog), "EXTENSION", extension).Replace(condition)
		columns := copyOut(t, conn, columnsSQL+catalog+"'::regclass")[0][0]
		rows[catalog] = copyOut(t, conn, "SELECT "+columns+" FROM pg_catalog."+catalog+" WHERE "+condition)
		for _, row := range rows[catalog] {
			switch {
			case numbers[row[0]] != "":
			case catalog != "pg_type":
				numbers[row[0]] = strconv.Itoa(membersFrom + number*extensionStep + others)
				others++
			default:
				oid := typesFrom + typesStep*(typesEach*number+len(isType))
				if elem := numbers[row[Open(catalog).column("typelem")]]; elem != "" {
					array, _ := strconv.Atoi(elem)
					oid = array + 1
				} else if row[Open(catalog).column("typtype")] == "d" {
					oid += domainsFrom - typesFrom
				}
				numbers[row[0]] = strconv.Itoa(oid)
				isType[numbers[row[0]]] = row[1]
			}
		}
	}
	about := copyOut(t, conn, `SELECT version, comment, coalesce(array_to_string(requires, ' '), '')
		FROM pg_available_extension_versions WHERE installed AND name = '`+name+"'")[0]
	library := copyOut(t, conn, "SELECT DISTINCT probin FROM pg_proc WHERE prolang = 13 AND oid IN ("+members("pg_proc")+")")
	if len(library) == 0 {
		library = [][]string{{""}}
	}
	heading := append([]string{about[0], library[0][0], about[1]}, strings.Fields(about[2])...)
	text := strings.Join(heading, "\t") + "\n" + memberText(rows, numbers, isType, library[0][0], called)
	checks := copyOut(t, conn, "SELECT contypid, conname, pg_get_expr(conbin, 0) FROM pg_constraint WHERE contypid IN ("+members("pg_type")+") ORDER BY oid")
	if len(checks) > 0 {
		text += "@" + checksSection + "\n"
	}
	for _, k := range checks {
		text += numbers[k[0]] + "\t" + k[1] + "\t" + k[2] + "\n"
	}
	return text
}

// memberText writes rows under their new OIDs.
func memberText(rows map[string][][]string, numbers, types map[string]string, library string, called map[*names]map[string]string) string {
	var out strings.Builder
	for oid, name := range types { // in any order: it makes a map
		called[references["type"]][oid] = name
	}
	oids := map[string]string{}
	for oid, name := range called[references["type"]] { // in any order: each has its name
		oids[name] = oid
	}
	references["type"].load = func() map[string]string { return oids }
	for _, catalog := range MemberCatalogs {
		if len(rows[catalog]) == 0 {
			continue
		}
		table := (&Extension{library: library}).Open(catalog)
		for _, row := range rows[catalog] {
			for i, column := range table.Columns {
				switch {
				case strings.HasSuffix(column, "namespace"):
					row[i] = "11"
				case column != "prosrc" && column != "procost" && column != "prorows":
					row[i] = renumber(row[i], numbers)
				}
			}
		}
		out.WriteString("@" + catalog + "\n" + format(table, rows[catalog], called))
	}
	return out.String()
}

// renumber puts new OIDs into a field.
func renumber(field string, numbers map[string]string) string {
	separator := " "
	if strings.HasPrefix(field, "{") {
		separator = ","
	}
	list := strings.Split(strings.Trim(field, "{}"), separator)
	for i, oid := range list {
		if n := numbers[oid]; n != "" {
			list[i] = n
		}
	}
	if separator == "," {
		return "{" + strings.Join(list, ",") + "}"
	}
	return strings.Join(list, " ")
}
