-- ON CONFLICT DO UPDATE and the other parts of its statement change a row only once between them.
CREATE SCHEMA tr_with_upserts;
SET search_path TO tr_with_upserts;
CREATE TABLE by_number (k int PRIMARY KEY, v int);
CREATE TABLE by_name (k text PRIMARY KEY, v int);
INSERT INTO by_number VALUES (1, 0);
INSERT INTO by_name VALUES ('a', 0);
WITH w AS (INSERT INTO by_number VALUES (2, 5) RETURNING *) INSERT INTO by_number SELECT * FROM w ON CONFLICT (k) DO UPDATE SET v = 3;
WITH w AS (INSERT INTO by_name VALUES ('b', 5) RETURNING *) INSERT INTO by_name SELECT * FROM w ON CONFLICT (k) DO UPDATE SET v = 3;
WITH w AS (INSERT INTO by_number VALUES (2, 5) RETURNING *) INSERT INTO by_number SELECT * FROM w ON CONFLICT (k) DO NOTHING;
WITH w AS (UPDATE by_number SET k = 3 WHERE k = 2 RETURNING *) INSERT INTO by_number SELECT * FROM w ON CONFLICT (k) DO UPDATE SET v = 3;
WITH w AS (DELETE FROM by_number WHERE k = 2 RETURNING *) INSERT INTO by_number SELECT k, v + 1 FROM w ON CONFLICT (k) DO UPDATE SET v = 3;
WITH w AS (INSERT INTO by_number VALUES (1, 5) ON CONFLICT (k) DO UPDATE SET k = 10 RETURNING *) UPDATE by_number n SET v = 7 FROM w WHERE n.k = 1;
WITH w AS (INSERT INTO by_name VALUES ('a', 5) ON CONFLICT (k) DO UPDATE SET k = 'z' RETURNING *) DELETE FROM by_name n USING w WHERE n.k = 'a';
WITH w AS (INSERT INTO by_name VALUES ('c', 1) RETURNING v) INSERT INTO by_name SELECT 'z', v FROM w ON CONFLICT (k) DO UPDATE SET v = 3;
SELECT * FROM by_number ORDER BY k;
SELECT * FROM by_name ORDER BY k;
SET client_min_messages TO warning;
DROP SCHEMA tr_with_upserts CASCADE;
