-- Works with what fill7.sql has made. Statements that must fail say so.

SELECT jobname, schedule, command FROM cron.job;
SELECT cron.unschedule('never');
ALTER DATABASE eighteen ALLOW_CONNECTIONS true;

\connect seven
DELETE FROM groups WHERE id = 2;
SELECT data FROM pg_logical_slot_get_changes('changes', NULL, NULL, 'include-xids', '0', 'skip-empty-xacts', '1');
SELECT pg_drop_replication_slot('changes');
SELECT subname, subenabled, subpublications FROM pg_subscription;
SELECT pg_replication_origin_create('elsewhere'); -- fails

SET enable_seqscan = off;
UPDATE places SET spot = '(5,5.5)', look = '[0,0,0]' WHERE id = 100;
SELECT id FROM places WHERE spot <@ box '(4,4),(6,6)' ORDER BY id;
SELECT count(*) FROM places WHERE seen BETWEEN 10 AND 19;
SELECT id FROM places ORDER BY look <-> '[0,0,0]' LIMIT 2;
SELECT count(*) FROM places TABLESAMPLE system_rows(5);
RESET enable_seqscan;
INSERT INTO prices VALUES (0.5); -- fails
SELECT tableoid::regclass, amount FROM prices ORDER BY amount;

SELECT id, compare(id, 2) FROM groups WHERE span @> 2::age;
INSERT INTO groups VALUES (3, '[-1,2)'); -- fails
SELECT opcname, amproc FROM pg_opclass JOIN pg_amproc ON amprocfamily = opcfamily WHERE opcname = 'plain_ops';

INSERT INTO sums DEFAULT VALUES RETURNING *;
INSERT INTO sums (a) VALUES (4); -- fails
INSERT INTO sums (a) VALUES (20); -- fails
INSERT INTO sums (a, c) VALUES (5, 50); -- fails
REFRESH MATERIALIZED VIEW kept;
SELECT quadruple(), (SELECT sum(twice) FROM doubled), (SELECT sum(twice) FROM kept);
SET ROLE alice;
SELECT a FROM sums;
RESET ROLE;
DELETE FROM sums WHERE a = 1;
SELECT n FROM noted ORDER BY n;

\connect eighteen
SHOW polyreme.postgres_version;
INSERT INTO rooms VALUES (NULL, 1); -- fails
INSERT INTO rooms VALUES (3, -8);
SELECT * FROM rooms ORDER BY id;
SELECT conname, contype, conenforced FROM pg_constraint WHERE conrelid = 'rooms'::regclass ORDER BY 1;

\connect postgres
ALTER DATABASE eighteen ALLOW_CONNECTIONS false;
