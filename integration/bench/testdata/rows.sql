-- As many as TPC-H has at the scale :scale, in about its distributions. The shop has one size. PostgreSQL makes them for both.
SELECT (10000 * :scale)::int AS suppliers \gset
CREATE FUNCTION below(int) RETURNS int RETURN floor(random() * $1);
CREATE FUNCTION one_of(text) RETURNS text RETURN (string_to_array($1, ','))[1 + below(cardinality(string_to_array($1, ',')))];
DO 'BEGIN PERFORM setseed(0.5); END';
INSERT INTO region SELECT i - 1, r FROM string_to_table('AFRICA,AMERICA,ASIA,EUROPE,MIDDLE EAST', ',') WITH ORDINALITY t (r, i);
INSERT INTO nation SELECT i, 'NATION ' || i, i % 5 FROM generate_series(0, 24) i;
INSERT INTO supplier SELECT i, 'Supplier#' || i, md5(i::text), below(25), 10 + below(25) || '-' || i, below(1100000) / 100.0 - 1000,
  CASE below(100) WHEN 0 THEN 'Customer has Complaints' ELSE md5(i::text) END FROM generate_series(1, :suppliers) i;
INSERT INTO customer SELECT i, 'Customer#' || i, md5(i::text), below(25), 10 + below(25) || '-' || i, below(1100000) / 100.0 - 1000,
  one_of('AUTOMOBILE,BUILDING,FURNITURE,MACHINERY,HOUSEHOLD'), md5(i::text) FROM generate_series(1, 15 * :suppliers) i;
INSERT INTO part SELECT i, CASE below(90) WHEN 0 THEN 'forest ' ELSE '' END || md5(i::text) || CASE below(18) WHEN 0 THEN ' green' ELSE '' END, 'Manufacturer#' || below(5),
  'Brand#' || 1 + below(5) || 1 + below(5), one_of('STANDARD,SMALL,MEDIUM,LARGE,ECONOMY,PROMO') || one_of(' ANODIZED, BURNISHED, PLATED, POLISHED, BRUSHED') || one_of(' TIN, NICKEL, BRASS, STEEL, COPPER'),
  1 + below(50), one_of('SM ,LG ,MED ,JUMBO ,WRAP ') || one_of('CASE,BOX,BAG,JAR,PKG,PACK,CAN,DRUM') FROM generate_series(1, 20 * :suppliers) i;
INSERT INTO partsupp SELECT i / 4, 1 + (i / 4 + i % 4 * 251) % :suppliers, 1 + below(9999), 1 + below(99900) / 100.0 FROM generate_series(4, 80 * :suppliers + 3) i;
INSERT INTO orders SELECT i, 3 * below(5 * :suppliers) + 1 + below(2), one_of('F,O'), below(40000000) / 100.0, date '1992-01-01' + below(2406), one_of('1-URGENT,2-HIGH,3-MEDIUM,4-NOT SPECIFIED,5-LOW'), 0,
  CASE below(100) WHEN 0 THEN 'special small requests' ELSE md5(i::text) END FROM generate_series(1, 150 * :suppliers) i;
INSERT INTO lineitem SELECT o_orderkey, n, p, 1 + (p + below(4) * 251) % :suppliers, q, q * (900 + p % 1000 * 1.01), below(11) / 100.0, below(9) / 100.0,
  CASE WHEN d > '1995-06-01' THEN 'N' ELSE one_of('R,A') END, CASE WHEN d > '1995-06-17' THEN 'O' ELSE 'F' END, d, o_orderdate + 30 + below(61), d + 1 + below(30),
  one_of('DELIVER IN PERSON,COLLECT COD,NONE,TAKE BACK RETURN'), one_of('REG AIR,AIR,RAIL,SHIP,TRUCK,MAIL,FOB')
FROM (SELECT *, 1 + below(20 * :suppliers) p, 1 + below(50) q, o_orderdate + 1 + below(121) d FROM orders, generate_series(1, 1 + o_orderkey % 7) n) s;

INSERT INTO buyer SELECT i, 'b' || i || '@host' || below(50) || '.example', one_of('de,fr,us,us,us,jp,br,in'), jsonb_build_object('tier', below(4), 'news', below(2) = 0) FROM generate_series(1, 20000) i;
INSERT INTO product SELECT i, md5(i::text), below(40), below(20000) / 100.0 FROM generate_series(1, 1000) i;
INSERT INTO sale SELECT i, 1 + below(19000), CASE below(100) WHEN 0 THEN 'open' ELSE one_of('paid,sent,sent,sent,returned') END,
  timestamptz '2024-01-01 00:00Z' + i * interval '5 min', below(50000) / 100.0 FROM generate_series(1, 200000) i;
INSERT INTO line SELECT i / 3, i % 3, 1 + below(990), 1 + below(5), below(20000) / 100.0 FROM generate_series(3, 600002) i;
