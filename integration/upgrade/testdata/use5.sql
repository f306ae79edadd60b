-- Works with what fill5.sql has made. Statements that must fail say so.

SELECT gid, owner, database FROM pg_prepared_xacts ORDER BY gid;
TABLE more.promises;
COMMIT PREPARED 'to commit';
SELECT * FROM more.promises ORDER BY id;
SHOW work_mem;
\dx
\du+
\dp more.*

SELECT id FROM more.scalars WHERE ip = '10.1.2.3/16' AND mood > 'sad' AND pair = '(1,"a b")'::more.pair AND tree ~ lq AND ci = 'mixed';
SELECT id FROM more.scalars WHERE r4 @> 5 AND hs ? 'b' AND words @@ query AND m4 @> 6 AND bx @> pt;
SELECT (pair).label, (line).b, cash * 2, bits & B'0110', jsonb_path_query('{"a": [1, 2]}', path), rf * '[1,9)', area(circ) FROM more.scalars;
INSERT INTO more.scalars (id, ci) VALUES (3, 'MIXED'); -- fails
INSERT INTO more.scalars (id, part) VALUES (3, 101); -- fails
ALTER TYPE more.mood ADD VALUE 'meh' AFTER 'sad';
INSERT INTO more.scalars (id, mood) VALUES (3, 'meh') RETURNING part;
SELECT mood FROM more.scalars ORDER BY mood;

CALL more.write(201, 250);
DELETE FROM more.articles WHERE id = 17;
UPDATE more.articles SET position = position + 1;
SELECT count(*) FROM more.articles WHERE words @@ to_tsquery('english', 'run');
SELECT id FROM more.articles WHERE title LIKE '%number 17%' ORDER BY id;
SELECT id FROM more.articles WHERE facts @> '{"n": 42}' OR tags @> '{230}' ORDER BY id;
SELECT id FROM more.articles WHERE more.double(id) = 10 AND soundex(title) = 'R552';
SELECT count(*) FROM more.articles WHERE token = uuid_generate_v5(uuid_ns_url(), title) AND hash = digest(title, 'sha256');
INSERT INTO more.articles (id) VALUES (500); -- fails
SELECT * FROM more.audit ORDER BY 1, 2;
SELECT unaccent(title), more.sort(tags, 'desc'), more.halves(VARIADIC tags) FROM more.articles WHERE id = 12;
SELECT * FROM crosstab('SELECT room, ''x''::text, lower(during) FROM more.bookings ORDER BY 1') AS t(room int, x int);
SELECT count(*) > 0 FROM pg_stat_statements;
SELECT n_distinct FROM pg_stats WHERE tablename = 'articles' AND attname = 'author';
REFRESH MATERIALIZED VIEW CONCURRENTLY more.counts;
TABLE more.unfilled; -- fails
INSERT INTO more.bookings VALUES (1, '[4,6)'); -- fails
INSERT INTO more.first_room VALUES (2, '[7,8)'); -- fails
INSERT INTO more.measures VALUES ('2024-01-02', 'a', 4); -- fails
UPDATE more.measures SET day = '2025-01-01' WHERE n = 1;
SELECT tableoid::regclass, * FROM more.measures ORDER BY n;
TABLE more.animals;
INSERT INTO more.wide VALUES (1, 3, 'b') ON CONFLICT (id, (id > 0 AND length(word) > 0)) WHERE coalesce(id < 0 OR length(word) < 9, true) DO NOTHING;
INSERT INTO more.keyed VALUES ('{2}', ROW(1)) ON CONFLICT (greatest(a, '{1}'), ((p #= 'other=>1').n)) DO NOTHING;
ALTER TABLE more.wide DROP spare;
REFRESH MATERIALIZED VIEW more.whole_kept;
SELECT * FROM more.whole, more.whole_kept, more.words;
SELECT length(lo_get(70000)), lo_put(70000, 2, 'RG');

\connect postgres alice
SELECT id, who() FROM articles ORDER BY id;
UPDATE articles SET title = 'Mine' WHERE id IN (1, 9) RETURNING id, words;
DELETE FROM articles; -- fails

\connect shop postgres
SHOW timezone;
ROLLBACK PREPARED 'to roll back';
INSERT INTO stock.items VALUES (3, 'NAIL'); -- fails
ALTER DATABASE locked ALLOW_CONNECTIONS true;
CREATE DATABASE branch TEMPLATE model;
\connect locked
SELECT i FROM stock.items i ORDER BY id;
\connect branch
INSERT INTO stock.items VALUES (3, 'Bolt') RETURNING *;
