-- What wal2json and pgoutput send.
CREATE SCHEMA plugins;
SET search_path = plugins;
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE DOMAIN small AS int CHECK (VALUE < 10);
CREATE TABLE t (id int PRIMARY KEY, t text NOT NULL DEFAULT 'x', n numeric(6,2), f float8, b bool, y bytea, j jsonb, a text[], m mood, s small, g int GENERATED ALWAYS AS (id + 1) STORED);
CREATE TABLE whole (a int, b varchar(5));
ALTER TABLE whole REPLICA IDENTITY FULL;
CREATE TABLE keyless (a int);
CREATE TABLE parted (id int PRIMARY KEY, v text) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (10);
CREATE TABLE high (v text, id int NOT NULL);
ALTER TABLE parted ATTACH PARTITION high FOR VALUES FROM (10) TO (20);
CREATE PUBLICATION plugins_tables FOR TABLE t, whole, parted;
CREATE PUBLICATION plugins_root FOR TABLE parted WHERE (id <> 3) WITH (publish_via_partition_root);
CREATE PUBLICATION plugins_some FOR TABLE t (id, t) WHERE (id > 1), whole WHERE (b LIKE 'a%');
CREATE PUBLICATION plugins_other FOR TABLE whole WHERE (a = 2);
CREATE PUBLICATION plugins_inserts FOR TABLES IN SCHEMA plugins WITH (publish = 'insert');
SELECT slot_name FROM pg_create_logical_replication_slot('plugins_json', 'wal2json');
SELECT slot_name FROM pg_create_logical_replication_slot('plugins_output', 'pgoutput');

INSERT INTO t VALUES (1, E'a"\\\n/é', 1.5, 'Infinity', true, '\x01ff', '{"k": "v"}', '{a,"b c"}', 'sad', 3);
BEGIN;
INSERT INTO whole VALUES (1, 'a'), (2, NULL);
INSERT INTO keyless VALUES (1);
SELECT pg_logical_emit_message(true, 'p', 'within') IS NOT NULL;
UPDATE t SET id = 2, f = 1e20, y = NULL;
COMMIT;
SELECT pg_logical_emit_message(false, 'q', 'alone') IS NOT NULL;
UPDATE t SET n = NULL;
UPDATE whole SET b = CASE WHEN b IS NULL THEN 'ab' ELSE 'b' END;
DELETE FROM whole WHERE a = 2;
INSERT INTO parted VALUES (1, 'a'), (3, 'hidden');
UPDATE parted SET id = 11 WHERE id = 1;
ALTER TABLE t ADD late int;
DELETE FROM t;
TRUNCATE parted, whole;

-- PostgreSQL also sends transactions without changes: those of DDL, and of other sessions. wal2json may put a stray comma before a lone message.
CREATE FUNCTION pg_temp.json(VARIADIC options text[]) RETURNS SETOF text LANGUAGE sql AS $$
  SELECT replace(data, '[,', '[') FROM pg_logical_slot_peek_changes('plugins_json', NULL, NULL, VARIADIC options)
  WHERE data !~ '^{\s*"change": ?\[\s*\]\s*}$' AND data !~ '^{"action":"[BC]"}$' $$;
SELECT pg_temp.json('include-xids', '0');
SELECT pg_temp.json('pretty-print', '1', 'add-tables', 'plugins.whole', 'filter-msg-prefixes', 'p,q');
SELECT pg_temp.json('include-schemas', '0', 'include-types', '0', 'filter-tables', '*.whole,plugins.t');
SELECT pg_temp.json('include-typmod', '0', 'include-not-null', '1', 'include-pk', '1', 'include-column-positions', '1', 'add-tables', 'plugins.t');
SELECT pg_temp.json('format-version', '2');
SELECT pg_temp.json('format-version', '2', 'include-pk', '1', 'include-not-null', '1', 'include-column-positions', '1', 'actions', 'update,truncate', 'add-msg-prefixes', 'q');
SELECT pg_temp.json('format-version', '2', 'include-types', '0', 'include-schemas', '0', 'include-transaction', '0', 'add-tables', 'plugins.low');
SELECT pg_temp.json('format-version', '3');
SELECT pg_temp.json('nonsense', '1');

