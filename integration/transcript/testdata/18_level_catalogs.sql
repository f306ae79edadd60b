SET client_min_messages = notice;
CREATE SCHEMA level_catalogs;
SET search_path = level_catalogs;
SELECT current_setting('server_version_num')::int / 10000 AS major, version() LIKE 'PostgreSQL 18.%' AS says_so;
SELECT setting::int / 10000 AS major FROM pg_settings WHERE name = 'server_version_num';
SHOW lc_collate;
SHOW debug_parallel_query;
SET enable_presorted_aggregate = off;
SELECT SYSTEM_USER IS NULL AS trusted;
-- Every table and view has the columns of version 18
SELECT relname, md5(string_agg(attname || ' ' || format_type(atttypid, NULL), ',' ORDER BY attnum)), relnatts
  FROM pg_class c JOIN pg_attribute ON attrelid = c.oid
  WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind IN ('r', 'v') AND attnum > 0 AND relname LIKE 'pg\_%' GROUP BY 1, 3 ORDER BY 1;
SELECT pg_get_indexdef('pg_attribute_relid_attnum_index'::regclass), indkey FROM pg_index WHERE indexrelid = 'pg_attribute_relid_attnum_index'::regclass;
SELECT daticulocale FROM pg_database;
SELECT datlocale, daticurules, dathasloginevt FROM pg_database WHERE datname = 'template0';
SELECT checkpoints_timed FROM pg_stat_bgwriter;
SELECT num_timed >= 0 AS counted FROM pg_stat_checkpointer;
SELECT count(reads) >= 0 AS there FROM pg_stat_io;
CREATE TABLE t (a int, b text);
ALTER TABLE t ALTER b SET STATISTICS 5;
CREATE STATISTICS s ON a, b FROM t;
SELECT attname, attstattarget, pg_typeof(attstattarget), to_json(a) ->> 'attstattarget' AS in_row FROM pg_attribute a WHERE attrelid = 't'::regclass AND attnum > 0 ORDER BY attnum;
SELECT stxstattarget FROM pg_statistic_ext WHERE stxrelid = 't'::regclass;
SELECT relallfrozen FROM pg_class WHERE oid = 't'::regclass;
SELECT n_tup_newpage_upd, total_vacuum_time FROM pg_stat_user_tables WHERE relid = 't'::regclass;
CREATE VIEW targets AS SELECT attname, attstattarget FROM pg_attribute WHERE attrelid = 't'::regclass AND attnum > 0;
SELECT * FROM targets ORDER BY 1;
SELECT pg_get_viewdef('targets');
SELECT 'uuidv7(interval)'::regprocedure, count(*) FROM pg_proc WHERE proname = 'uuidv7';
CREATE SEQUENCE numbers;
SELECT * FROM pg_get_sequence_data('numbers');
SELECT nextval('numbers');
SELECT d.* FROM pg_sequence, pg_get_sequence_data(seqrelid) d WHERE seqrelid = 'numbers'::regclass;
CREATE TABLE sent (a int, b int GENERATED ALWAYS AS (a + 1) STORED, c int);
SET client_min_messages = error;
CREATE PUBLICATION level_catalogs FOR TABLE sent, t (a);
SET client_min_messages = notice;
-- What a subscriber of version 18 asks
SELECT DISTINCT c.relname, gpt.attrs FROM pg_class c JOIN (SELECT (pg_get_publication_tables(VARIADIC array_agg(pubname::text))).*
  FROM pg_publication WHERE pubname IN ('level_catalogs')) AS gpt ON gpt.relid = c.oid ORDER BY 1;
SELECT relid::regclass, attrs FROM pg_publication p, LATERAL pg_get_publication_tables(p.pubname) gpt WHERE p.pubname = 'level_catalogs' ORDER BY relid;
SELECT tablename, attnames FROM pg_publication_tables WHERE pubname = 'level_catalogs' ORDER BY 1;
\dRp+ level_catalogs
DROP PUBLICATION level_catalogs;
\d
\d+ t
\dX
\df uuidv4
SET client_min_messages = warning;
DROP SCHEMA level_catalogs CASCADE;
-- Further input of versions 16 and 17
SELECT p::jsonpath FROM unnest('{0x1F,0o17,-0b101,1_000,1_000.000_5,.000_5,1_0e0_1,$[0x1 to 1_0],$.a + 0X1e,$.a1_0,1.5e1}'::text[]) p;
SELECT pg_input_is_valid(p, 'jsonpath') FROM unnest('{0x,0x_1,1__0,1_,1_.5,0b2,0x1g,0_1}'::text[]) p;
SELECT '+infinity'::date, '+infinity'::timestamptz, '+infinity'::interval;
CREATE TEMP TABLE methodical (n int);
ALTER TABLE methodical SET ACCESS METHOD DEFAULT;
