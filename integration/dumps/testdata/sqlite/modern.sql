-- STRICT, WITHOUT ROWID, generated columns and the operators of expressions, in UTF-16.
PRAGMA encoding = 'UTF-16be';
PRAGMA page_size = 512;
CREATE TABLE stock (shop TEXT, item INT, amount INTEGER NOT NULL, extra ANY, PRIMARY KEY (item, shop DESC), UNIQUE (shop, amount)) STRICT, WITHOUT ROWID;
INSERT INTO stock VALUES ('Köln 🙂', 1, 5, 1.5), ('東京', 1, 6, 2);
CREATE TABLE boxes (
    id INTEGER, -- the key, (with a comma
    w REAL, area REAL AS (w * h) STORED NOT NULL, h REAL /* ) */, label TEXT,
    loud TEXT GENERATED ALWAYS AS (upper(label)) VIRTUAL, kind TEXT AS (typeof(w)), wide BOOLEAN AS (w > h),
    shop TEXT, item INT, PRIMARY KEY (id) FOREIGN KEY (item, shop) REFERENCES stock
);
INSERT INTO boxes (id, w, h, label, shop, item) VALUES (-3, 2, 1.5, 'é', '東京', 1);
CREATE INDEX by_area ON boxes (area) WHERE wide;
CREATE TABLE rules (a INT, b INT, s TEXT, f BOOL,
    CHECK (a + b * 2 BETWEEN -1 AND 0x10 OR NOT a = b AND a IS NOT NULL), CHECK (f IN (0, 1)), CHECK (f + 1 > 0), CHECK (a), CHECK (a / b IS NULL),
    CHECK (s IN ("x", 'it''s') == (rules.a < 2)), CHECK (CASE a WHEN 1 THEN s || '\' <> '' ELSE b NOT NULL END), CHECK (ifnull(b, 0) IS NOT a), CHECK (f IS NOT FALSE),
    CHECK (s NOT IN ('z') AND s LIKE '_' ESCAPE '!'), CHECK (s > 5), CHECK (CAST(s AS INT) = 0));
INSERT INTO rules VALUES (1, 0, 'x', 1);
