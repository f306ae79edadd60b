-- Replication origins, and what output plugins make of them.
CREATE SCHEMA replayed;
SET search_path = replayed;
CREATE TABLE t (id int PRIMARY KEY);
SELECT pg_replication_origin_create('pg_mine');
SELECT pg_replication_origin_create('east'), pg_replication_origin_create('west');
SELECT pg_replication_origin_create('east');
SELECT pg_replication_origin_oid('west'), pg_replication_origin_oid('north');
TABLE pg_replication_origin;
SELECT pg_replication_origin_drop('north');
SELECT pg_replication_origin_progress('north', false);
SELECT pg_replication_origin_progress('east', false), pg_replication_origin_session_is_setup();
SELECT pg_replication_origin_session_progress(false);
SELECT pg_replication_origin_xact_setup('0/10', now());
SELECT pg_replication_origin_session_reset();
SELECT slot_name FROM pg_create_logical_replication_slot('origins', 'test_decoding');
INSERT INTO t VALUES (1);

SELECT pg_replication_origin_session_setup('east');
SELECT pg_replication_origin_session_setup('west');
BEGIN;
SELECT pg_replication_origin_xact_setup('0/AA', '2013-01-01 00:00+00');
INSERT INTO t VALUES (2);
COMMIT;
SELECT pg_replication_origin_session_progress(true), pg_replication_origin_session_is_setup();
-- It does not move with a transaction that is rolled back, and never back.
BEGIN;
SELECT pg_replication_origin_xact_setup('0/FF', now());
INSERT INTO t VALUES (3);
ROLLBACK;
SELECT pg_replication_origin_xact_setup('0/99', '2014-01-01 00:00+00');
INSERT INTO t VALUES (4);
SELECT pg_replication_origin_progress('east', true);
SELECT pg_replication_origin_xact_reset(), pg_replication_origin_session_reset();
INSERT INTO t VALUES (5);
SELECT pg_replication_origin_advance('west', '1/0');
SELECT pg_replication_origin_advance('east', '0/1');
SELECT local_id, external_id, remote_lsn FROM pg_replication_origin_status ORDER BY 1;

SELECT data FROM pg_logical_slot_peek_changes('origins', NULL, NULL, 'include-xids', '0', 'include-timestamp', '1') WHERE data LIKE 'table%' OR data LIKE '%(at 201%';
SELECT data FROM pg_logical_slot_peek_changes('origins', NULL, NULL, 'include-xids', '0', 'only-local', '1', 'skip-empty-xacts', '1');
SELECT pg_drop_replication_slot('origins');

CREATE PUBLICATION origins FOR TABLE t;
SELECT slot_name FROM pg_create_logical_replication_slot('origins', 'pgoutput');
SELECT pg_replication_origin_session_setup('west');
SELECT pg_replication_origin_xact_setup('1/2', now());
INSERT INTO t VALUES (6);
SELECT pg_replication_origin_session_reset();
SELECT chr(get_byte(data, 0)), CASE get_byte(data, 0) WHEN ascii('O') THEN data END
FROM pg_logical_slot_get_binary_changes('origins', NULL, NULL, 'proto_version', '1', 'publication_names', 'origins');
SELECT pg_drop_replication_slot('origins');

CREATE ROLE origins_plain;
SET ROLE origins_plain;
SELECT pg_replication_origin_create('mine');
TABLE pg_replication_origin_status;
SELECT count(*) FROM pg_replication_origin;
RESET ROLE;
DROP ROLE origins_plain;
SELECT pg_replication_origin_drop('east');
SELECT pg_replication_origin_create('north');
SELECT pg_replication_origin_drop('north'), pg_replication_origin_drop('west');
DROP PUBLICATION origins;
DROP SCHEMA replayed CASCADE;
