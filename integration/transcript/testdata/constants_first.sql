-- An INSERT of a constant or parameter that does not fit draws no numbers.
CREATE SCHEMA constants_first;
SET search_path = constants_first;
CREATE TABLE t (id serial, small smallint, short varchar(2), last bigserial);
INSERT INTO t (small) VALUES (32768);
INSERT INTO t (short) VALUES ('long');
INSERT INTO t (id, small) VALUES (nextval('t_id_seq'), 1e10);
PREPARE p (int) AS INSERT INTO t (id, small) VALUES (nextval('t_id_seq') + $1, 32768);
EXECUTE p (1);
PREPARE q (text) AS INSERT INTO t (short) VALUES ($1);
EXECUTE q ('long');
INSERT INTO t (small, short) VALUES (32767, 'ab  ') RETURNING *;
CREATE FUNCTION same() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER same BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION same();
INSERT INTO t (small) VALUES (32768);
INSERT INTO t DEFAULT VALUES RETURNING *;
SET client_min_messages = warning;
DROP SCHEMA constants_first CASCADE;
