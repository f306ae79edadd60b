package hostile

import (
	"fmt"
	"strings"

	"polyreme/pgsql/types"
)

// schemaSQL makes what the statements work on.
const schemaSQL = `CREATE SCHEMA hostile;
CREATE EXTENSION "uuid-ossp"; CREATE EXTENSION pgcrypto; CREATE EXTENSION citext; CREATE EXTENSION pg_trgm; CREATE EXTENSION hstore;
CREATE EXTENSION btree_gin; CREATE EXTENSION btree_gist; CREATE EXTENSION unaccent; CREATE EXTENSION fuzzystrmatch;
CREATE EXTENSION intarray; CREATE EXTENSION ltree; CREATE EXTENSION earthdistance CASCADE; CREATE EXTENSION isn;
CREATE TABLE hostile.victim(id int PRIMARY KEY, v text);
INSERT INTO hostile.victim SELECT i, repeat('v', i * 100) FROM generate_series(1, 50) i;
CREATE TABLE hostile.beat(node int, n int, PRIMARY KEY (node, n));`

// depthMax is how deep the calls of an expression nest.
const depthMax = 3

// statement returns the statements of one attack, which run one after the other,
// each as a message of its own. own is a name that only its client uses.
func (e *expressions) statement(own string) []string {
	e.column = ""
	text := func() string { return "(" + e.any(e.IntN(depthMax+1)) + ")::text" }
	id := 1 + e.IntN(60)
	switch e.IntN(13) {
	case 12:
		return e.triggered("hostile." + own)
	case 0, 1, 2:
		return []string{"SELECT " + e.any(depthMax)}
	case 3:
		e.column = "v"
		return []string{fmt.Sprintf("SELECT count(%s) FROM hostile.victim WHERE %s", e.any(2), e.of(types.BoolOID, 2))}
	case 4, 5:
		return []string{fmt.Sprintf("INSERT INTO hostile.victim VALUES (%d, %s) ON CONFLICT (id) DO UPDATE SET v = excluded.v || %s", id, text(), text())}
	case 6:
		e.column = "v"
		return []string{fmt.Sprintf("UPDATE hostile.victim SET v = %s WHERE id = %d", text(), id)}
	case 7:
		e.column = "v"
		return []string{fmt.Sprintf("DELETE FROM hostile.victim WHERE id = %d AND %s", id, e.of(types.BoolOID, 2))}
	case 8:
		e.column = "v"
		update := fmt.Sprintf("UPDATE hostile.victim SET v = %s WHERE id = %d RETURNING length(v)", text(), id)
		return []string{"BEGIN", update, "SELECT " + e.any(2), "COMMIT"}
	case 9:
		e.column = "v"
		return []string{
			"DROP INDEX IF EXISTS hostile." + own, fmt.Sprintf("CREATE INDEX %s ON hostile.victim ((%s))", own, e.any(2)), "INSERT INTO hostile.victim VALUES (99, 'x')",
			"DELETE FROM hostile.victim WHERE id = 99", "DROP INDEX hostile." + own,
		}
	case 10:
		return []string{fmt.Sprintf("SELECT string_agg(%s, ','), max(%s) FROM generate_series(1, %d)", text(), e.any(1), []int{3, 1000, 1000000}[e.IntN(3)])}
	}
	return e.declared("hostile." + own)
}

// declared attacks by what a table declares.
func (e *expressions) declared(table string) []string {
	var columns []string
	columns = append(columns, "id int PRIMARY KEY", "v text DEFAULT ("+e.any(2)+")::text")
	e.column = "v"
	if e.IntN(2) == 0 {
		columns = append(columns, "g text GENERATED ALWAYS AS (("+e.any(2)+")::text) STORED")
	}
	if e.IntN(2) == 0 {
		columns = append(columns, "CHECK ("+e.of(types.BoolOID, 2)+")")
	}
	return []string{ // an attack ends with its first error: the table may be there
		"DROP TABLE IF EXISTS " + table, "CREATE TABLE " + table + "(" + strings.Join(columns, ", ") + ")",
		"INSERT INTO " + table + "(id) VALUES (1), (2)", "UPDATE " + table + " SET v = v || v WHERE id = 1", "DROP TABLE " + table,
	}
}

// triggered attacks by a trigger, which may fire itself or never end.
func (e *expressions) triggered(table string) []string {
	e.column = "NEW.v"
	then := []string{"NULL", "NULL", "INSERT INTO " + table + " VALUES (NEW.id + 1)", "LOOP DELETE FROM " + table + "; END LOOP"}[e.IntN(4)]
	return []string{
		"DROP TABLE IF EXISTS " + table, "CREATE TABLE " + table + "(id int, v text)",
		fmt.Sprintf("CREATE OR REPLACE FUNCTION %s() RETURNS trigger LANGUAGE plpgsql AS $f$ BEGIN NEW.v := (%s)::text; %s; RETURN NEW; END $f$", table, e.any(2), then),
		fmt.Sprintf("CREATE TRIGGER t %s INSERT OR UPDATE ON %s FOR EACH ROW EXECUTE FUNCTION %[2]s()", []string{"BEFORE", "AFTER"}[e.IntN(2)], table),
		fmt.Sprintf("INSERT INTO %s SELECT n, 'v' FROM generate_series(1, %d) n", table, []int{2, 1000, 1000000}[e.IntN(3)]),
		"UPDATE " + table + " SET v = v || v", "DROP TABLE " + table,
	}
}
