package generated

import "strings"

// rowFunctions give rows of audit, whose id is their second argument, or take such rows. PostgreSQL takes some of those in SQL into
// their statements, and calls the others.
var rowFunctions = []string{
	`CREATE TABLE long_audit (more int) INHERITS (audit)`,
	`CREATE TYPE wrapped AS (entry audit, n int)`,
	`CREATE DOMAIN checked_audit AS audit CHECK ((VALUE).a <> 99 AND (VALUE).n <> 99)`,
	`CREATE FUNCTION say_row(place text, v int) RETURNS audit LANGUAGE plpgsql AS $$ BEGIN RETURN ROW(say(place, v), 1, 2::bigint); END $$`,
	`CREATE FUNCTION say_long(place text, v int) RETURNS long_audit LANGUAGE plpgsql AS $$ BEGIN RETURN ROW(say(place, v), 1, 2::bigint, 3); END $$`,
	`CREATE FUNCTION say_odd(place text, v int) RETURNS audit LANGUAGE plpgsql AS $$ BEGIN RETURN CASE WHEN say(place, v) % 2 = 1 THEN ROW(v, 1, 2)::audit END; END $$`,
	`CREATE FUNCTION pass_row(place text, v int) RETURNS audit LANGUAGE sql AS 'SELECT say_row(place, v)'`,
	`CREATE FUNCTION note_row(place text, v int) RETURNS audit LANGUAGE sql AS 'INSERT INTO audit VALUES (say(place, v), 1, 2) RETURNING *'`,
	`CREATE FUNCTION id_of(r audit) RETURNS int LANGUAGE sql AS 'SELECT r.id * r.a'`,
	`CREATE FUNCTION id_of_strict(r audit) RETURNS int LANGUAGE sql STRICT AS 'SELECT coalesce(r.id, r.id)'`,
	`CREATE FUNCTION id_by_query(r audit) RETURNS int LANGUAGE sql AS 'SELECT max(r.id + 0 * g) FROM generate_series(r.a, 3) g'`,
	`CREATE FUNCTION id_by_call(r audit) RETURNS int LANGUAGE plpgsql AS $$ BEGIN IF r IS NOT NULL THEN RETURN r.id; END IF; RETURN NULL; END $$`,
	`CREATE FUNCTION id_by_steps(place text, v int) RETURNS int LANGUAGE plpgsql AS $$
	DECLARE r audit := say_row(place, v);
	BEGIN
		IF note_row('if', r.id) IS NOT NULL THEN r := say_long('assigned', r.id); END IF;
		RETURN id_of(pass_row('return', r.id));
	END $$`,
}

// The forms in which a row can stand. In each, @ is a row of audit.
var (
	// rowForms give that row again.
	rowForms = []string{
		"coalesce(@, NULL)", "nullif(@, (0, 0, 0)::audit)", "greatest(@, NULL)", "CASE WHEN random() < 2 THEN @ END", "(ARRAY[@])[1]",
		"(ROW(@, 1)::wrapped).entry", "@::text::audit", "@::checked_audit::audit", "json_populate_record(NULL::audit, to_json(@))",
	}
	// idForms give its id.
	idForms = []string{"(@).id", "id(@)", "id_of(@)", "id_of_strict(@)", "id_by_query(@)", "id_by_call(@)", "(to_jsonb(@) ->> 'id')::int"}
	// rowTests are conditions.
	rowTests = []string{
		"@ IS NULL", "@ IS NOT NULL", "@ = (3, 1, 2)::audit", "@ <> @", "@ < (5, 1, 2)::audit", "@ IS DISTINCT FROM (3, 1, 2)::audit", "@ IS NOT DISTINCT FROM @",
		"@ IN ((2, 1, 2)::audit, (3, 1, 2)::audit, (5, 1, 2)::audit)", "@ NOT IN ((2, 1, 2)::audit, NULL)", "@ = ANY (ARRAY[(2, 1, 2), (3, 1, 2)]::audit[])",
		"@ IN (SELECT (g, 1, 2)::audit FROM generate_series(1, 4) g)", "@ BETWEEN (2, 1, 2)::audit AND (6, 1, 2)::audit",
		"CASE @ WHEN (2, 1, 2)::audit THEN true WHEN (3, 1, 2)::audit THEN false END", "(@, 1) >= ((3, 1, 2)::audit, 1)", "ROW(@, 1) IS NOT NULL",
	}
)

// rowWith draws a row of audit that has a value as its id, or is NULL.
func (g *generator) rowWith(place, value string) string {
	arguments := "('" + place + "', " + value + ")"
	row := pick(g, "say_row", "say_row", "say_odd", "pass_row", "note_row") + arguments
	if g.chance(15) {
		row = "(say_long" + arguments + "::audit)"
	}
	for g.chance(30) {
		row = "(" + strings.ReplaceAll(pick(g, rowForms...), "@", row) + ")"
	}
	return row
}

// testOfRows draws a condition over such rows.
func (g *generator) testOfRows(place, value string) string {
	test := pick(g, rowTests...)
	for strings.Contains(test, "@") {
		test = strings.Replace(test, "@", g.rowWith(place, value), 1)
	}
	return "(" + test + ")"
}

// throughRow passes a value through a row, or has a row tested beside it.
func (g *generator) throughRow(place, value string) string {
	switch g.random.IntN(7) {
	case 0:
		return "id_by_steps('" + place + "', " + value + ")"
	case 1, 2, 3:
		return strings.ReplaceAll(pick(g, idForms...), "@", g.rowWith(place, value))
	}
	return "CASE WHEN say('test', " + g.testOfRows(place, value) + "::int) = 1 THEN " + value + " ELSE " + value + " END"
}

// shownRow draws columns of a select list that show a row.
func (g *generator) shownRow(place, value string) string {
	return pick(g, g.rowWith(place, value), g.testOfRows(place, value), "(say_row('"+place+"', "+value+")).*")
}

// queryOfRows draws a query with a row in one of its clauses.
func (g *generator) queryOfRows() string {
	const from = " FROM generate_series(1, 3) k"
	switch g.random.IntN(8) {
	case 0:
		return "SELECT " + g.shownRow("alone", "3")
	case 1:
		return "SELECT k" + from + " WHERE " + g.testOfRows("where", "k")
	case 2:
		return "SELECT k" + from + " ORDER BY " + pick(g, g.rowWith("order", "k"), g.testOfRows("order", "k")) + ", k"
	case 3:
		return "SELECT " + pick(g, g.rowWith("key", "k"), g.testOfRows("key", "k")) + ", count(*)" + from + " GROUP BY " + pick(g, "1", "ROLLUP (1)") + " ORDER BY 1, 2"
	case 4:
		return "SELECT k, sum(" + g.throughRow("sum", "k") + ")" + from + " GROUP BY " + pick(g, "k", "ROLLUP (k)") + " ORDER BY 1"
	case 5:
		return "SELECT r, r IS NULL, r.id" + from + ", " + pick(g, "say_row", "say_odd", "note_row") + "('from', k) r"
	case 6:
		return "SELECT r, r IS NULL, id_of(r) FROM (SELECT " + g.rowWith("inner", "k") + " r" + from + ") s"
	}
	return "SELECT " + g.shownRow("shown", "k") + from
}
