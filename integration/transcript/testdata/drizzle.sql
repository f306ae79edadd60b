-- What drizzle-kit asks about a schema.
SELECT 23 = ANY ('{int,int8,int2}'::regtype[]), '{pg_class}'::regclass[];
SELECT k.* FROM pg_index i CROSS JOIN LATERAL (SELECT unnest(i.indkey), generate_subscripts(i.indkey, 1) + 1) AS k(attnum, i)
  WHERE indexrelid = 'pg_class_relname_nsp_index'::regclass;
SELECT (SELECT sum(x * y) FROM unnest(a, a) u(x, y)) FROM (VALUES (ARRAY[1, 2]), ('{3}')) t(a);
