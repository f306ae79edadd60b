-- The tables of TestRules, a, b and most others with the same number of rows. Rows of a and b are equal in all columns but id and t where their k is,
-- although many are written differently.
CREATE TYPE pair AS (n numeric, t text);
CREATE TABLE a (id int PRIMARY KEY, k int, g int, big int8, f float8, r float4, n numeric, t text, ci citext, ch char(8), iv interval,
	j jsonb, ints int[], nums numeric[], span numrange, d date, ts timestamp, pair pair);
CREATE TABLE b (LIKE a INCLUDING ALL);
INSERT INTO a SELECT i, k, i % 10, k, CASE k WHEN 2 THEN 'NaN' ELSE k / 4.0::float8 END, k / 4.0, k, 't' || k, 'Ci' || k, k, k * interval '1 day',
	jsonb_build_object('n', k), ARRAY[k], ARRAY[k], numrange(k, k + 1), date '2020-01-01' + k, date '2020-01-01' + k, (k, 'x')::pair
	FROM (SELECT i, nullif(i - 1, 7) k FROM generate_series(1, :rows) i) v;
INSERT INTO b SELECT i, k, i % 10, k, CASE k WHEN 2 THEN 'NaN' WHEN 0 THEN '-0' ELSE k / 4.0::float8 END, k / 4.0, k + 0.0, 't' || k, 'cI' || k, k || ' ', k * interval '24 hours',
	jsonb_build_object('n', k + 0.0), ARRAY[k], ARRAY[k + 0.0], numrange(k + 0.0, k + 1), date '2020-01-01' + k, date '2020-01-01' + k, (k + 0.0, 'x')::pair
	FROM (SELECT i, nullif(2 * i - 2, 8) k FROM generate_series(1, :rows) i) v;
CREATE TABLE sale (id int PRIMARY KEY, buyer int, state text, at int, total numeric);
CREATE INDEX ON sale (buyer);
CREATE INDEX ON sale (state);
CREATE INDEX ON sale (at);
INSERT INTO sale SELECT i, nullif(i * 7 % (:rows / 2), 1), CASE WHEN i < 4 THEN 'open' ELSE 'sent' END, -i, i % 11 FROM generate_series(1, :rows) i;
CREATE TABLE measure AS SELECT id, f FROM b;
CREATE INDEX ON measure (f);
CREATE TABLE three (id int PRIMARY KEY, k int);
INSERT INTO three VALUES (1, 4), (2, 600), (3, NULL);

CREATE TABLE parted (id int PRIMARY KEY, k int, u int, t text, n numeric) PARTITION BY RANGE (id);
CREATE TABLE parted_low PARTITION OF parted FOR VALUES FROM (MINVALUE) TO (300);
CREATE TABLE parted_middle (n numeric, t text, u int, k int, id int NOT NULL);
ALTER TABLE parted ATTACH PARTITION parted_middle FOR VALUES FROM (300) TO (700);
CREATE TABLE parted_rest PARTITION OF parted DEFAULT;
CREATE INDEX ON parted (k);
INSERT INTO parted SELECT id, k, k, t, n FROM b;
CREATE TABLE parent (id int PRIMARY KEY, k int);
CREATE TABLE child (more text, PRIMARY KEY (id)) INHERITS (parent);
INSERT INTO parent SELECT id, k FROM b WHERE id % 2 = 0;
INSERT INTO child SELECT id, k FROM b WHERE id % 2 = 1;

CREATE TABLE indexed AS SELECT id, k, g, t, ints FROM b;
CREATE INDEX ON indexed (upper(t));
CREATE INDEX ON indexed (k) WHERE g = 3;
CREATE INDEX ON indexed (g, id);
CREATE INDEX ON indexed USING gin (ints);

-- Their policies hold for the role pg_monitor. That of guarded calls a function, which is volatile as most are.
CREATE FUNCTION allowed(g int) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN g <> 0; END';
CREATE FUNCTION twice(k int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN 2 * k; END';
CREATE TABLE secret (id int PRIMARY KEY, k int, g int, t text);
CREATE TABLE guarded (LIKE secret INCLUDING ALL);
INSERT INTO secret SELECT id, k, g, t FROM b;
INSERT INTO guarded TABLE secret;
ALTER TABLE secret ENABLE ROW LEVEL SECURITY;
ALTER TABLE guarded ENABLE ROW LEVEL SECURITY;
CREATE POLICY most ON secret USING (g <> 0);
CREATE POLICY most ON guarded USING (allowed(g));
CREATE VIEW fenced WITH (security_barrier) AS SELECT id, k, t FROM b WHERE g <> 0;
GRANT ALL ON a, b, three, parted, secret, guarded, fenced TO PUBLIC;

-- Both sizes share this one, which is too large for the processor's cache.
CREATE TABLE IF NOT EXISTS public.scattered (id int PRIMARY KEY, near int, far int, more int);
CREATE INDEX IF NOT EXISTS scattered_near ON public.scattered (near);
CREATE INDEX IF NOT EXISTS scattered_far ON public.scattered (far);
INSERT INTO public.scattered SELECT i, 2 * i, i * 7919 % 30011, i FROM generate_series(1, 30010) i WHERE NOT EXISTS (TABLE public.scattered);

CREATE TABLE named AS SELECT id, t, t::varchar COLLATE "en-x-icu" AS word, ci FROM b;
CREATE INDEX ON named (t);
CREATE INDEX ON named (upper(t));
CREATE INDEX ON named (word varchar_pattern_ops);
CREATE INDEX ON named (ci);
INSERT INTO named SELECT -1, w, w, w FROM unnest('{az1,AZ2,a@,a[,éa,êa,a.c,abc,ac,a%c}'::text[]) w;
