-- Statements for which a wrong plan costs many times as much as the right one. Their tables are in shop.sql.
SELECT id FROM purchase ORDER BY status, at LIMIT 20
SELECT status, at FROM purchase ORDER BY status DESC, at DESC LIMIT 20
SELECT id FROM purchase WHERE (status, at) < ('done', '2024-01-09') ORDER BY status DESC, at DESC LIMIT 20
SELECT id FROM purchase WHERE status IN ('new', 'paid') ORDER BY status, at LIMIT 20
SELECT id FROM purchase WHERE meta @> '{"ref": "org7919"}' ORDER BY id DESC LIMIT 20
SELECT id FROM purchase WHERE tags @> '{tag7919}' ORDER BY id LIMIT 20
SELECT id FROM purchase WHERE tags @> '{common3}' ORDER BY id LIMIT 20
SELECT count(*) FROM org o JOIN purchase s ON s.meta->>'ref' = o.name WHERE o.id < 200
SELECT o.name FROM org o JOIN purchase s ON s.org = o.id WHERE s.meta->>'ref' = 'org7919' ORDER BY s.id LIMIT 5
SELECT count(*) FROM article
SELECT count(*) FROM article WHERE body IS NOT NULL
SELECT id, title FROM article ORDER BY at DESC LIMIT 20
SELECT * FROM article ORDER BY org + id DESC, id LIMIT 5
SELECT count(*) FROM org o LEFT JOIN purchase s ON s.org = o.id WHERE s.org IS NULL
SELECT count(*) FROM article a LEFT JOIN purchase s ON s.org = a.org WHERE s.org IS NULL
SELECT sum(n) FROM article a, LATERAL (SELECT count(*) n FROM purchase s WHERE s.org = a.org) c
SELECT count(*) FROM purchase a WHERE a.org = 3 OR EXISTS (SELECT FROM purchase b WHERE b.org = a.org AND b.buyer LIKE 'abc%')
SELECT count(*) FROM purchase WHERE org = ANY (ARRAY(SELECT generate_series(1, 3000))) AND item = ANY (ARRAY(SELECT generate_series(1, 1000)))
SELECT id FROM purchase WHERE at = '2024-01-03'
SELECT count(*) FROM purchase WHERE tags @> ANY (SELECT ARRAY['tag7919'] UNION SELECT ARRAY['tag15838'])
SELECT count(*) FROM purchase WHERE meta @> ANY (ARRAY['{"ref": "org7919"}', '{"ref": "org15838"}']::jsonb[])
SELECT count(*) FROM purchase WHERE meta @? '$.ref ? (@ == "org7919")'
SELECT count(*) FROM purchase WHERE address << '10.3.0.0/20'
SELECT id FROM purchase ORDER BY place <-> point(40.1234, 60.4321) LIMIT 10
SELECT buyer <-> 'clcalikragbs' FROM purchase ORDER BY 1 LIMIT 5
