-- EXCLUDE, deferrable keys, and the rarer forms of foreign keys
CREATE SCHEMA exclusion;
SET search_path = exclusion;
CREATE EXTENSION btree_gist;
CREATE TABLE booking (id int PRIMARY KEY, room int, during int4range, canceled bool DEFAULT false,
  EXCLUDE USING gist (during WITH &&, room WITH =) WHERE (NOT canceled));
\d booking
INSERT INTO booking VALUES (1, 1, '[10,20)'), (2, 1, '[20,30)'), (3, 2, '[10,30)'), (4, 1, 'empty'), (5, 1, 'empty'), (6, 1, NULL), (7, NULL, '[10,20)');
INSERT INTO booking VALUES (8, 1, '[12,13)');
INSERT INTO booking VALUES (8, 1, '[5,11)');
INSERT INTO booking VALUES (8, 1, '[20,30)');
INSERT INTO booking VALUES (8, 2, '(,)');
INSERT INTO booking VALUES (8, 3, '[1,5)'), (9, 3, '[4,6)');
INSERT INTO booking VALUES (8, 1, '[12,13)', true);
INSERT INTO booking VALUES (9, 1, '[15,16)');
UPDATE booking SET canceled = false WHERE id = 8;
UPDATE booking SET during = '[10,21)' WHERE id = 1;
UPDATE booking SET during = '[5,19)' WHERE id = 1;
INSERT INTO booking VALUES (10, 1, '[6,7)'), (11, 1, '[40,50)'), (12, 1, '[45,55)') ON CONFLICT DO NOTHING RETURNING id;
INSERT INTO booking VALUES (10, 1, '[6,7)') ON CONFLICT ON CONSTRAINT booking_during_room_excl DO NOTHING;
INSERT INTO booking VALUES (10, 1, '[6,7)') ON CONFLICT ON CONSTRAINT booking_during_room_excl DO UPDATE SET room = 9;
INSERT INTO booking VALUES (10, 1, '[6,7)') ON CONFLICT (id) DO NOTHING;
SELECT * FROM booking ORDER BY id;
CREATE TABLE copied (LIKE booking INCLUDING ALL);
SELECT conname, contype, conkey, conexclop, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'copied'::regclass ORDER BY 1;
ALTER TABLE copied DROP COLUMN canceled;
\d copied
-- over rows that are there, and over expressions
CREATE TABLE shift (who text, starts date, ends date);
INSERT INTO shift VALUES ('a', '2024-01-01', '2024-01-10'), ('b', '2024-01-05', '2024-01-20');
ALTER TABLE shift ADD EXCLUDE USING gist (daterange(starts, ends) WITH &&);
ALTER TABLE shift ADD CONSTRAINT alone EXCLUDE USING gist (who WITH =, daterange(starts, ends) WITH &&) DEFERRABLE INITIALLY DEFERRED;
BEGIN;
INSERT INTO shift VALUES ('a', '2024-01-08', '2024-01-12');
UPDATE shift SET ends = '2024-01-08' WHERE starts = '2024-01-01';
COMMIT;
BEGIN;
INSERT INTO shift VALUES ('b', '2024-01-08', '2024-01-12');
COMMIT;
SELECT * FROM shift ORDER BY 1, 2;
CREATE TABLE zoo (cage int, animal text, EXCLUDE USING gist (cage WITH =, animal WITH <>));
INSERT INTO zoo VALUES (1, 'zebra'), (1, 'zebra'), (2, 'lion');
INSERT INTO zoo VALUES (1, 'lion');
CREATE TABLE wrong (r int4range, EXCLUDE USING gist (r WITH @>));
CREATE TABLE wrong (r int4range, EXCLUDE (r WITH &&));
CREATE TABLE wrong (r int[], EXCLUDE USING gin (r WITH &&));
-- deferrable keys
CREATE TABLE item (id int PRIMARY KEY DEFERRABLE, place int UNIQUE DEFERRABLE INITIALLY DEFERRED);
\d item
INSERT INTO item SELECT i, i FROM generate_series(1, 4) i;
UPDATE item SET id = id + 1;
INSERT INTO item VALUES (2, 9);
BEGIN;
UPDATE item SET place = 2 WHERE id = 2;
SELECT count(*) FROM item WHERE place = 2;
UPDATE item SET place = 1 WHERE id = 3;
COMMIT;
BEGIN;
UPDATE item SET place = 3 WHERE id = 2;
SET CONSTRAINTS item_place_key IMMEDIATE;
ROLLBACK;
BEGIN;
SET CONSTRAINTS ALL DEFERRED;
INSERT INTO item VALUES (2, 9);
SAVEPOINT s;
DELETE FROM item WHERE place = 9;
ROLLBACK TO s;
COMMIT;
INSERT INTO item VALUES (8, NULL), (9, NULL);
INSERT INTO item VALUES (2, 9) ON CONFLICT (id) DO NOTHING;
CREATE TABLE wrong (id int REFERENCES item);
CREATE TABLE wrong (id int REFERENCES item (place));
ALTER TABLE item ALTER place TYPE int USING least(place + 0, 3) + place * 0;
ALTER TABLE zoo ADD UNIQUE (cage) DEFERRABLE;
SELECT * FROM item ORDER BY id;
BEGIN;
INSERT INTO item (id, place) VALUES (20, 20);
ALTER TABLE item RENAME place TO rank;
COMMIT;
-- MATCH FULL, columns of ON DELETE SET, ALTER CONSTRAINT
CREATE TABLE author (tenant int, id int, PRIMARY KEY (tenant, id));
CREATE TABLE post (tenant int, author int, CONSTRAINT wrote FOREIGN KEY (tenant, author) REFERENCES author ON DELETE SET NULL (author));
INSERT INTO author VALUES (1, 1), (1, 2);
INSERT INTO post VALUES (1, 1), (1, 2);
DELETE FROM author WHERE id = 1;
SELECT * FROM post ORDER BY 2;
ALTER TABLE post ADD CONSTRAINT whole FOREIGN KEY (tenant, author) REFERENCES author MATCH FULL;
ALTER TABLE post ALTER CONSTRAINT wrote DEFERRABLE INITIALLY DEFERRED;
BEGIN;
INSERT INTO post VALUES (2, 1);
INSERT INTO author VALUES (2, 1);
COMMIT;
DELETE FROM post WHERE author IS NULL;
ALTER TABLE post ADD CONSTRAINT whole FOREIGN KEY (tenant, author) REFERENCES author MATCH FULL;
INSERT INTO post VALUES (NULL, NULL);
INSERT INTO post VALUES (1, NULL);
\d post
-- a key becomes wider under its foreign keys; checks are tried by name
ALTER TABLE author ADD CONSTRAINT z CHECK (id > 0), ADD CONSTRAINT a CHECK (id <> ALL (ARRAY[0] || (tenant + 7)));
ALTER TABLE author ALTER id TYPE bigint;
ALTER TABLE post ALTER author TYPE bigint USING author::bigint;
INSERT INTO author VALUES (1, 0);
INSERT INTO author VALUES (1, 5000000000);
INSERT INTO post VALUES (1, 5000000000);
INSERT INTO post VALUES (1, 5000000001);
SELECT * FROM post ORDER BY 1, 2;
SET client_min_messages = warning;
DROP SCHEMA exclusion CASCADE;
