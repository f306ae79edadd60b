CREATE TABLE port (id int PRIMARY KEY, berths int);
CREATE TABLE boat (id serial, name text UNIQUE, port int REFERENCES port);
INSERT INTO port VALUES (1, 10), (2, 20), (3, 30), (4, 40);
PREPARE TRANSACTION 'none';
BEGIN;
UPDATE port SET berths = berths - 1 WHERE id = 1;
INSERT INTO boat (name, port) VALUES ('Argo', 2) RETURNING id;
SELECT pg_current_xact_id() AS xid \gset
PREPARE TRANSACTION 'a';
BEGIN;
SELECT * FROM port WHERE id = 3 FOR UPDATE;
INSERT INTO boat (name) VALUES ('Paralus');
PREPARE TRANSACTION 'b';
BEGIN;
PREPARE TRANSACTION 'a';
BEGIN;
PREPARE TRANSACTION '';
SELECT gid, owner, pg_xact_status(:'xid') FROM pg_prepared_xacts ORDER BY 1;
TABLE boat;
-- What is in their way waits; all else goes on.
SET lock_timeout = 20;
\set VERBOSITY sqlstate
UPDATE port SET berths = 0 WHERE id = 1;
DELETE FROM port WHERE id = 2;
UPDATE port SET berths = 0 WHERE id = 3;
INSERT INTO boat VALUES (7, 'Argo');
DROP TABLE boat;
\set VERBOSITY default
UPDATE port SET berths = berths + 1 WHERE id IN (2, 4);
INSERT INTO boat VALUES (8, 'Salaminia', 1);
RESET lock_timeout;
BEGIN;
COMMIT PREPARED 'a';
PREPARE TRANSACTION 'failed';
COMMIT PREPARED 'a';
COMMIT PREPARED 'a';
ROLLBACK PREPARED 'b';
COMMIT PREPARED '';
SELECT *, pg_xact_status(:'xid') FROM port LEFT JOIN boat ON port = port.id ORDER BY 1;
BEGIN;
NOTIFY x;
PREPARE TRANSACTION 'n';
DROP TABLE boat, port;
