-- What integration/generated has found in definitions, and in statements over views.
CREATE SCHEMA tr_generated_definitions;
SET search_path TO tr_generated_definitions;
CREATE TABLE t (id int PRIMARY KEY, a int, b text, c int, z timestamptz);
INSERT INTO t VALUES (1, 2, 'x', 3), (2, 2, 'Y', 4);
-- A view depends on no column for a whole row.
CREATE VIEW whole AS SELECT id, to_jsonb(t) AS j, t::text AS s, (t).c, (SELECT json_agg(u) FROM t u WHERE u.id = t.id) FROM t;
CREATE MATERIALIZED VIEW kept AS SELECT u::text FROM t u;
ALTER TABLE t DROP a;
ALTER TABLE t ALTER b TYPE varchar;
SELECT * FROM whole ORDER BY id;
REFRESH MATERIALIZED VIEW kept;
SELECT * FROM kept ORDER BY 1;
ALTER TABLE t DROP c;
CREATE VIEW field AS SELECT (s.r).z FROM (SELECT t AS r FROM t) s;
ALTER TABLE t DROP z;
-- A strict function of NULL is a constant.
CREATE INDEX ON t (extract(hour FROM NULL::timestamptz));
CREATE INDEX ON t (id) WHERE to_char(z, lower(NULL)) IS NULL;
ALTER TABLE t ADD g text GENERATED ALWAYS AS (to_char(z, NULL)) STORED;
CREATE INDEX ON t (concat(z, NULL));
INSERT INTO t (id, z) VALUES (3, '2020-01-01') RETURNING g;
-- A constant column of a view belongs to the view's row all the same.
CREATE VIEW constant AS SELECT id, b, lower('A') AS k, 1 AS one FROM t;
UPDATE constant v SET b = b RETURNING (SELECT max(v.k) FROM t);
DELETE FROM constant v WHERE (SELECT sum(one) FROM t) = 0;
UPDATE constant v SET b = b WHERE id = 1 RETURNING (SELECT sum(one + u.id) FROM t u);
-- Keys with sub-queries, one within the other.
SELECT (SELECT (SELECT (SELECT (SELECT (SELECT (WITH w AS (SELECT id FROM t) SELECT min(id) FROM w) FROM t WHERE id = 1 ORDER BY 1 FETCH FIRST ROW WITH TIES)
  FROM t WHERE id = 1 ORDER BY 1 FETCH FIRST ROW WITH TIES) FROM t WHERE id = 1 ORDER BY 1 FETCH FIRST ROW WITH TIES)
  FROM t WHERE id = 1 ORDER BY 1 FETCH FIRST ROW WITH TIES) FROM t WHERE id = 1 ORDER BY 1 FETCH FIRST ROW WITH TIES) AS m;
SELECT DISTINCT ON ((SELECT u.id / 2 FROM t u WHERE u.id = t.id)) id FROM t ORDER BY (SELECT u.id / 2 FROM t u WHERE u.id = t.id), id DESC;
SELECT id FROM t ORDER BY (SELECT u.b FROM t u WHERE u.id = t.id) COLLATE "en-x-icu" FETCH FIRST ROW WITH TIES;
SET client_min_messages TO warning;
DROP SCHEMA tr_generated_definitions CASCADE;
