package generated

import (
	"fmt"
	"slices"
	"strings"
)

// effectFunctions tell of their calls by notices. The tables all have the columns id, a, b and n. No trigger skips a row in the action of a
// foreign key: PostgreSQL would be left with an orphan, which Polyreme refuses.
var effectFunctions = []string{
	`CREATE FUNCTION say(place text, v int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '% %', place, v; RETURN v; END $$`,
	`CREATE FUNCTION say_sql(place text, v int) RETURNS int LANGUAGE sql AS 'SELECT 1; SELECT say(place, v)'`,
	`CREATE FUNCTION totals() RETURNS text LANGUAGE sql STABLE SECURITY DEFINER AS
		$$ SELECT concat_ws(' ', (SELECT count(*) || '/' || sum(n) FROM parent), (SELECT count(a) || '/' || sum(n) FROM child)) $$`,
	`CREATE FUNCTION see(place text, v int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN say(place || ' sees ' || totals(), v); END $$`,
	`CREATE FUNCTION see_stable(place text, v int) RETURNS int LANGUAGE plpgsql STABLE AS
		$$ BEGIN RETURN v + (SELECT sum(n) FROM parent) + (SELECT sum(n) FROM child) - 114; END $$`,
	`CREATE FUNCTION twice(place text, v int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 2 * v - v'`,
	`CREATE FUNCTION note(place text, v int) RETURNS int LANGUAGE sql AS 'INSERT INTO audit VALUES (v, length(place), (SELECT count(*) FROM audit)) RETURNING id'`,
	`CREATE FUNCTION fire() RETURNS trigger LANGUAGE plpgsql AS $$
	BEGIN
		IF TG_ARGV[0] <> 'quiet' THEN
			RAISE NOTICE '% % % % % %', TG_NAME, TG_WHEN, TG_OP, TG_TABLE_NAME, OLD, NEW;
		END IF;
		CASE TG_ARGV[0]
		WHEN 'see' THEN PERFORM see(TG_NAME, 0);
		WHEN 'note' THEN PERFORM note(TG_NAME, coalesce(NEW.id, OLD.id));
		WHEN 'old' THEN RAISE NOTICE '%', (SELECT string_agg(t::text, ' ' ORDER BY t::text) FROM moved t);
		WHEN 'skip' THEN IF (pg_trigger_depth() = 1) AND coalesce(NEW.id, OLD.id) % 3 = 0 THEN RETURN NULL; END IF;
		WHEN 'fail' THEN IF coalesce(NEW.id, OLD.id) % 7 = 0 THEN RAISE 'refused by %', TG_NAME; END IF;
		WHEN 'catch' THEN BEGIN INSERT INTO audit VALUES (NEW.id, 0, nullif(NEW.id % 2, 0)); EXCEPTION WHEN not_null_violation THEN END;
		WHEN 'change', 'quiet' THEN IF TG_OP <> 'DELETE' THEN NEW.n = NEW.n + 100; END IF;
		ELSE
		END CASE;
		RETURN CASE WHEN TG_OP = 'DELETE' THEN OLD ELSE NEW END;
	END $$`,
}

// effectRows gives the tables the rows with which each script begins. PostgreSQL then has them in the order of their keys, too.
const effectRows = `BEGIN; SET LOCAL session_replication_role = replica; TRUNCATE parent, child, grandchild, audit;
	INSERT INTO parent SELECT i, i, i % 3, i FROM generate_series(1, 8) i;
	INSERT INTO child SELECT i, (i + 1) / 2, CASE WHEN i % 4 = 0 THEN 9 - i / 4 END, i FROM generate_series(1, 12) i;
	INSERT INTO grandchild SELECT i, 2 * i, nullif(i - 1, 0), i FROM generate_series(1, 5) i; COMMIT`

var effectTables = []string{"parent", "child", "grandchild"}

