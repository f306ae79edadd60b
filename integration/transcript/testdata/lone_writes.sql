-- A write gives the same answers alone and in a block.
CREATE SCHEMA lone_writes;
SET search_path = lone_writes;

-- An orphan may keep its foreign key, also while it gets another primary key.
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE child (id int PRIMARY KEY, parent int, n int);
INSERT INTO child VALUES (1, 7, 0);
ALTER TABLE child ADD FOREIGN KEY (parent) REFERENCES parent NOT VALID;
UPDATE child SET parent = 7, n = 1 WHERE id = 1 RETURNING *;
INSERT INTO child VALUES (1, 7, 2) ON CONFLICT (id) DO UPDATE SET parent = excluded.parent, n = excluded.n RETURNING *;
UPDATE child SET id = 2 WHERE id = 1 RETURNING *;
UPDATE child SET id = 3, parent = 8 WHERE id = 2;
BEGIN;
UPDATE child SET id = id + 1 RETURNING *;
COMMIT;
TABLE child;

-- A row that gets another key may become the parent that an earlier statement has named.
CREATE TABLE early (child int REFERENCES child DEFERRABLE INITIALLY DEFERRED);
BEGIN;
INSERT INTO early VALUES (4);
UPDATE child SET id = 4;
COMMIT;

-- The parent of an orphan needs a parent, too.
CREATE TABLE grandchild (child int);
INSERT INTO grandchild VALUES (5);
ALTER TABLE grandchild ADD FOREIGN KEY (child) REFERENCES child NOT VALID;
INSERT INTO child VALUES (5, 5);

-- A domain is tested before NOT NULL.
CREATE DOMAIN amount AS int CHECK (VALUE >= 0);
CREATE TABLE paid (amount amount, note text NOT NULL);
INSERT INTO paid VALUES (-1);

-- A parent has to be there at the end of its child's statement.
INSERT INTO child VALUES (9, 9) \; INSERT INTO parent VALUES (9);

-- Serial columns, whether or not an expression reads them.
CREATE TABLE down (note text, id smallint GENERATED ALWAYS AS IDENTITY (INCREMENT -5 MINVALUE -27) UNIQUE);
INSERT INTO down VALUES ('a'), ('b'), ('c') RETURNING id, *;
INSERT INTO down VALUES ('d') RETURNING id * 2, down;
SELECT lastval(), currval('down_id_seq');
INSERT INTO down VALUES ('e'), ('f'), ('g');
TABLE down;
CREATE TABLE checked (id serial CHECK (id <> 2));
INSERT INTO checked DEFAULT VALUES RETURNING id;
INSERT INTO checked DEFAULT VALUES RETURNING id;
CREATE TABLE doubled (id serial, twice bigint GENERATED ALWAYS AS (id::bigint * 2) STORED);
INSERT INTO doubled DEFAULT VALUES RETURNING *;
CREATE TABLE tree (id serial PRIMARY KEY, up int REFERENCES tree, name text NOT NULL);
INSERT INTO tree (up, name) VALUES (1, 'root'), (3, 'leaf'), (1, 'branch') RETURNING *;
INSERT INTO tree (up) VALUES (1);
INSERT INTO tree (up, name) VALUES (-2147483648, 'lost');
INSERT INTO tree (name) VALUES ('next') RETURNING id;
CREATE SEQUENCE wide START 32767;
CREATE TABLE narrow (id smallint DEFAULT nextval('wide'));
INSERT INTO narrow DEFAULT VALUES RETURNING id;
INSERT INTO narrow DEFAULT VALUES RETURNING id;

SET client_min_messages = warning;
DROP SCHEMA lone_writes CASCADE;
