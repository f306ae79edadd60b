package workloads

// A workload is what some clients do over and over, in a schema of its own.
//
// A turn has one statement in each line. In it $n is a number that no other turn has, $k is one of a few hot
// keys, $h is a higher one, and $r is the first value of the last statement that returned a row. A statement
// after "else" runs only if the one before it has found no row; after "then" only if it has.
type workload struct {
	name   string
	schema string
	// turn is the transaction that is counted. Each client takes it, or one of the others, by chance.
	turn   string
	others []string
	// beside is what one more client does, with pauses: mostly a migration.
	beside string
	// allowed has the SQLSTATEs that PostgreSQL gives, too.
	allowed string
	// advisory tells that it takes advisory locks. Those of a dead node last about two seconds longer than its others.
	advisory bool

	kept  string // a query for the $n of all turns that were committed
	count string // a query for how many they are
	holds string // a query that is true at the end
}

var workloads = []workload{
	// Migrations under writers.
	{
		name:   "copy_and_drop",
		schema: `CREATE TABLE t (id int PRIMARY KEY, v int)`,
		turn:   `INSERT INTO t VALUES ($n, $k)`,
		beside: `BEGIN
			ALTER TABLE t RENAME TO old
			CREATE TABLE t (id int PRIMARY KEY, v int)
			INSERT INTO t TABLE old
			DROP TABLE old
			COMMIT`,
		kept: `SELECT id FROM t`,
	},
	{
		name:   "replace_column",
		schema: `CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t SELECT i, 0 FROM generate_series(1, 8) i`,
		turn:   `UPDATE t SET n = n + 1 WHERE id = $k`,
		beside: `BEGIN
			ALTER TABLE t ADD m int
			UPDATE t SET m = n
			ALTER TABLE t DROP n
			ALTER TABLE t RENAME m TO n
			COMMIT`,
		count: `SELECT sum(n) FROM t`,
	},
	{
		name:   "add_fill_not_null",
		schema: `CREATE TABLE t (id int PRIMARY KEY, n int); CREATE TABLE log (id int); INSERT INTO t SELECT i, 0 FROM generate_series(1, 8) i`,
		turn: `BEGIN
			UPDATE t SET n = n + 1 WHERE id = $k RETURNING n
			INSERT INTO log VALUES ($n)
			COMMIT`,
		beside: `ALTER TABLE t ADD IF NOT EXISTS note text
			UPDATE t SET note = 'filled'
			ALTER TABLE t ALTER note SET NOT NULL
			CREATE INDEX IF NOT EXISTS by_note ON t (note)
			ALTER TABLE log ALTER id TYPE bigint
			ALTER TABLE t DROP note
			ALTER TABLE log ALTER id TYPE int`,
		kept: `SELECT id FROM log`, count: `SELECT sum(n) FROM t`,
	},
	{
		name: "trigger_and_first_copy",
		schema: `CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE mirror (id int PRIMARY KEY); CREATE TABLE missed (id int);
			CREATE FUNCTION reflect() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO mirror VALUES (NEW.id); RETURN NULL; END'`,
		turn: `INSERT INTO t VALUES ($n)`,
		beside: `DROP TRIGGER IF EXISTS reflect ON t
			BEGIN
			CREATE TRIGGER reflect AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION reflect()
			INSERT INTO mirror TABLE t EXCEPT TABLE mirror
			COMMIT
			SELECT pg_sleep(0.02)
			INSERT INTO missed TABLE t EXCEPT TABLE mirror`,
		kept: `SELECT id FROM t`, holds: `SELECT count(*) = 0 FROM missed`,
	},
	{
		name:   "archive_and_truncate",
		schema: `CREATE TABLE inbox (id int PRIMARY KEY); CREATE TABLE archive (id int PRIMARY KEY)`,
		turn: `BEGIN
			INSERT INTO inbox VALUES ($n)
			COMMIT`,
		beside: `BEGIN
			LOCK TABLE inbox
			INSERT INTO archive TABLE inbox
			TRUNCATE inbox
			COMMIT`,
		kept: `TABLE inbox UNION ALL TABLE archive`,
	},
	{
		name: "detach_and_copy",
		schema: `CREATE TABLE t (id int, k int) PARTITION BY LIST (k); CREATE TABLE part PARTITION OF t DEFAULT;
			CREATE TABLE archive (id int, k int)`,
		turn: `INSERT INTO t VALUES ($n, $k)`,
		beside: `BEGIN
			ALTER TABLE t DETACH PARTITION part
			INSERT INTO archive TABLE part
			DROP TABLE part
			CREATE TABLE part PARTITION OF t DEFAULT
			COMMIT`,
		kept: `SELECT id FROM t UNION ALL SELECT id FROM archive`,
	},
	{
		name:   "unrelated_ddl",
		schema: `CREATE TABLE t (id int PRIMARY KEY)`,
		turn: `BEGIN
			CREATE TABLE scratch$n (id int PRIMARY KEY)
			INSERT INTO scratch$n VALUES ($n)
			INSERT INTO t TABLE scratch$n
			DROP TABLE scratch$n
			COMMIT`,
		kept: `TABLE t`,
	},
	{
		name:   "move_rows",
		schema: `CREATE TABLE inbox (id int PRIMARY KEY); CREATE TABLE archive (id int PRIMARY KEY)`,
		turn:   `INSERT INTO inbox VALUES ($n)`,
		others: []string{`WITH moved AS (DELETE FROM inbox WHERE id = (SELECT min(id) FROM inbox) RETURNING id) INSERT INTO archive TABLE moved`},
		kept:   `TABLE inbox UNION ALL TABLE archive`,
	},

	// Hot rows.
	{
		name:   "read_for_update",
		schema: `CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0)`,
		turn: `BEGIN
			SELECT n FROM t WHERE id = 1 FOR UPDATE
			UPDATE t SET n = $r + 1 WHERE id = 1
			COMMIT`,
		others: []string{`BEGIN
			SELECT n FROM t WHERE id = 1 FOR UPDATE
			COMMIT`},
		count: `SELECT n FROM t`,
	},
	{
		name:   "counters",
		schema: `CREATE TABLE t (id int PRIMARY KEY, n int, m int); INSERT INTO t SELECT i, 0, 0 FROM generate_series(1, 8) i`,
		turn:   `UPDATE t SET n = n + 1 WHERE id = $k`,
		others: []string{`UPDATE t SET n = n + 1, m = m + 1 WHERE id + 0 = $k`, `BEGIN
			SELECT n FROM t WHERE id = $k FOR NO KEY UPDATE
			UPDATE t SET n = $r + 1, m = m + 1 WHERE id = $k
			COMMIT`},
		count: `SELECT sum(n - m) FROM t`,
	},
	{
		name:   "gapless_numbers",
		schema: `CREATE TABLE head (id int PRIMARY KEY, n int); CREATE TABLE line (id int, pos int); INSERT INTO head VALUES (1, 0)`,
		turn: `BEGIN
			UPDATE head SET n = n + 1 WHERE id = 1
			SELECT coalesce(max(pos), 0) + 1 FROM line
			INSERT INTO line VALUES ($n, $r)
			COMMIT`,
		kept: `SELECT id FROM line`, holds: `SELECT count(DISTINCT pos) = count(*) AND count(*) = (SELECT n FROM head) FROM line`,
	},
	{
		name: "transfers",
		schema: `CREATE TABLE account (id int PRIMARY KEY, balance int); CREATE TABLE transfer (id int PRIMARY KEY, account int REFERENCES account);
			INSERT INTO account SELECT i, 0 FROM generate_series(1, 8) i`,
		turn: `BEGIN
			UPDATE account SET balance = balance - $n WHERE id = $k
			UPDATE account SET balance = balance + $n WHERE id = $h
			INSERT INTO transfer VALUES ($n, $k)
			COMMIT`,
		others: []string{`SELECT 1 / (sum(balance) = 0)::int FROM account`},
		kept:   `SELECT id FROM transfer`, holds: `SELECT sum(balance) = 0 FROM account`,
	},
	{
		name: "computed_once",
		schema: `CREATE TABLE rate (r int); CREATE TABLE t (id int PRIMARY KEY, n int); CREATE TABLE shown (id int, n int);
			INSERT INTO rate VALUES (0); INSERT INTO t SELECT i, 0 FROM generate_series(1, 200) i`,
		turn: `UPDATE rate SET r = r + 1`,
		beside: `BEGIN
			UPDATE t SET n = r FROM rate RETURNING n
			INSERT INTO shown VALUES ($n, $r)
			COMMIT
			SELECT 1 / (min(n) = $r AND max(n) = $r)::int FROM t`,
		count: `SELECT r FROM rate`,
	},
	{
		name: "counting_trigger",
		schema: `CREATE TABLE t (id int PRIMARY KEY, k int); CREATE TABLE total (k int PRIMARY KEY, n int);
			CREATE FUNCTION tally() RETURNS trigger LANGUAGE plpgsql AS
				'BEGIN INSERT INTO total VALUES (NEW.k, 1) ON CONFLICT (k) DO UPDATE SET n = total.n + 1; RETURN NULL; END';
			CREATE TRIGGER tally AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION tally()`,
		turn: `INSERT INTO t VALUES ($n, $k)`,
		kept: `SELECT id FROM t`, count: `SELECT sum(n) FROM total`,
	},
	{
		name: "advisory_lock", advisory: true,
		schema: `CREATE TABLE t (n int); INSERT INTO t VALUES (0)`,
		turn: `BEGIN
			SELECT pg_advisory_xact_lock(7)
			SELECT n FROM t
			UPDATE t SET n = $r + 1
			COMMIT`,
		count: `SELECT n FROM t`,
	},

	// Hot keys.
	{
		name:   "delete_and_update",
		schema: `CREATE TABLE t (id int PRIMARY KEY, n int); CREATE TABLE log (id int)`,
		turn: `BEGIN
			DELETE FROM t WHERE id = $k
			INSERT INTO log VALUES ($n)
			COMMIT`,
		others: []string{`INSERT INTO t VALUES ($k, 0) ON CONFLICT DO NOTHING`, `DELETE FROM t WHERE id = $k`, `BEGIN
			UPDATE t SET n = n + 1 WHERE id = $k
			COMMIT`},
		kept: `TABLE log`,
	},
	{
		name:   "update_else_insert",
		schema: `CREATE TABLE t (k text PRIMARY KEY, n int); CREATE TABLE gone (n int)`,
		turn: `BEGIN
			UPDATE t SET n = n + 1 WHERE k = '$k'
			else INSERT INTO t VALUES ('$k', 1)
			COMMIT`,
		others: []string{`BEGIN
			DELETE FROM t WHERE k = '$k' RETURNING n
			then INSERT INTO gone VALUES ($r)
			COMMIT`},
		allowed: "23505", count: `SELECT sum(n) FROM (SELECT n FROM t UNION ALL TABLE gone) s`,
	},
	{
		name:   "upsert_on_partial_index",
		schema: `CREATE TABLE t (id serial PRIMARY KEY, k int, live bool DEFAULT true, n int); CREATE UNIQUE INDEX ON t (k) WHERE live`,
		turn: `BEGIN
			INSERT INTO t (k, n) VALUES ($k, 1) ON CONFLICT (k) WHERE live DO UPDATE SET n = t.n + 1
			COMMIT`,
		others: []string{`UPDATE t SET live = false WHERE k = $k AND live`},
		count:  `SELECT sum(n) FROM t`,
	},
	{
		name:   "upsert_on_expression",
		schema: `CREATE TABLE t (k text, n int); CREATE UNIQUE INDEX ON t (lower(k)); CREATE TABLE gone (n int)`,
		turn:   `INSERT INTO t VALUES ('K$k', 1) ON CONFLICT (lower(k)) DO UPDATE SET n = t.n + 1`,
		others: []string{`WITH d AS (DELETE FROM t WHERE lower(k) = 'k$k' RETURNING n) INSERT INTO gone TABLE d`},
		count:  `SELECT sum(n) FROM (SELECT n FROM t UNION ALL TABLE gone) s`,
	},
	{
		name:   "upsert_in_key_order",
		schema: `CREATE TABLE t (k text PRIMARY KEY, n int); CREATE TABLE gone (n int)`,
		turn:   `INSERT INTO t VALUES ('$k', 1), ('$h', 1) ON CONFLICT (k) DO UPDATE SET n = t.n + 1`,
		others: []string{`WITH d AS (DELETE FROM t WHERE k = '$k' RETURNING n) INSERT INTO gone TABLE d`},
		count:  `SELECT sum(n) / 2 FROM (SELECT n FROM t UNION ALL TABLE gone) s`,
	},
	{
		name:   "insert_missing",
		schema: `CREATE TABLE tag (name text PRIMARY KEY); CREATE TABLE log (id int)`,
		turn: `BEGIN
			INSERT INTO tag SELECT unnest(ARRAY['$k', '$h', 'x$n']) ON CONFLICT DO NOTHING
			INSERT INTO log VALUES ($n)
			COMMIT`,
		others: []string{`DELETE FROM tag WHERE name = '$k'`},
		kept:   `SELECT id FROM log JOIN tag ON name = 'x' || id`,
	},
	{
		name: "parent_and_child",
		schema: `CREATE TABLE parent (id int PRIMARY KEY); CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent ON DELETE SET NULL);
			CREATE TABLE pet (parent int REFERENCES parent ON DELETE CASCADE); INSERT INTO parent VALUES (1), (2)`,
		turn: `BEGIN
			INSERT INTO child VALUES ($n, $k)
			COMMIT`,
		others: []string{`INSERT INTO parent VALUES ($k) ON CONFLICT DO NOTHING`, `INSERT INTO pet VALUES ($k)`, `BEGIN
			DELETE FROM parent WHERE id = $k
			COMMIT`},
		allowed: "23503", kept: `SELECT id FROM child`,
		holds: `SELECT NOT EXISTS (SELECT parent FROM child WHERE parent > 0 UNION TABLE pet EXCEPT TABLE parent)`,
	},
	{
		name:   "own_keys",
		schema: `CREATE TABLE t (id text PRIMARY KEY, n int)`,
		turn: `BEGIN
			INSERT INTO t VALUES ('$n', 0)
			SELECT n FROM t WHERE id = '$n' FOR UPDATE
			UPDATE t SET n = $n WHERE id = '$n'
			COMMIT`,
		kept: `SELECT n FROM t`,
	},
	{
		name: "bookings",
		schema: `CREATE TABLE booking (room int4range, during int4range, EXCLUDE USING gist (room WITH =, during WITH &&));
			CREATE TABLE asked (id int)`,
		turn: `BEGIN
			INSERT INTO booking VALUES (int4range(0, $k), int4range($h, $h + 2)) ON CONFLICT DO NOTHING
			INSERT INTO asked VALUES ($n)
			COMMIT`,
		others: []string{`BEGIN
			DELETE FROM booking WHERE room = int4range(0, $k) AND during @> $h
			COMMIT`},
		kept:  `TABLE asked`,
		holds: `SELECT count(*) = 0 FROM booking a JOIN booking b ON a.room = b.room AND a.during && b.during AND a.ctid <> b.ctid`,
	},
	{
		name:   "savepoints",
		schema: `CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t SELECT i, 0 FROM generate_series(1, 8) i`,
		turn: `BEGIN
			SAVEPOINT s
			UPDATE t SET n = n + 100 WHERE id = $h
			ROLLBACK TO s
			UPDATE t SET n = n + 1 WHERE id = $k
			COMMIT`,
		count: `SELECT sum(n) FROM t`,
	},

	// Queues.
	{
		name:   "queue_by_query",
		schema: `CREATE TABLE job (id bigserial PRIMARY KEY, n int); CREATE TABLE done (n int PRIMARY KEY)`,
		turn:   `INSERT INTO job (n) VALUES ($n)`,
		others: []string{`BEGIN
			SELECT n FROM job ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED
			then INSERT INTO done VALUES ($r)
			then DELETE FROM job WHERE n = $r
			COMMIT`},
		kept: `SELECT n FROM job UNION ALL TABLE done`,
	},
	{
		name:   "queue_by_update",
		schema: `CREATE TABLE job (id int PRIMARY KEY, runs int DEFAULT 0); CREATE TABLE done (id int PRIMARY KEY)`,
		turn:   `INSERT INTO job VALUES ($n)`,
		others: []string{`UPDATE job SET runs = runs + 1 WHERE id = (SELECT id FROM job WHERE runs = 0 ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id
			then INSERT INTO done VALUES ($r)`, `WITH next AS (SELECT id FROM job WHERE runs = 0 ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED) ` +
			`UPDATE job SET runs = runs + 1 FROM next WHERE job.id = next.id`},
		kept: `SELECT id FROM job`, holds: `SELECT max(runs) <= 1 FROM job`,
	},
}
