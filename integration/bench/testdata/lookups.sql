-- What applications and their ORMs ask of the same tables: mostly few rows.
SELECT buyer, count(*) FROM sale GROUP BY buyer ORDER BY buyer LIMIT 20
SELECT sku, sum(quantity) FROM line GROUP BY sku ORDER BY sku DESC LIMIT 5
SELECT DISTINCT buyer FROM sale ORDER BY buyer LIMIT 20
SELECT DISTINCT ON (buyer) buyer, total FROM sale ORDER BY buyer, at DESC LIMIT 20
SELECT * FROM sale ORDER BY buyer, id LIMIT 20
SELECT * FROM sale ORDER BY at DESC, id DESC LIMIT 20
SELECT * FROM sale WHERE (at, id) > ('2025-03-01', 5) ORDER BY at, id LIMIT 20
SELECT * FROM sale WHERE at < '2025-03-01' OR (at = '2025-03-01' AND id < 9) ORDER BY at DESC, id DESC LIMIT 20
SELECT b.id, count(s.id) FROM buyer b LEFT JOIN sale s ON s.buyer = b.id GROUP BY b.id ORDER BY b.id LIMIT 20
SELECT b.email, count(s.id) FROM buyer b LEFT JOIN sale s ON s.buyer = b.id GROUP BY b.id ORDER BY b.email LIMIT 20
SELECT s.id, b.email FROM sale s JOIN buyer b ON b.id = s.buyer ORDER BY s.at DESC LIMIT 20
SELECT s.id, b.email FROM sale s LEFT JOIN buyer b ON b.id = s.buyer WHERE b.country = 'de' ORDER BY s.id DESC LIMIT 20
SELECT count(*) FROM sale s LEFT JOIN buyer b ON b.id = s.buyer
SELECT count(*) FROM (SELECT DISTINCT s.id FROM sale s JOIN line l ON l.sale = s.id WHERE l.sku = 5) x
SELECT id FROM buyer b WHERE EXISTS (SELECT FROM sale WHERE buyer = b.id AND at > '2025-11-20') ORDER BY 1
SELECT id FROM sale s WHERE EXISTS (SELECT FROM buyer WHERE id = s.buyer AND email = 'b7@host3.example') ORDER BY 1
SELECT id FROM sale s WHERE EXISTS (SELECT FROM line WHERE sale = s.id AND sku = 77) ORDER BY 1
SELECT id FROM buyer b WHERE EXISTS (SELECT FROM sale s JOIN line l ON l.sale = s.id WHERE s.buyer = b.id AND l.sku = 77) ORDER BY 1
SELECT sku FROM product p WHERE NOT EXISTS (SELECT FROM line WHERE sku = p.sku) ORDER BY 1
SELECT count(*) FROM product p WHERE EXISTS (SELECT FROM sale WHERE total = p.price)
SELECT count(*) FROM product p WHERE NOT EXISTS (SELECT FROM sale WHERE total = p.price + 400)
SELECT count(*) FROM buyer b WHERE NOT EXISTS (SELECT FROM customer WHERE lower(c_name) = lower(b.email))
SELECT count(*) FROM (VALUES (1), (2), (3)) v(x) JOIN sale s ON s.buyer % 1000 = v.x
SELECT count(*) FROM region r JOIN sale s ON s.id / 50000 = r.r_regionkey
SELECT min(at), max(at) FROM sale
SELECT min(id), max(id) FROM sale
SELECT max(at) FROM sale WHERE status = 'sent'
SELECT count(DISTINCT buyer) FROM sale
SELECT DISTINCT status FROM sale ORDER BY 1
SELECT * FROM sale WHERE id = ANY ('{5,500,50000}') ORDER BY id
SELECT * FROM sale WHERE buyer = ANY (ARRAY(SELECT id FROM buyer ORDER BY id LIMIT 5)) ORDER BY id
SELECT s.id FROM unnest('{5,6,7}'::int[]) u JOIN sale s ON buyer = u ORDER BY 1
SELECT id FROM buyer WHERE email LIKE 'b123%' ORDER BY 1
SELECT id FROM buyer WHERE lower(email) = 'b7@host3.example'
SELECT * FROM (SELECT id, at FROM sale WHERE buyer = 5 UNION ALL SELECT id, at FROM sale WHERE buyer = 6) x ORDER BY at LIMIT 5
SELECT * FROM (SELECT id FROM sale UNION ALL SELECT id FROM buyer) x ORDER BY id LIMIT 5
SELECT * FROM (SELECT buyer, sum(total) t FROM sale GROUP BY 1) x WHERE buyer = 77
SELECT b.id, x.t FROM buyer b JOIN (SELECT buyer, sum(total) t FROM sale GROUP BY 1) x ON x.buyer = b.id WHERE b.id = 77
SELECT * FROM (SELECT id, buyer, row_number() OVER (PARTITION BY buyer ORDER BY at) r FROM sale) x WHERE buyer = 77 ORDER BY r
SELECT id FROM (SELECT id, row_number() OVER (ORDER BY at) r FROM sale) x WHERE r <= 10 ORDER BY 1
SELECT id, sum(total) OVER (ORDER BY id) FROM sale ORDER BY id LIMIT 10
SELECT id, count(*) OVER () FROM sale WHERE status = 'open' ORDER BY id LIMIT 10
SELECT id, (SELECT sum(quantity) FROM line WHERE sale = s.id) FROM sale s ORDER BY total DESC, id LIMIT 10
SELECT id, to_char(at, 'Day DD Month YYYY'), md5(s::text) FROM sale s ORDER BY total DESC, id LIMIT 10
SELECT count(*) FROM sale WHERE at > timestamptz '2025-11-25' - interval '7 days'
SELECT count(*) FROM sale WHERE at BETWEEN '2025-01-01' AND '2025-01-02' AND status IN ('sent', 'paid')
SELECT count(*) FROM sale WHERE (NULL::int IS NULL OR buyer = NULL) AND (77 IS NULL OR buyer = 77)
SELECT count(*) FROM sale WHERE buyer IS NULL
SELECT count(*) FROM sale WHERE buyer = 5 OR id IN (SELECT sale FROM line WHERE sku = 77)
SELECT count(*) FROM sale WHERE (buyer, status) IN ((5, 'sent'), (6, 'paid'))
SELECT count(*) FROM line WHERE (sale, n) IN (SELECT id, 1 FROM sale WHERE buyer = 77)
WITH RECURSIVE r(id) AS (SELECT 199999::bigint UNION SELECT buyer FROM sale JOIN r USING (id)) SELECT count(*) FROM r
SELECT EXISTS (SELECT FROM sale WHERE status = 'lost')
SELECT count(*) FROM sale WHERE buyer = 77::bigint OR buyer = 78::smallint
SELECT id FROM sale WHERE buyer = 5 ORDER BY id DESC LIMIT 1
SELECT * FROM sale WHERE buyer IN (SELECT id FROM buyer WHERE country = 'de') ORDER BY at DESC LIMIT 10
SELECT count(*) FROM sale WHERE buyer = 77 AND id IN (SELECT sale FROM line)
SELECT count(*) FROM sale WHERE buyer = 77 AND id IN (SELECT sale FROM line WHERE quantity > 2)
SELECT * FROM buyer WHERE id = 5 AND id IN (SELECT buyer FROM sale WHERE total > 100)
SELECT id FROM buyer WHERE id IN (SELECT buyer FROM sale WHERE total > 100) ORDER BY id LIMIT 10
SELECT s.id, x.n FROM sale s LEFT JOIN (SELECT sale, count(*) n FROM line GROUP BY 1) x ON x.sale = s.id WHERE s.id = 77
SELECT s.id, x.n FROM sale s LEFT JOIN (SELECT sale, count(*) n FROM line GROUP BY 1) x ON x.sale = s.id WHERE s.buyer = 77 ORDER BY 1
SELECT DISTINCT s.id, s.at FROM sale s JOIN line l ON l.sale = s.id ORDER BY s.id LIMIT 10
SELECT DISTINCT b.id, b.email FROM buyer b JOIN sale s ON s.buyer = b.id WHERE s.status = 'open' ORDER BY b.email LIMIT 10
SELECT s.id, sum(quantity) FROM sale s JOIN line l ON l.sale = s.id GROUP BY s.id ORDER BY s.at DESC LIMIT 10
SELECT s.id, sum(quantity) FROM sale s JOIN line l ON l.sale = s.id GROUP BY s.id ORDER BY s.id DESC LIMIT 10
SELECT s.id, count(l.n) FROM sale s LEFT JOIN line l ON l.sale = s.id GROUP BY s.id, s.at ORDER BY s.id DESC LIMIT 10
SELECT * FROM sale ORDER BY buyer NULLS FIRST, id LIMIT 10
SELECT * FROM sale ORDER BY at DESC NULLS LAST LIMIT 10
SELECT * FROM sale ORDER BY status, at DESC LIMIT 10
SELECT * FROM line ORDER BY sale DESC, n LIMIT 10
SELECT * FROM line WHERE sale BETWEEN 500 AND 510 ORDER BY 1, 2
SELECT * FROM lineitem WHERE l_partkey = 5 ORDER BY l_suppkey, l_orderkey LIMIT 3
SELECT count(*) FROM sale WHERE id = 5.0
SELECT count(*) FROM sale WHERE id::text = '5'
SELECT count(*) FROM sale WHERE buyer IN (SELECT generate_series(1, 5))
SELECT count(*) FROM sale WHERE NOT (buyer <> 5)
SELECT count(*) FROM sale WHERE (buyer = 5) IS TRUE
SELECT count(*) FROM sale WHERE CASE WHEN 1 = 1 THEN buyer = 5 ELSE true END
SELECT count(*) FROM sale WHERE 1 = 0 OR buyer = 5
SELECT count(*) FROM sale WHERE ('' = '' OR status = '') AND (5 = 0 OR buyer = 5)
SELECT count(*) FROM sale WHERE false OR buyer = 5
SELECT count(*) FROM sale WHERE buyer = coalesce(5, buyer)
SELECT count(*) FROM sale WHERE buyer = (SELECT id FROM buyer WHERE email = 'b7@host3.example')
SELECT count(*) FROM sale s JOIN buyer b ON b.id = s.buyer WHERE b.id = 5 OR s.id = 7
SELECT (SELECT max(at) FROM sale WHERE buyer = b.id) FROM buyer b ORDER BY id LIMIT 50
SELECT p.sku, (SELECT max(sale) FROM line WHERE sku = p.sku) FROM product p ORDER BY 1
SELECT b.id, s.id FROM buyer b LEFT JOIN LATERAL (SELECT id FROM sale WHERE buyer = b.id ORDER BY at DESC LIMIT 1) s ON true ORDER BY b.id LIMIT 20
SELECT id FROM sale WHERE buyer = 5 UNION SELECT sale FROM line WHERE sku = 5 ORDER BY 1 LIMIT 5
SELECT id, at FROM sale WHERE status = 'paid' UNION ALL SELECT id, at FROM sale WHERE status = 'sent' ORDER BY at DESC LIMIT 5
WITH x AS (SELECT * FROM sale WHERE status = 'sent') SELECT id FROM x ORDER BY at DESC LIMIT 5
SELECT count(*) FROM (SELECT FROM sale LIMIT 1000) x
SELECT count(*) FROM (SELECT * FROM sale ORDER BY at) x
SELECT count(*) FROM sale s WHERE (SELECT count(*) FROM line WHERE sale = s.id) > 2 AND buyer < 100
SELECT id, lag(total) OVER (ORDER BY at) FROM sale ORDER BY at LIMIT 10
SELECT status, max(at) FROM sale GROUP BY 1 ORDER BY 1
SELECT count(*) FROM orders o JOIN customer c ON c_custkey = o_custkey LEFT JOIN nation ON n_nationkey = c_nationkey WHERE c_name = 'x'
SELECT count(*) FROM sale s LEFT JOIN (line l JOIN product p USING (sku)) ON l.sale = s.id WHERE s.buyer = 5
SELECT count(*) FROM line l RIGHT JOIN sale s ON l.sale = s.id WHERE s.buyer = 5
SELECT count(*) FROM sale WHERE at >= current_date - 30 AND at < now()
SELECT count(*) FROM sale a LEFT JOIN sale b ON a.buyer = b.buyer AND b.at > a.at WHERE b.id IS NULL
SELECT count(*) FROM buyer a JOIN product p ON lower(a.email) = p.name
SELECT count(*) FROM product p JOIN buyer a ON lower(p.name) = a.country
SELECT count(*) FROM buyer a JOIN buyer b ON lower(a.email) = lower(b.email) AND a.id <> b.id
SELECT count(*) FROM buyer a JOIN buyer b ON lower(a.email) = lower(b.email) AND a.id < b.id
SELECT count(*) FROM buyer a WHERE EXISTS (SELECT FROM buyer b WHERE a.id <> b.id AND lower(a.email) = lower(b.email))
SELECT count(*) FROM buyer a WHERE NOT EXISTS (SELECT FROM buyer b WHERE a.id > b.id AND lower(a.email) = lower(b.email))
SELECT count(*) FROM product a WHERE EXISTS (SELECT FROM product b WHERE a.sku > b.sku AND a.name = b.name)
SELECT count(*) FROM sale a WHERE id < 2000 AND EXISTS (SELECT FROM sale b WHERE a.total = b.total AND b.at > a.at)
SELECT count(*) FROM sale a JOIN sale b ON a.total = b.total AND b.id > a.id WHERE a.id < 2000
SELECT sum((SELECT count(*) FROM product b WHERE b.category = a.category)) FROM product a
SELECT count(*) FROM product a WHERE price = (SELECT max(price) FROM product b WHERE b.category = a.category)
SELECT count(*) FROM product p JOIN (SELECT sku, avg(price) a FROM line GROUP BY 1) x ON x.sku = p.sku WHERE p.category = 3
SELECT count(*) FROM sale WHERE total < ANY (SELECT price FROM product WHERE category = 3)
SELECT count(*) FROM sale WHERE NOT (id > 5)
SELECT count(*) FROM sale WHERE NOT (id > 5 OR total < 0)
SELECT count(*) FROM sale WHERE buyer IS NOT DISTINCT FROM 5
SELECT count(*) FROM sale WHERE (buyer = 5) = true
SELECT count(*) FROM sale WHERE NOT (buyer IS NOT NULL)
SELECT count(*) FROM sale a, sale b WHERE a.id < 1000 AND a.total = b.total AND a.buyer <> b.buyer
SELECT count(*) FROM sale WHERE total > ALL (SELECT price FROM product WHERE category = 3)
SELECT count(*) FROM buyer b JOIN sale s ON s.buyer::text = b.id::text WHERE b.id < 5000
SELECT count(*) FROM buyer b JOIN sale s ON s.buyer = (b.profile->>'tier')::int
SELECT count(*) FROM buyer b LEFT JOIN product p ON p.sku::text = b.profile->>'tier'
SELECT count(*) FROM buyer b JOIN product p ON p.name = b.email OR p.sku = b.id
SELECT count(*) FROM buyer b JOIN sale s ON s.buyer = b.id OR s.id = b.id WHERE b.id < 100
SELECT count(*) FROM buyer b JOIN sale s ON s.buyer IN (b.id, b.id + 1) WHERE b.id < 100
SELECT count(*) FROM buyer b JOIN sale s ON s.buyer = ANY (ARRAY[b.id, b.id + 1]) WHERE b.id < 100
SELECT count(*) FROM buyer a JOIN buyer b ON a.email IS NOT DISTINCT FROM b.email WHERE a.id < 300
SELECT count(*) FROM buyer a JOIN buyer b ON coalesce(a.email, '') = coalesce(b.email, '')
SELECT count(*) FROM buyer a JOIN buyer b ON (a.email, a.country) = (b.email, b.country)
SELECT count(*) FROM buyer a JOIN buyer b ON a.profile = b.profile AND a.id = 5
SELECT count(*) FROM sale a JOIN sale b ON a.at::date = b.at::date WHERE a.id < 100
SELECT count(*) FROM sale a JOIN sale b ON b.at BETWEEN a.at AND a.at + interval '1 hour' WHERE a.id < 3000
SELECT count(*) FROM generate_series(0, 490, 10) g JOIN sale ON total >= g AND total < g + 10 WHERE id < 20000
SELECT count(*) FROM buyer WHERE (email, country) IN (SELECT email, country FROM buyer WHERE id % 2 = 0)
SELECT count(*) FROM buyer WHERE (email, country) NOT IN (SELECT email, country FROM buyer WHERE id % 2 = 0)
SELECT count(*) FROM buyer WHERE lower(email) NOT IN (SELECT lower(email) FROM buyer WHERE id % 2 = 0)
SELECT count(*) FROM buyer b WHERE country = 'de' OR EXISTS (SELECT FROM product WHERE name = b.email)
SELECT count(*) FROM buyer b WHERE EXISTS (SELECT FROM sale s JOIN line l ON l.sale = s.id WHERE s.total = b.id AND l.sku = 7)
SELECT count(*) FROM buyer b WHERE NOT EXISTS (SELECT FROM sale s JOIN line l ON l.sale = s.id WHERE s.buyer = b.id AND l.sku = 7)
SELECT count(*) FROM buyer b WHERE EXISTS (SELECT FROM (SELECT buyer, sum(total) t FROM sale GROUP BY 1) x WHERE x.buyer = b.id AND t > 3000)
WITH t AS (SELECT buyer, sum(total) t FROM sale GROUP BY 1) SELECT count(*) FROM t a WHERE NOT EXISTS (SELECT FROM t b WHERE b.buyer = a.buyer + 1)
WITH t AS (SELECT buyer, sum(total) t FROM sale GROUP BY 1) SELECT count(*) FROM t WHERE t > (SELECT avg(t) FROM t)
WITH t AS (SELECT at::date d, sum(total) t FROM sale GROUP BY 1) SELECT count(*) FROM t a JOIN t b ON b.d = a.d - 1 WHERE a.t > b.t
WITH t AS (SELECT buyer, count(*) n FROM sale GROUP BY 1) SELECT count(*) FROM buyer b WHERE NOT EXISTS (SELECT FROM t WHERE t.buyer = b.id)
WITH RECURSIVE r AS (SELECT 1::bigint id UNION ALL SELECT s.id FROM r JOIN sale s ON s.id / 2 = r.id WHERE s.id < 3000) SELECT count(*) FROM r
WITH RECURSIVE r AS (SELECT 1 id UNION SELECT p.sku FROM r JOIN product p ON p.category = r.id) SELECT count(*) FROM r
WITH RECURSIVE r AS (SELECT 1::bigint id UNION SELECT s.id FROM r JOIN sale s ON s.buyer = r.id) SELECT count(*) FROM r
WITH RECURSIVE r AS (SELECT 1::bigint id UNION SELECT s.id FROM r JOIN sale s ON s.total = r.id) SELECT count(*) FROM r
SELECT count(*) FROM product p, LATERAL (SELECT count(*) n FROM buyer WHERE country = p.name) x WHERE p.sku < 100
SELECT count(*) FROM (SELECT email FROM buyer INTERSECT SELECT name FROM product) x
SELECT count(*) FROM (SELECT id, buyer FROM sale UNION ALL SELECT id, id FROM buyer) u JOIN buyer b ON b.id = u.buyer WHERE b.id = 5
SELECT count(*) FROM (SELECT id, buyer FROM sale UNION ALL SELECT id, id FROM buyer) u JOIN buyer b ON b.id = u.id WHERE b.email = (SELECT email FROM buyer WHERE id = 7)
SELECT id FROM (SELECT id, at FROM sale WHERE buyer < 9000 UNION ALL SELECT id, at FROM sale WHERE buyer >= 9000) u ORDER BY at DESC LIMIT 10
SELECT id FROM sale WHERE (at, id) > ('2025-01-01', 5) ORDER BY at, id LIMIT 10
SELECT id FROM sale WHERE at > '2025-01-01' OR at = '2025-01-01' AND id > 5 ORDER BY at, id LIMIT 10
SELECT id FROM sale ORDER BY at DESC NULLS LAST LIMIT 10
SELECT id FROM sale ORDER BY at DESC, id ASC LIMIT 10
SELECT s.id FROM sale s JOIN buyer b ON b.id = s.buyer WHERE b.country = 'de' ORDER BY s.at DESC LIMIT 10
SELECT s.id FROM sale s LEFT JOIN buyer b ON b.id = s.buyer ORDER BY s.at DESC LIMIT 10
SELECT DISTINCT s.id, s.at FROM sale s JOIN line l ON l.sale = s.id ORDER BY s.id DESC LIMIT 10
SELECT count(*) FROM (SELECT s.id FROM sale s LEFT JOIN buyer b ON b.id = s.buyer LEFT JOIN product p ON p.sku = b.id) x
SELECT count(*) FROM sale WHERE id = '5'::numeric
SELECT count(*) FROM sale WHERE id = 5::float8
SELECT count(*) FROM sale WHERE buyer = ANY ('{1,2,3}'::bigint[])
SELECT count(*) FROM sale WHERE buyer IN (SELECT unnest('{1,2,3}'::int[]))
SELECT count(*) FROM sale WHERE buyer IN (SELECT value::int FROM jsonb_array_elements_text('[1,2,3]'))
SELECT count(*) FROM sale WHERE id IN (VALUES (1), (2))
SELECT count(*) FROM sale WHERE (id = 1 AND buyer = 2) OR (id = 3 AND buyer = 4)
SELECT count(*) FROM line WHERE (sale = 1 AND n = 2) OR (sale = 3 AND n = 1)
SELECT count(*) FROM sale WHERE id = (SELECT max(id) FROM sale) OR buyer = 5
SELECT count(*) FROM sale WHERE id = ANY (ARRAY(SELECT sale FROM line WHERE sku = 7))
SELECT count(*) FROM sale WHERE buyer <> ALL (ARRAY(SELECT id FROM buyer WHERE id % 2 = 0)) AND id < 20000
SELECT count(*) FROM buyer WHERE email LIKE ANY (ARRAY['b1%', 'b2%'])
SELECT EXISTS (SELECT FROM sale WHERE status = 'nothing' OR buyer = 0)
SELECT count(DISTINCT status) FROM sale
SELECT count(*) FROM buyer b WHERE 0 < (SELECT count(*) FROM sale WHERE buyer = b.id)
