-- A foreign key acts when its key becomes another that is equal to it.
CREATE SCHEMA foreign_equal_keys;
SET search_path = foreign_equal_keys;
CREATE EXTENSION citext;
CREATE TABLE parent (name citext PRIMARY KEY, n numeric UNIQUE, f float8 UNIQUE, i interval UNIQUE);
CREATE TABLE child (name citext REFERENCES parent ON UPDATE CASCADE, n numeric REFERENCES parent (n) ON UPDATE CASCADE,
  f float8 REFERENCES parent (f) ON UPDATE CASCADE, i interval REFERENCES parent (i) ON UPDATE SET NULL);
INSERT INTO parent VALUES ('bob', 1.0, '-0', '1 day');
INSERT INTO child TABLE parent;
UPDATE parent SET name = 'bob', i = i;
TABLE child;
UPDATE parent SET name = 'Bob' WHERE name = 'bob';
UPDATE parent SET n = 1.00;
UPDATE parent SET f = 0;
UPDATE parent SET i = '24 hours';
TABLE child;
INSERT INTO parent VALUES ('BOB') ON CONFLICT (name) DO UPDATE SET name = excluded.name;
TABLE child;
SET client_min_messages = warning;
DROP SCHEMA foreign_equal_keys CASCADE;