-- A message of pgoutput without what differs between servers: LSNs, times, ids of transactions, and OIDs that are not built in.
-- PostgreSQL repeats the descriptions of tables and types whenever its cache forgets them, and adds those of partitions to their root's.
CREATE FUNCTION pg_temp.output(VARIADIC options text[]) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
  m bytea;
  o record;
  line text;
  described text[] := '{}';
BEGIN
  FOR m IN SELECT data FROM pg_logical_slot_peek_binary_changes('plugins_output', NULL, NULL, VARIADIC '{proto_version,1}' || options) LOOP
    line := CASE chr(get_byte(m, 0)) WHEN 'B' THEN 'B' || length(m) WHEN 'C' THEN 'C' || length(m)
      WHEN 'M' THEN encode(overlay(m PLACING '' FROM 3 FOR 8), 'escape') ELSE encode(m, 'escape') END;
    FOR o IN SELECT oid, relname AS name FROM pg_class WHERE relnamespace = 'plugins'::regnamespace
        UNION ALL SELECT oid, typname FROM pg_type WHERE typnamespace = 'plugins'::regnamespace LOOP
      line := replace(line, encode(int4send(o.oid::int), 'escape'), '<' || o.name || '>');
    END LOOP;
    CONTINUE WHEN line = ANY (described) OR line ~ '^R<(low|high)>' AND options[2] = 'plugins_root';
    IF line ~ '^[RY]' THEN described := described || line; END IF;
    RETURN NEXT regexp_replace(replace(line, '\000', '.'), '[[:cntrl:]]', '^', 'g');
  END LOOP;
END $$;
SELECT pg_temp.output('publication_names', 'plugins_tables', 'messages', 'true');
SELECT pg_temp.output('publication_names', 'plugins_root');
SELECT pg_temp.output('publication_names', 'plugins_some', 'binary', 'true');
SELECT pg_temp.output('publication_names', 'plugins_some, "plugins_other"');
SELECT pg_temp.output('publication_names', 'plugins_inserts');
\set VERBOSITY terse
SELECT pg_temp.output('publication_names', 'plugins_none');
SELECT pg_temp.output('binary', 'true');
SELECT * FROM pg_logical_slot_peek_changes('plugins_output', NULL, NULL, 'proto_version', '1', 'publication_names', 'plugins_root');

-- A long value that an UPDATE leaves alone is not sent.
CREATE TABLE docs (id int PRIMARY KEY, n int, body text);
ALTER TABLE docs ALTER body SET STORAGE EXTERNAL;
CREATE PUBLICATION plugins_docs FOR TABLE docs;
INSERT INTO docs VALUES (1, 0, repeat('x', 3000)), (2, 0, 'short');
SELECT slot_name FROM unnest('{plugins_json,plugins_output}'::name[]) n, pg_replication_slot_advance(n, pg_current_wal_lsn());
SELECT slot_name FROM pg_create_logical_replication_slot('plugins_lines', 'test_decoding');
UPDATE docs SET n = 1;
ALTER TABLE docs REPLICA IDENTITY FULL;
ALTER PUBLICATION plugins_docs SET TABLE docs WHERE (n > 1 AND body LIKE 'x%');
UPDATE docs SET n = 2 WHERE id = 1;
UPDATE docs SET n = 3 WHERE id = 1;
SELECT regexp_replace(m, 'xx+', 'x…', 'g') FROM pg_temp.output('publication_names', 'plugins_docs') m;
SELECT regexp_replace(m, 'xx+', 'x…', 'g') FROM pg_temp.json('format-version', '2', 'include-transaction', '0', 'include-types', '0') m;
SELECT regexp_replace(data, 'xx+', 'x…', 'g') FROM pg_logical_slot_peek_changes('plugins_lines', NULL, NULL) WHERE data LIKE 'table%';
SELECT pg_drop_replication_slot('plugins_lines');
DROP PUBLICATION plugins_docs;

SELECT pg_drop_replication_slot('plugins_json'), pg_drop_replication_slot('plugins_output');
DROP PUBLICATION plugins_tables, plugins_root, plugins_some, plugins_other, plugins_inserts;
SET client_min_messages = warning;
DROP SCHEMA plugins CASCADE;
