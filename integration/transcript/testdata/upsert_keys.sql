-- ON CONFLICT finds keys whose NULLs are equal, and constant ones.
CREATE SCHEMA upsert_keys;
SET search_path = upsert_keys;
CREATE TABLE t (a int, b text, raw bytea, n int DEFAULT 0, UNIQUE NULLS NOT DISTINCT (a, b, raw));
INSERT INTO t VALUES (1, NULL, NULL), (NULL, '', ''), (NULL, NULL, NULL);
INSERT INTO t VALUES (1, NULL, NULL), (NULL, '', NULL), (NULL, '', '') ON CONFLICT (raw, a, b) DO UPDATE SET n = t.n + 1 RETURNING *;
INSERT INTO t VALUES (NULL), (2), (2) ON CONFLICT (a, b, raw) DO NOTHING RETURNING *;
INSERT INTO t VALUES (NULL) ON CONFLICT ON CONSTRAINT t_a_b_raw_key DO UPDATE SET n = 7 WHERE t.n = 0 RETURNING *;
INSERT INTO t VALUES (3), (3) ON CONFLICT (a, b, raw) DO UPDATE SET n = 1;
CREATE TRIGGER unchanged BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
INSERT INTO t VALUES (NULL), (4) ON CONFLICT (a, b, raw) DO UPDATE SET n = 8 RETURNING *;

CREATE TABLE words (w text COLLATE "en-x-icu", amount numeric, alive bool);
CREATE UNIQUE INDEX ON words (lower(w), amount DESC) NULLS NOT DISTINCT WHERE alive;
INSERT INTO words VALUES ('A', 1.0, true), (NULL, NULL, true);
INSERT INTO words VALUES ('a', 1.00, true), (NULL, NULL, true), (NULL, NULL, false)
	ON CONFLICT (lower(w), amount) WHERE alive DO UPDATE SET amount = 5 RETURNING *;

CREATE TABLE parts (k int, a int, n int, UNIQUE NULLS NOT DISTINCT (k, a)) PARTITION BY HASH (k);
CREATE TABLE part PARTITION OF parts FOR VALUES WITH (MODULUS 1, REMAINDER 0);
INSERT INTO parts VALUES (1, NULL, 1);
INSERT INTO parts VALUES (1, NULL, 2) ON CONFLICT (k, a) DO UPDATE SET n = excluded.n RETURNING *;

CREATE TABLE single (n int);
CREATE UNIQUE INDEX ON single ((true));
CREATE UNIQUE INDEX ON single (('only'::text));
INSERT INTO single VALUES (1) ON CONFLICT ((true)) DO UPDATE SET n = excluded.n;
INSERT INTO single VALUES (2) ON CONFLICT ((true)) DO UPDATE SET n = excluded.n RETURNING n;
INSERT INTO single VALUES (3) ON CONFLICT (('only'::text)) DO NOTHING;
CREATE FUNCTION same(int) RETURNS text IMMUTABLE RETURN 'same';
CREATE INDEX ON single (same(n));
TABLE single;
SET client_min_messages = warning;
DROP SCHEMA upsert_keys CASCADE;
