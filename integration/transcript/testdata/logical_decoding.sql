-- Slots, and what test_decoding makes of each way in which rows change.
CREATE SCHEMA decoding;
SET search_path = decoding;
CREATE VIEW changes AS SELECT data FROM pg_logical_slot_get_changes('decoding', NULL, NULL, 'include-xids', '0', 'skip-empty-xacts', '1');
SELECT slot_name FROM pg_create_logical_replication_slot('decoding', 'test_decoding');
SELECT pg_create_logical_replication_slot('decoding', 'test_decoding');
SELECT pg_create_logical_replication_slot('Bad name', 'test_decoding');
SELECT pg_create_logical_replication_slot('', 'test_decoding');
SELECT slot_name, plugin, slot_type, temporary, active, active_pid, wal_status, two_phase, database = current_database() AS here,
  confirmed_flush_lsn <= pg_current_wal_lsn() AS behind FROM pg_replication_slots WHERE slot_name = 'decoding';
SELECT pg_drop_replication_slot('nothing');
SELECT * FROM pg_logical_slot_get_changes('nothing', NULL, NULL);
SELECT * FROM pg_logical_slot_get_changes('decoding', NULL, NULL, 'nonsense', '1');
SELECT * FROM pg_logical_slot_get_changes('decoding', NULL, NULL, 'include-xids', 'perhaps');
SELECT * FROM pg_logical_slot_get_changes('decoding', NULL, NULL, 'include-xids');
SHOW wal_level;

CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TABLE kinds (id serial PRIMARY KEY, t text, v varchar(9), n numeric(6,2), f float8, b bool, d date, z timestamptz, j jsonb, a int[],
  u uuid, y bytea, m mood, bits bit(3), "Odd name" interval, twice int GENERATED ALWAYS AS (id * 2) STORED);
INSERT INTO kinds (t, v, n, f, b, d, z, j, a, u, y, m, bits, "Odd name") VALUES ('it''s', 'v', 1.5, 0.1, true, '2020-02-03', '2020-02-03 04:05:06+00', '{"a": [1]}',
  '{1,NULL}', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '\x00ff', 'glad', B'101', '1 day 2 s');
INSERT INTO kinds DEFAULT VALUES;
UPDATE kinds SET f = 'NaN', b = false WHERE id = 2;
UPDATE kinds SET id = 7 WHERE id = 2;
UPDATE kinds SET t = t WHERE id = 7;
DELETE FROM kinds WHERE id = 7;
SELECT count(*) FROM pg_logical_slot_peek_changes('decoding', NULL, NULL, 'skip-empty-xacts', '1');
SELECT data FROM pg_logical_slot_get_changes('decoding', NULL, 1, 'include-xids', '0', 'skip-empty-xacts', '1');
TABLE changes;
TABLE changes;

-- Replica identities.
CREATE TABLE keyless (a int, b text);
CREATE TABLE whole (a int, b text);
ALTER TABLE whole REPLICA IDENTITY FULL;
CREATE TABLE indexed (id int PRIMARY KEY, code text NOT NULL, c int);
CREATE UNIQUE INDEX indexed_code ON indexed (code);
ALTER TABLE indexed REPLICA IDENTITY USING INDEX indexed_code;
CREATE TABLE bare (id int PRIMARY KEY, c int);
ALTER TABLE bare REPLICA IDENTITY NOTHING;
CREATE TABLE pair (a text, b bigint, c int, PRIMARY KEY (a, b));
BEGIN;
INSERT INTO keyless VALUES (1, 'a');
INSERT INTO whole VALUES (1, NULL), (2, 'b');
INSERT INTO indexed VALUES (1, 'x', 0);
INSERT INTO bare VALUES (1, 0);
INSERT INTO pair VALUES ('a', 1, 0);
COMMIT;
UPDATE keyless SET a = 2;
UPDATE whole SET b = 'c' WHERE a = 1;
UPDATE indexed SET id = 2;
UPDATE indexed SET code = 'y';
UPDATE bare SET id = 2;
UPDATE pair SET c = 1;
UPDATE pair SET b = 2;
DELETE FROM keyless;
DELETE FROM whole WHERE a = 1;
DELETE FROM indexed;
DELETE FROM bare;
DELETE FROM pair;
TABLE changes;

-- Transactions.
CREATE TABLE t (id int PRIMARY KEY, v text UNIQUE DEFERRABLE);
BEGIN;
INSERT INTO t VALUES (1, 'a'), (2, 'b');
SAVEPOINT s;
INSERT INTO t VALUES (3, 'undone');
ROLLBACK TO s;
UPDATE t SET v = 'c' WHERE id = 2;
INSERT INTO keyless VALUES (5, 'between');
INSERT INTO t VALUES (4, 'd');
DELETE FROM t WHERE id = 4;
COMMIT;
BEGIN;
INSERT INTO t VALUES (9, 'undone');
ROLLBACK;
INSERT INTO t VALUES (8, 'fails'), (1, 'fails too');
UPDATE t SET v = CASE v WHEN 'a' THEN 'c' ELSE 'a' END;
BEGIN;
INSERT INTO t VALUES (5, 'prepared');
PREPARE TRANSACTION 'decoding';
INSERT INTO t VALUES (6, 'earlier');
COMMIT PREPARED 'decoding';
CREATE TABLE counted (id int PRIMARY KEY, n int);
INSERT INTO counted VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET n = counted.n + 1;
INSERT INTO counted VALUES (1, 0), (2, 0) ON CONFLICT (id) DO UPDATE SET n = counted.n + 1;
INSERT INTO counted VALUES (1, 0) ON CONFLICT DO NOTHING;
MERGE INTO counted c USING (VALUES (1), (2), (3)) s (id) ON c.id = s.id
  WHEN MATCHED AND c.id = 1 THEN DELETE WHEN MATCHED THEN UPDATE SET n = 9 WHEN NOT MATCHED THEN INSERT VALUES (s.id, 3);