// effectSchema draws the tables, with foreign keys, triggers, views and a policy.
func (g *generator) effectSchema() []string {
	const columns = "id int PRIMARY KEY, a int, b int, n int NOT NULL CHECK (n < 400)"
	// COMMIT takes what is deferred kind by kind, and PostgreSQL row by row. So a schema defers one kind.
	deferred := map[string]string{pick(g, "foreign keys", "foreign keys", "unique keys", "triggers"): "DEFERRABLE INITIALLY DEFERRED"}
	all := []string{"CREATE TABLE audit (id int, a int, n bigint NOT NULL)"}
	for _, table := range effectTables {
		if !g.chance(25) {
			unique := pick(g, "", "", ", UNIQUE (n)", ", UNIQUE (n) "+deferred["unique keys"])
			all = append(all, "CREATE TABLE "+table+" ("+columns+unique+")")
			continue
		}
		all = append(all, "CREATE TABLE "+table+" ("+columns+") PARTITION BY RANGE (id)",
			fmt.Sprintf("CREATE TABLE %s_low PARTITION OF %[1]s FOR VALUES FROM (0) TO (5)", table),
			fmt.Sprintf("CREATE TABLE %s_high PARTITION OF %[1]s FOR VALUES FROM (5) TO (100)", table))
	}
	for _, key := range [][3]string{{"child", "a", "parent"}, {"child", "b", "parent"}, {"grandchild", "a", "child"}, {"grandchild", "b", "grandchild"}} {
		if g.chance(80) {
			all = append(all, fmt.Sprintf("ALTER TABLE %s ADD FOREIGN KEY (%s) REFERENCES %s ON DELETE %s ON UPDATE %s %s", key[0], key[1], key[2],
				g.keyAction(), g.keyAction(), pick(g, "", deferred["foreign keys"])))
		}
	}
	all = slices.Concat(all, effectFunctions, rowFunctions)
	for range pick(g, 0, 2, 5, 9) {
		all = append(all, g.effectTrigger(deferred["triggers"]))
	}
	return append(all,
		"CREATE VIEW some_children AS SELECT * FROM child WHERE n < 200 WITH CHECK OPTION",
		"CREATE VIEW no_children AS SELECT * FROM child",
		"CREATE TRIGGER instead INSTEAD OF INSERT OR UPDATE OR DELETE ON no_children FOR EACH ROW EXECUTE FUNCTION fire('"+pick(g, "note", "skip", "change")+"')",
		"DO 'BEGIN CREATE ROLE effects_clerk; EXCEPTION WHEN duplicate_object THEN END'",
		"GRANT ALL ON ALL TABLES IN SCHEMA public TO effects_clerk",
		"ALTER TABLE child ENABLE ROW LEVEL SECURITY",
		"CREATE POLICY most ON child USING (n <> 5) WITH CHECK (n NOT IN (9, 109))")
}

func (g *generator) keyAction() string {
	return pick(g, "CASCADE", "CASCADE", "CASCADE", "SET NULL", "SET NULL", "NO ACTION", "RESTRICT")
}

// effectTrigger draws one. Its name sorts before or after those of foreign keys.
func (g *generator) effectTrigger(deferred string) string {
	head := fmt.Sprintf("CREATE TRIGGER %q ", g.name(pick(g, "A", "t")))
	table, event := pick(g, effectTables...), pick(g, "INSERT", "UPDATE", "DELETE")
	events := pick(g, event, "UPDATE OF n", "INSERT OR UPDATE OR DELETE", "INSERT OR UPDATE OR DELETE")
	call := func(manners ...string) string { return " EXECUTE FUNCTION fire('" + pick(g, manners...) + "')" }
	switch g.random.IntN(9) {
	case 8:
		return strings.Replace(head, "TRIGGER", "CONSTRAINT TRIGGER", 1) + "AFTER " + events + " ON " + table + " " + deferred + " FOR EACH ROW" + call("tell", "see")
	case 0:
		moved := map[string]string{"INSERT": "NEW", "UPDATE": pick(g, "OLD", "NEW"), "DELETE": "OLD"}[event]
		return head + "AFTER " + event + " ON " + table + " REFERENCING " + moved + " TABLE AS moved FOR EACH STATEMENT" + call("old")
	case 1:
		return head + pick(g, "BEFORE ", "AFTER ") + events + " ON " + table + " FOR EACH STATEMENT" + call("tell", "see")
	case 2:
		return head + pick(g, "BEFORE", "AFTER") + " UPDATE ON " + table + " FOR EACH ROW WHEN (OLD.n % 2 = 0 AND NEW.n <> OLD.n)" + call("tell", "see")
	case 3, 4:
		return head + "AFTER " + events + " ON " + table + " FOR EACH ROW" + call("tell", "see", "note", "fail", "catch")
	}
	return head + "BEFORE " + events + " ON " + table + " FOR EACH ROW" + call("tell", "see", "note", "skip", "fail", "catch", "change", "quiet")
}

// effectScript draws one write, alone, in a block or in a function. A second one would find the rows in another order on each server.
func (g *generator) effectScript() (script []string) {
	if g.chance(15) {
		script = append(script, "SET ROLE effects_clerk")
	}
	if g.chance(15) {
		script = append(script, g.queryOfRows())
	}
	table := pick(g, "parent", "parent", "child", "child", "grandchild", "grandchild", "some_children", "no_children")
	switch write := g.effectWrite(table); g.random.IntN(10) {
	case 0, 1:
		level := pick(g, "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")
		return append(script, "BEGIN ISOLATION LEVEL "+level, write+g.effectReturning(write), "SELECT totals()", "COMMIT")
	case 2:
		return append(script, "DO $$ BEGIN "+write+"; PERFORM see('then', 0); EXCEPTION WHEN OTHERS THEN PERFORM see(SQLSTATE, 0); END $$")
	case 4:
		return append(script, "BEGIN", "SAVEPOINT s", write, "ROLLBACK TO s", "SELECT totals()", "COMMIT")
	case 3:
		if !strings.HasPrefix(write, "MERGE") {
			return append(script, "WITH w AS ("+write+" RETURNING t.*) "+pick(g,
				"SELECT "+g.call("outer", "id")+", n FROM w",
				"SELECT count(*), sum(n) FROM "+table,
				"SELECT "+g.call("outer", "id")+" FROM w LIMIT 1",
				"INSERT INTO audit SELECT id, "+g.call("outer", "a")+", n FROM w"))
		}
		fallthrough
	default:
		return append(script, write+g.effectReturning(write))
	}
}

