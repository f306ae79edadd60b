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
