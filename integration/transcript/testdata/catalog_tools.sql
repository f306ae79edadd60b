-- What administration tools ask when they connect, and about indexes and privileges.
CREATE SCHEMA catalog_tools;
SET search_path = catalog_tools;
SELECT CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() ELSE false END, pg_collation_actual_version(950);
SELECT pg_get_wal_replay_pause_state();
SELECT amname, array_agg(has ORDER BY n) FROM pg_am, unnest('{can_order, can_unique, CAN_MULTI_COL, can_exclude, can_include, asc}'::text[]) WITH ORDINALITY p(name, n)
  CROSS JOIN pg_indexam_has_property(oid, name) has WHERE oid < 16384 GROUP BY 1 ORDER BY 1;
CREATE TABLE t (id int PRIMARY KEY, a int[], r int4range);
CREATE INDEX ON t USING hash (id);
CREATE INDEX ON t USING gin (a);
CREATE INDEX ON t USING gist (r);
SELECT relname, ARRAY(SELECT pg_index_has_property(oid, p) FROM unnest('{clusterable, index_scan, bitmap_scan, backward_scan, can_order}'::text[]) p)
  FROM pg_class WHERE relnamespace = 'catalog_tools'::regnamespace ORDER BY 1;
GRANT SELECT, INSERT ON t TO PUBLIC;
SELECT p, relacl @> makeaclitem(0, relowner, p, false), relacl @> makeaclitem(0, relowner, p, true), makeaclitem(0, 10, p, true),
  makeaclitem(0, 10, p, false) = '=r/postgres', (SELECT count(*) FROM unnest(relacl) item WHERE item = ANY (acldefault('r', relowner)))
  FROM pg_class, unnest('{select, UPDATE}'::text[]) p WHERE oid = 't'::regclass ORDER BY 1;
SELECT makeaclitem(0, 10, 'row', false);
SET client_min_messages = warning;
DROP SCHEMA catalog_tools CASCADE;
