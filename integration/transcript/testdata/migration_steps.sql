-- What the scripts of migrations rely on.
CREATE SCHEMA tr_migration_steps;
SET search_path TO tr_migration_steps;
-- The sequence of a table does not go while a copy of the table, or a view, uses it.
CREATE TABLE a (id serial, n int);
CREATE TABLE b (LIKE a INCLUDING ALL);
DROP TABLE a;
ALTER TABLE a DROP id;
DROP TABLE a CASCADE;
INSERT INTO b DEFAULT VALUES;
CREATE TABLE c (id serial, n int GENERATED ALWAYS AS IDENTITY);
CREATE VIEW drawn AS SELECT nextval('c_n_seq');
DROP TABLE c;
ALTER TABLE c DROP n;
ALTER TABLE c DROP n CASCADE;
CREATE TABLE d (LIKE c INCLUDING ALL);
ALTER TABLE c DROP id CASCADE;
SELECT count(*) FROM pg_attrdef WHERE adrelid = 'd'::regclass;
-- Those that go too are not in the way.
CREATE TABLE e (id serial);
CREATE TABLE f (LIKE e INCLUDING ALL);
DROP TABLE e, f;
CREATE TABLE parted (id serial, other serial, k int) PARTITION BY LIST (k);
CREATE TABLE part PARTITION OF parted DEFAULT;
ALTER TABLE parted DROP other;
DROP TABLE parted;
ALTER TABLE c ADD m serial;
ALTER TABLE c ADD k int DEFAULT nextval('c_m_seq');
ALTER TABLE c DROP m;
ALTER TABLE c DROP k, DROP m;
CREATE TABLE parent (id serial, other serial);
CREATE TABLE child () INHERITS (parent);
ALTER TABLE parent DROP other;
DROP TABLE parent CASCADE;
-- A key that is added again is a relation that exists.
CREATE TABLE u (a int CONSTRAINT positive CHECK (a > 0) CONSTRAINT one UNIQUE, b int CONSTRAINT other UNIQUE);
DO $$ BEGIN ALTER TABLE u ADD CONSTRAINT one UNIQUE (a); EXCEPTION WHEN duplicate_table THEN NULL; END $$;
ALTER TABLE u ADD CONSTRAINT one PRIMARY KEY (a);
ALTER TABLE u RENAME CONSTRAINT other TO one;
ALTER TABLE u ADD CONSTRAINT positive UNIQUE (a);
ALTER TABLE u RENAME CONSTRAINT other TO positive;
ALTER TABLE u ADD CONSTRAINT one CHECK (a > 1);
-- Tools compare the text of a check with the one that they know.
ALTER TABLE u ADD CONSTRAINT listed CHECK (a IN (1, 2) AND b > 0 OR b NOT IN (3, 4));
SELECT pg_get_constraintdef(oid, true) FROM pg_constraint WHERE conrelid = 'u'::regclass AND conname = 'listed';
SET client_min_messages TO warning;
DROP SCHEMA tr_migration_steps CASCADE;
