-- Keys and rows that are easily mistaken for others.
CREATE SCHEMA written_keys;
SET search_path = written_keys;
-- A table that has lost its primary key has rows with the former keys 0 and below, beside those of the block.
CREATE TABLE loose (id int PRIMARY KEY, n int);
INSERT INTO loose VALUES (-2, 0), (-1, 0), (0, 0), (1, 0);
ALTER TABLE loose DROP CONSTRAINT loose_pkey;
BEGIN;
INSERT INTO loose VALUES (10, 0), (11, 0), (12, 0);
UPDATE loose SET n = (SELECT loose.id * 2) WHERE id IN (-1, 0, 12);
DELETE FROM loose USING (VALUES (-2), (10)) gone (id) WHERE loose.id = gone.id;
COMMIT;
SELECT * FROM loose ORDER BY id;
-- The expression of an index gets another type with its column, and so another order and equality.
CREATE TABLE retyped (k int);
CREATE UNIQUE INDEX next ON retyped ((k + 1));
CREATE UNIQUE INDEX listed ON retyped ((ARRAY[abs(k)]));
INSERT INTO retyped VALUES (1), (9), (99);
ALTER TABLE retyped ALTER k TYPE numeric;
SELECT attrelid::regclass, atttypid::regtype FROM pg_attribute WHERE attrelid IN ('next'::regclass, 'listed'::regclass) ORDER BY 2;
INSERT INTO retyped VALUES (1.0);
INSERT INTO retyped VALUES (-9.0);
SET enable_seqscan = off;
SELECT k FROM retyped WHERE k + 1 < 50 ORDER BY k + 1;
RESET enable_seqscan;
-- Keys by functions with unusual definitions.
CREATE TABLE odd (n name, i interval, b varbit);
CREATE UNIQUE INDEX ON odd ((n[1]), isfinite(i), octet_length(b));
BEGIN;
INSERT INTO odd VALUES ('ab', '1 day', B'1'), ('ac', '1 day', B'1'), ('ab', '1 day', B'111111111');
INSERT INTO odd VALUES ('cb', '2 days', B'11');
ROLLBACK;
-- A key does not depend on the search path of the session that writes it.
CREATE FUNCTION half(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1 / 2';
CREATE TABLE halved (n int);
CREATE UNIQUE INDEX ON halved (half(n));
INSERT INTO halved VALUES (2);
BEGIN;
SET LOCAL search_path = '';
INSERT INTO written_keys.halved VALUES (3), (4) ON CONFLICT DO NOTHING RETURNING n;
COMMIT;
-- An orphan under a foreign key that is NOT VALID can be changed, for as long as it keeps its reference.
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE orphan (id int PRIMARY KEY, parent int, n int);
INSERT INTO parent VALUES (1), (2);
INSERT INTO orphan VALUES (1, 7, 0), (2, 1, 0), (3, 8, 0);
ALTER TABLE orphan ADD FOREIGN KEY (parent) REFERENCES parent NOT VALID;
BEGIN;
UPDATE orphan SET n = 1, parent = CASE id WHEN 2 THEN 2 ELSE parent END;
COMMIT;
BEGIN;
UPDATE orphan SET parent = 9 WHERE id = 1;
ROLLBACK;
SELECT * FROM orphan ORDER BY id;
SET client_min_messages = warning;
DROP SCHEMA written_keys CASCADE;
