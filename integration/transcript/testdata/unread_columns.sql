-- An UPDATE or DELETE that needs only some columns of its rows leaves the others as they are, and still shows them in its errors.
CREATE TABLE unread_parent (id int PRIMARY KEY, code text UNIQUE, n int CHECK (n < 5), doc text NOT NULL);
CREATE TABLE unread_child (a int, code text REFERENCES unread_parent (code) ON UPDATE CASCADE, note text, UNIQUE (a, note));
INSERT INTO unread_parent SELECT i, 'c' || i, 0, repeat(i::text, 3000) FROM generate_series(1, 3) i;
INSERT INTO unread_child VALUES (1, 'c1', 'x'), (2, 'c2', 'x');
UPDATE unread_parent SET n = n + 1;
UPDATE unread_parent SET n = n WHERE id = 3 RETURNING code, n;
UPDATE unread_parent SET n = 7 WHERE code = 'c2';
UPDATE unread_parent SET code = code || 'x' WHERE n = 1 RETURNING id;
UPDATE unread_parent SET id = id + 10 WHERE n = 1 RETURNING length(doc);
UPDATE unread_parent SET doc = CASE WHEN id = 12 THEN 'short' ELSE doc END;
UPDATE unread_child SET a = 1 WHERE note = 'x';
UPDATE unread_child SET code = 'none' WHERE a = 1;
DELETE FROM unread_parent WHERE n = 1 AND id < 13;
DELETE FROM unread_parent WHERE n = 1 AND id = 13 RETURNING code;
SELECT id, code, n, md5(doc) FROM unread_parent ORDER BY id;
SELECT * FROM unread_child ORDER BY a;
DROP TABLE unread_child, unread_parent;
