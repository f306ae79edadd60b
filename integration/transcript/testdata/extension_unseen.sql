-- A definition does not mean the operators of an extension that the search path did not have when it was made.
CREATE SCHEMA tr_unseen;
CREATE SCHEMA tr_unseen_ext;
CREATE EXTENSION citext SCHEMA tr_unseen_ext;
CREATE EXTENSION intarray SCHEMA tr_unseen_ext;
SET search_path TO tr_unseen;
CREATE TABLE t (a tr_unseen_ext.citext, b tr_unseen_ext.citext, n int[]);
INSERT INTO t VALUES ('a', 'A', '{1,NULL}');
CREATE VIEW v AS SELECT a = b AS equal, a OPERATOR(tr_unseen_ext.=) b AS named, a IN ('A', 'B') AS listed, a IN (SELECT b FROM t) AS among, a LIKE 'A%' AS alike,
  nullif(a, b), a IS DISTINCT FROM b AS differs, CASE a WHEN b THEN 1 WHEN 'A' THEN 2 END AS chosen, (a, 1) > (b, 1) AS later, n @> '{1}' AS has FROM t;
CREATE VIEW joined AS SELECT count(*) FROM t JOIN (SELECT b AS a FROM t) u USING (a);
CREATE MATERIALIZED VIEW kept AS SELECT a = b AS equal FROM t;
CREATE VIEW writable AS SELECT a, b FROM t WHERE a <> b WITH CHECK OPTION;
CREATE TABLE log (equal bool);
CREATE RULE logs AS ON UPDATE TO t DO ALSO INSERT INTO log VALUES (new.a = new.b);
CREATE TABLE checked (a tr_unseen_ext.citext, b tr_unseen_ext.citext, CHECK (a <> b), CHECK (CASE a WHEN b THEN false ELSE nullif(a, b) IS NOT NULL END),
  CHECK (a IS DISTINCT FROM b AND a NOT IN (b, 'A') AND a NOT IN ('A', 'B') AND (a, 1) <> (b, 1)));
CREATE TABLE policed AS TABLE t;
CREATE POLICY differs ON policed USING (a <> b);
ALTER TABLE policed ENABLE ROW LEVEL SECURITY;
CREATE ROLE tr_unseen;
GRANT USAGE ON SCHEMA tr_unseen TO tr_unseen;
GRANT SELECT ON policed TO tr_unseen;
SET search_path TO tr_unseen, tr_unseen_ext;
CREATE VIEW seen AS SELECT a = b AS equal, (SELECT equal FROM v) AS below, nullif(a, b) FROM t;
TABLE v;
TABLE joined;
REFRESH MATERIALIZED VIEW kept;
TABLE kept;
UPDATE t SET n = n;
TABLE log;
INSERT INTO checked VALUES ('a', 'A');
SET ROLE tr_unseen;
TABLE policed;
RESET ROLE;
SELECT pg_get_viewdef('kept'), pg_get_viewdef('writable');
-- Nor after its text is made anew.
ALTER TABLE t RENAME b TO c;
ALTER TABLE t RENAME TO s;
TABLE v;
TABLE joined;
SET search_path TO tr_unseen;
CREATE VIEW above AS SELECT seen.equal, a = c AS own FROM seen, s;
TABLE seen;
TABLE above;
INSERT INTO writable VALUES ('b', 'B');
SET client_min_messages TO warning;
DROP SCHEMA tr_unseen, tr_unseen_ext CASCADE;
DROP ROLE tr_unseen;