COPY counted FROM STDIN;
10	1
11	\N
\.
CREATE TABLE swapped (id int PRIMARY KEY DEFERRABLE, v text);
ALTER TABLE swapped REPLICA IDENTITY FULL;
INSERT INTO swapped VALUES (1, 'a'), (2, 'b');
UPDATE swapped SET id = 3 - id;
TABLE changes;

-- Triggers, cascades and partitions.
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent ON DELETE CASCADE ON UPDATE CASCADE);
CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO keyless VALUES (NEW.id, TG_OP); RETURN NEW; END $$;
CREATE TRIGGER audit AFTER INSERT ON parent FOR EACH ROW EXECUTE FUNCTION audit();
INSERT INTO parent VALUES (1);
INSERT INTO child VALUES (1, 1);
UPDATE parent SET id = 2;
DELETE FROM parent;
CREATE TABLE parted (id int PRIMARY KEY, v text) PARTITION BY RANGE (id);
CREATE TABLE parted_low PARTITION OF parted FOR VALUES FROM (0) TO (10);
CREATE TABLE parted_high (v text, id int NOT NULL);
ALTER TABLE parted ATTACH PARTITION parted_high FOR VALUES FROM (10) TO (20);
INSERT INTO parted VALUES (1, 'a');
UPDATE parted SET id = 11;
TRUNCATE parted;
TRUNCATE kinds, keyless RESTART IDENTITY;
TABLE changes;

-- DDL gives no changes, and the changes around it have the columns of their moment.
CREATE UNLOGGED TABLE unlogged (id int);
CREATE TEMPORARY TABLE passing (id int);
INSERT INTO unlogged VALUES (1);
INSERT INTO passing VALUES (1);
BEGIN;
CREATE TABLE shaped (id int PRIMARY KEY, a text);
INSERT INTO shaped VALUES (1, 'a');
ALTER TABLE shaped ADD b int DEFAULT 5;
INSERT INTO shaped VALUES (2, 'b');
ALTER TABLE shaped DROP a;
UPDATE shaped SET b = 6 WHERE id = 1;
ALTER TABLE shaped ALTER b TYPE text;
ALTER TABLE shaped ADD c float8 DEFAULT floor(random());
ALTER TABLE shaped RENAME TO renamed;
INSERT INTO renamed VALUES (3, 'c');
COMMIT;
CREATE TABLE made AS SELECT 1 AS one;
UPDATE renamed SET b = 'd' WHERE id = 2;
DROP TABLE renamed;
TABLE changes;

-- Messages.
SELECT pg_logical_emit_message(false, 'alone', 'at once') IS NOT NULL;
BEGIN;
INSERT INTO counted VALUES (20, 0);
SELECT pg_logical_emit_message(true, 'within', 'later') IS NOT NULL;
INSERT INTO counted VALUES (21, 0);
COMMIT;
BEGIN;
SELECT pg_logical_emit_message(true, 'within', 'undone') IS NOT NULL;
ROLLBACK;
INSERT INTO counted VALUES (22, 0) RETURNING pg_logical_emit_message(true, 'within', 'bytes'::bytea) IS NULL;
TABLE changes;

-- Large transactions.
CREATE VIEW summary AS SELECT substring(data FROM '^[^:]*(?:: [A-Z]+)?') AS what, count(*), md5(string_agg(data, '' ORDER BY data)) FROM changes GROUP BY 1 ORDER BY 1;
CREATE TABLE large (id int PRIMARY KEY, v text);
INSERT INTO large SELECT i, repeat('x', 100) FROM generate_series(1, 30000) i;
TABLE summary;
UPDATE large SET v = v || id;
DELETE FROM large WHERE id % 3 = 0;
TABLE summary;
BEGIN;
TRUNCATE large;
INSERT INTO large SELECT i, repeat('y', 100) FROM generate_series(1, 30000) i;
COMMIT;
TABLE summary;

-- A slot moves on without reading, and only forward.
DELETE FROM large;
SELECT slot_name FROM pg_replication_slot_advance('decoding', pg_current_wal_lsn());
TABLE changes;
BEGIN;
INSERT INTO counted VALUES (30, 0);
SELECT pg_create_logical_replication_slot('decoding_late', 'test_decoding');
ROLLBACK;
SELECT slot_name FROM pg_create_logical_replication_slot('decoding_temporary', 'test_decoding', true);
SELECT temporary, active, active_pid = pg_backend_pid() AS mine FROM pg_replication_slots WHERE slot_name = 'decoding_temporary';
SELECT pg_drop_replication_slot('decoding_temporary');

CREATE ROLE decoding_plain;
SET ROLE decoding_plain;
SELECT pg_create_logical_replication_slot('decoding_plain', 'test_decoding');
SELECT * FROM pg_logical_slot_get_changes('decoding', NULL, NULL);
SELECT pg_drop_replication_slot('decoding');
RESET ROLE;
DROP ROLE decoding_plain;

SELECT pg_drop_replication_slot('decoding');
SET client_min_messages = warning;
DROP SCHEMA decoding CASCADE;
