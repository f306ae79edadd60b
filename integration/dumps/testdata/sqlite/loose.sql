-- Values that are not what their columns declare, and constraints that SQLite does not enforce.
PRAGMA page_size = 65536;
CREATE TABLE loose (n INTEGER, price INTEGER, ratio REAL, name TEXT, raw TEXT, born DATE, flag BOOLEAN, doc JSON, picture BLOB, anything, whole, big, empty);
INSERT INTO loose VALUES
    (1, 10, 1e300, 'a', 'a' || char(0) || 'b', '2023-02-30', 2, '{"a": "\u0000"}', x'00ff', 1, 1, 9007199254740993, NULL),
    ('', 10.5, -9e999, x'6869', CAST(x'ff' AS TEXT), '2023-02-28', 0, '[]', 'text', 'x', -9223372036854775808, 0.5, NULL),
    ('n/a', NULL, 0.1, 12, 'fine', 'now', 1, 'no', x'', 2.5, NULL, NULL, NULL);
CREATE TABLE many (n INT);
INSERT INTO many SELECT 'n' || value FROM generate_series(1, 12);
CREATE TABLE parents (code TEXT PRIMARY KEY, mail TEXT COLLATE NOCASE UNIQUE ON CONFLICT REPLACE, at DATETIME DEFAULT '0000-00-00', kind DEFAULT plain,
    token DEFAULT (lower(hex(randomblob(4)))), n REAL DEFAULT -1.5, m INT DEFAULT (2 * 3), CHECK (kind GLOB '*'));
INSERT INTO parents (code, mail, at, token) VALUES (NULL, 'A@x', NULL, 't'), ('b', 'b@x', NULL, 't');
CREATE TABLE children (id INTEGER PRIMARY KEY DESC, parent REFERENCES parents (code), lost INT REFERENCES nowhere, wrong INT REFERENCES parents (code));
INSERT INTO children VALUES (1, 'b', 1, 1), (2, 'orphan', NULL, NULL);
CREATE TABLE childless (child REFERENCES children);
