-- Writes, and queries that lock. Each is rolled back.
UPDATE sale SET status = 'x' WHERE buyer = 77 AND status = 'sent'
UPDATE sale SET status = 'x' WHERE status = 'sent' AND at < '2025-01-01 03:00'
UPDATE sale s SET status = 'x' WHERE EXISTS (SELECT FROM line WHERE sale = s.id AND sku = 77)
UPDATE sale s SET status = 'x' WHERE buyer < 50 AND NOT EXISTS (SELECT FROM line WHERE sale = s.id AND sku = 77)
UPDATE sale SET status = 'x' WHERE id IN (SELECT sale FROM line WHERE sku = 77)
UPDATE sale SET status = 'x' WHERE id = 5 AND buyer IN (SELECT buyer FROM sale WHERE status = 'sent')
UPDATE sale s SET status = 'x' FROM buyer b WHERE b.id = s.buyer AND b.email = (SELECT email FROM buyer WHERE id = 77)
UPDATE sale s SET status = 'x' FROM line l WHERE l.sale = s.id AND l.sku = 77
UPDATE sale s SET total = x.t FROM (SELECT sale, sum(quantity * price) t FROM line GROUP BY 1) x WHERE x.sale = s.id AND s.id = 77
UPDATE sale s SET total = x.t FROM (SELECT sale, sum(quantity * price) t FROM line WHERE sale < 1000 GROUP BY 1) x WHERE x.sale = s.id
UPDATE sale s SET total = (SELECT sum(quantity * price) FROM line WHERE sale = s.id) WHERE buyer = 77
UPDATE sale s SET total = v.t FROM (VALUES (1, 1.5), (2, 2.5), (3, 3.5)) v(id, t) WHERE v.id = s.id
UPDATE sale s SET total = v.t FROM unnest('{1,2,3}'::int[], '{1,2,3}'::numeric[]) v(id, t) WHERE v.id = s.id
UPDATE sale s SET total = v.t FROM jsonb_to_recordset('[{"id":1,"t":2}]') v(id int, t numeric) WHERE v.id = s.id
UPDATE sale SET status = 'x' WHERE id = ANY ('{1,2,3}'::bigint[])
UPDATE sale SET status = 'x' WHERE (NULL::int IS NULL OR total = NULL) AND (77 IS NULL OR buyer = 77)
UPDATE sale SET status = 'x' WHERE id IN (SELECT id FROM sale WHERE status = 'sent' ORDER BY at LIMIT 10)
UPDATE sale SET status = 'x' WHERE id IN (SELECT id FROM sale WHERE status = 'open' ORDER BY at LIMIT 10 FOR UPDATE SKIP LOCKED)
UPDATE sale SET status = 'x' WHERE id = (SELECT id FROM sale WHERE status = 'sent' ORDER BY at LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id
WITH c AS (SELECT id FROM sale WHERE status = 'sent' ORDER BY at LIMIT 10 FOR UPDATE SKIP LOCKED) UPDATE sale s SET status = 'x' FROM c WHERE c.id = s.id
UPDATE buyer b SET country = 'x' FROM buyer c WHERE lower(c.email) = lower(b.email) AND c.id < b.id
UPDATE product p SET price = x.a FROM (SELECT sku, avg(price) a FROM line GROUP BY 1) x WHERE x.sku = p.sku AND p.category = 3
UPDATE product p SET name = v.n FROM (SELECT 'product ' || i k, 'n' || i n FROM generate_series(1, 2000) i) v WHERE lower(p.name) = v.k
DELETE FROM line WHERE sale IN (SELECT id FROM sale WHERE buyer = 77)
DELETE FROM line l USING sale s WHERE s.id = l.sale AND s.buyer = 77
DELETE FROM line l USING sale s WHERE s.id = l.sale AND s.buyer = 77 AND s.status = 'sent'
DELETE FROM line l USING sale s JOIN buyer b ON b.id = s.buyer WHERE s.id = l.sale AND b.id = 77
DELETE FROM line l WHERE EXISTS (SELECT FROM sale s WHERE s.id = l.sale AND s.buyer = 77)
DELETE FROM line l WHERE NOT EXISTS (SELECT FROM sale s WHERE s.id = l.sale)
DELETE FROM buyer a USING buyer b WHERE a.id > b.id AND a.email = b.email
DELETE FROM buyer a USING buyer b WHERE a.id > b.id AND lower(a.email) = lower(b.email)
DELETE FROM buyer a WHERE EXISTS (SELECT FROM buyer b WHERE a.id > b.id AND lower(a.email) = lower(b.email))
DELETE FROM product a WHERE EXISTS (SELECT FROM product b WHERE a.sku > b.sku AND a.name = b.name)
DELETE FROM buyer WHERE id NOT IN (SELECT min(id) FROM buyer GROUP BY email)
DELETE FROM sale WHERE id IN (SELECT id FROM sale WHERE at < '2025-02-01' ORDER BY id LIMIT 100)
DELETE FROM sale WHERE ctid IN (SELECT ctid FROM sale WHERE status = 'sent' ORDER BY at LIMIT 100)
DELETE FROM sale WHERE status = 'sent' AND at < '2025-01-01 03:00'
DELETE FROM line WHERE (sale, n) IN (SELECT sale, n FROM line WHERE sku = 77)
DELETE FROM line WHERE (sale, n) IN ((1,1),(2,1),(3,1))
DELETE FROM line WHERE sku = 77 AND sale BETWEEN 100 AND 110
WITH d AS (DELETE FROM sale WHERE buyer = 77 AND status = 'sent' RETURNING id) DELETE FROM line WHERE sale IN (SELECT id FROM d)
INSERT INTO sale SELECT id + 1000000, buyer, status, at, total FROM sale WHERE status = 'sent' ORDER BY at DESC LIMIT 10
INSERT INTO sale SELECT max(id) + 1, min(buyer), 'x', max(at), 0 FROM sale
INSERT INTO product SELECT 1000000 + i, 'p', 1, 1 FROM generate_series(1, 1000) i WHERE NOT EXISTS (SELECT FROM product WHERE name = 'p' || i)
INSERT INTO buyer (id, email) SELECT 1000000 + i, 'e' || i FROM generate_series(1, 1000) i LEFT JOIN buyer b ON lower(b.email) = 'e' || i WHERE b.id IS NULL
INSERT INTO product (sku, name, price) SELECT 1000000 + row_number() OVER (), country, sum(total) / 1000 FROM sale JOIN buyer b ON b.id = buyer GROUP BY country
INSERT INTO product (sku, price) SELECT 1000000 + category, sum(quantity * l.price) / 1000 FROM line l JOIN product USING (sku) GROUP BY category
INSERT INTO line SELECT s.id, 99, 1, 1, 1 FROM sale s WHERE EXISTS (SELECT FROM line WHERE sale = s.id AND sku = 77)
CREATE TABLE x AS SELECT a.id FROM buyer a JOIN buyer b ON lower(a.email) = lower(b.email)
CREATE TABLE x AS SELECT category, sum(quantity * l.price) FROM line l JOIN product USING (sku) GROUP BY 1
CREATE TEMP TABLE x AS SELECT a.id, b.id b FROM buyer a FULL JOIN buyer b ON a.id = b.id + 1
CREATE MATERIALIZED VIEW x AS SELECT country, status, count(*) FROM sale JOIN buyer b ON b.id = buyer GROUP BY 1, 2
SELECT id FROM sale WHERE status = 'sent' ORDER BY at LIMIT 10 FOR UPDATE
SELECT id FROM sale WHERE status = 'sent' ORDER BY at LIMIT 10 FOR UPDATE SKIP LOCKED
SELECT id FROM sale WHERE status = 'open' ORDER BY at LIMIT 10 FOR UPDATE SKIP LOCKED
SELECT id FROM sale WHERE status = 'open' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED
SELECT id FROM sale s WHERE EXISTS (SELECT FROM line WHERE sale = s.id AND sku = 77) ORDER BY id FOR UPDATE
SELECT s.id FROM sale s JOIN buyer b ON b.id = buyer WHERE b.id = 77 AND status = 'sent' ORDER BY 1 FOR UPDATE OF s
SELECT id FROM sale WHERE (77 IS NULL OR buyer = 77) ORDER BY id FOR UPDATE
MERGE INTO sale t USING (SELECT id, total + 1 total FROM sale WHERE buyer = 77) s ON s.id = t.id WHEN MATCHED THEN UPDATE SET total = s.total WHEN NOT MATCHED THEN INSERT (id) VALUES (s.id)
MERGE INTO product t USING (SELECT sku, avg(price) a FROM line GROUP BY 1) s ON s.sku = t.sku WHEN MATCHED THEN UPDATE SET price = a
MERGE INTO product t USING (SELECT md5(i::text) n, i FROM generate_series(500, 1500) i) s ON s.n = t.name WHEN MATCHED THEN UPDATE SET price = 1 WHEN NOT MATCHED THEN INSERT (sku, name) VALUES (i, n)
INSERT INTO product SELECT sku, 'x', 1, avg(price) FROM line GROUP BY 1 ON CONFLICT (sku) DO UPDATE SET price = excluded.price
UPDATE product p SET price = (SELECT avg(price) FROM product q WHERE q.category = p.category)
UPDATE product p SET price = (SELECT avg(price) FROM line WHERE sku = p.sku) WHERE category = 3
UPDATE buyer SET country = x.r FROM (SELECT id, row_number() OVER (ORDER BY email) r FROM buyer) x WHERE x.id = buyer.id
DELETE FROM sale WHERE id IN (SELECT id FROM (SELECT id, row_number() OVER (PARTITION BY buyer ORDER BY at) r FROM sale WHERE buyer < 100) x WHERE r > 3)
WITH m AS (DELETE FROM sale WHERE id IN (SELECT id FROM sale WHERE status = 'sent' ORDER BY at LIMIT 10) RETURNING *) INSERT INTO sale SELECT -id, buyer FROM m
WITH c AS (SELECT id FROM sale WHERE status = 'sent' ORDER BY at LIMIT 10 FOR UPDATE SKIP LOCKED), u AS (UPDATE sale s SET status = 'x' FROM c WHERE c.id = s.id RETURNING s.id) SELECT count(*) FROM u
WITH c AS (SELECT id FROM sale WHERE status = 'sent' ORDER BY at LIMIT 10), u AS (UPDATE sale s SET status = 'x' FROM c WHERE c.id = s.id RETURNING s.id) SELECT count(*) FROM u
UPDATE sale SET status = 'x' WHERE id = (SELECT min(id) FROM sale WHERE status = 'sent')
UPDATE sale SET total = (SELECT max(total) FROM sale WHERE status = 'open' AND at > '2025-11-01') WHERE id = 5
INSERT INTO sale (id, at) VALUES (0, (SELECT max(at) FROM sale WHERE status = 'sent'))
