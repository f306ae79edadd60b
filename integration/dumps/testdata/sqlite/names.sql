-- Names that look like SQL, or that PostgreSQL cannot have.
CREATE TABLE "x""; DROP SCHEMA public; --" ([a'b] INTEGER PRIMARY KEY, `select` TEXT DEFAULT '''); DROP TABLE t; --\' CHECK (`select` <> ');'), "%s $1 ?" UNIQUE);
INSERT INTO "x""; DROP SCHEMA public; --" VALUES (1, '\.', '\N');
CREATE TABLE 'two
lines' (xmin REAL, xmax REAL, "" INT, CHECK (xmin <= xmax));
CREATE TABLE a_name_that_is_longer_than_the_63_bytes_that_postgresql_keeps_é_1 (id INTEGER PRIMARY KEY);
CREATE TABLE a_name_that_is_longer_than_the_63_bytes_that_postgresql_keeps_é_2 (id REFERENCES a_name_that_is_longer_than_the_63_bytes_that_postgresql_keeps_é_1);
CREATE TABLE t (id INTEGER PRIMARY KEY, a CONSTRAINT same UNIQUE);
CREATE TABLE t_pkey (a CONSTRAINT same UNIQUE);
CREATE TABLE t_id_seq (a);
CREATE TABLE pg_class (relname);