// call wraps a value into one of effectFunctions or rowFunctions, or leaves it.
func (g *generator) call(place, value string) string {
	if g.chance(55) {
		return value
	} else if g.chance(35) {
		return g.throughRow(place, value)
	}
	return fmt.Sprintf("%s('%s', %s)", pick(g, "say", "say", "say_sql", "see", "see_stable", "twice", "note"), place, value)
}

func (g *generator) effectReturning(write string) string {
	if strings.HasPrefix(write, "MERGE") || g.chance(60) {
		return ""
	}
	return " RETURNING t.id, t.a, " + pick(g, g.call("returning", "t.n"), g.call("returning", "t.n"), g.shownRow("returning", "t.n"))
}

// effectWrite draws a write of a table, which it calls t. Its sources have ascending keys, so that either order of a join gives the same.
func (g *generator) effectWrite(table string) string {
	low := 1 + g.random.IntN(12)
	source := fmt.Sprintf("generate_series(%d, %d, %d) k", low, low+g.random.IntN(8), pick(g, 1, 2, 3))
	target, values := table+" AS t", "k, "+g.call("a", pick(g, "k % 8 + 1", "2", "k"))+", NULL, "+g.call("n", pick(g, "k", "k", "k * 30", "nullif(k, 14)"))
	switch g.random.IntN(9) {
	case 0:
		return fmt.Sprintf("INSERT INTO %s VALUES (%d, %s, NULL, %s)", target, low+8, g.call("a", fmt.Sprint(low)), g.call("n", "1"))
	case 1:
		return "INSERT INTO " + target + " SELECT " + pick(g, "12 + ", "7 + ") + values + " FROM " + source
	case 2:
		conflict := "UPDATE SET " + g.effectSet("excluded.n") + pick(g, "", " WHERE "+g.call("conflict", "t.n")+" % 2 = 0")
		return "INSERT INTO " + target + " SELECT " + values + " FROM " + source + " ON CONFLICT (id) DO " + pick(g, "NOTHING", conflict, conflict)
	case 3:
		return "UPDATE " + target + " SET " + g.effectSet("k") + " FROM " + source + " WHERE t.id = k"
	case 4, 5:
		return "DELETE FROM " + target + " WHERE " + g.effectWhere(low)
	case 6:
		if slices.Contains(effectTables, table) {
			return "MERGE INTO " + target + " USING " + source + " ON t.id = k" + pick(g, "", " WHEN MATCHED AND "+g.call("when", "t.n")+" % 3 = 0 THEN DELETE") +
				" WHEN MATCHED THEN UPDATE SET " + g.effectValues("k") + pick(g, "", " WHEN NOT MATCHED THEN INSERT VALUES ("+values+")")
		}
	}
	return "UPDATE " + target + " SET " + g.effectSet("1") + " WHERE " + g.effectWhere(low)
}

// effectSet draws what SET assigns. MERGE takes effectValues, for PostgreSQL has wrong transition tables where MERGE moves a row.
func (g *generator) effectSet(step string) string {
	if g.chance(25) {
		return "id = " + g.call("id", pick(g, "t.id + 20", "t.id + 20", "t.id + 1", "t.id"))
	}
	return g.effectValues(step)
}

// effectValues draws assignments that leave the primary key alone.
func (g *generator) effectValues(step string) string {
	n := "n = " + g.call("set", pick(g, "t.n + "+step, "t.n + "+step, "t.n", "t.n * 50", "nullif(t.n, 6)"))
	if g.chance(8) {
		return "(a, n) = (SELECT r.a, r.id FROM say_row('both', t.n) r)"
	}
	return pick(g, n, n, n+", a = "+g.call("key", pick(g, "t.a + 1", "NULL::int", "t.a")))
}

func (g *generator) effectWhere(low int) string {
	return pick(g, fmt.Sprintf("t.id = %d", low), fmt.Sprintf("t.id BETWEEN %d AND %d", low, low+3), g.call("where", "t.n")+pick(g, " % 2 = 0", " > 5"))
}
