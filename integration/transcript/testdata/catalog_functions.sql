-- What the catalog functions say of the system's own objects, ours (from 9000 on) left out.
SELECT conname, pg_get_constraintdef(oid), pg_get_constraintdef(oid, true) FROM pg_constraint WHERE contypid <> 0 ORDER BY oid;
SELECT format_type(t.oid, NULL), t.oid::regtype, pg_type_is_visible(t.oid)
FROM pg_type t JOIN pg_namespace n ON n.oid = typnamespace WHERE nspname = 'information_schema' ORDER BY t.oid LIMIT 12;
SELECT 'pg_class'::regtype::oid = (SELECT reltype FROM pg_class WHERE relname = 'pg_class') AS same,
       '_pg_class'::regtype, 'pg_class[]'::regtype, 'information_schema.yes_or_no'::regtype;
SELECT 'yes_or_no'::regtype;
SELECT oid::regprocedure, pg_function_is_visible(oid) FROM pg_proc WHERE pronamespace <> 11 ORDER BY oid;
-- All of them, as sums; with a difference here, compare the rows.
SELECT 'constraints', count(*), md5(string_agg(pg_get_constraintdef(oid) || pg_get_constraintdef(oid, true), ',' ORDER BY oid))
FROM pg_constraint WHERE oid < 16384;
SELECT 'types', count(*), md5(string_agg(format_type(oid, NULL) || oid::regtype || pg_type_is_visible(oid), ',' ORDER BY oid))
FROM pg_type WHERE oid < 16384 AND oid NOT BETWEEN 9000 AND 9999;
SELECT 'functions', count(*), md5(string_agg(oid::regprocedure || pg_function_is_visible(oid)::text || pg_get_function_arguments(oid)
  || coalesce(pg_get_function_result(oid), '') || coalesce(obj_description(oid, 'pg_proc'), ''), ',' ORDER BY oid))
FROM pg_proc WHERE oid < 16384 AND oid NOT BETWEEN 9000 AND 9999 AND proname <> 'binary_upgrade_set_next_attribute_versions';
SELECT 'operators', count(*), md5(string_agg(oid::regoperator || oid::regoper::text || pg_operator_is_visible(oid) || coalesce(obj_description(oid, 'pg_operator'), ''), ',' ORDER BY oid))
FROM pg_operator WHERE oid < 16384;
SELECT 'relations', count(*), md5(string_agg(oid::regclass || pg_table_is_visible(oid)::text || relkind, ',' ORDER BY oid))
FROM pg_class WHERE oid < 16384 AND relnamespace <> 99;
SELECT 'settings', count(*), md5(string_agg(name || vartype || context || category || short_desc || coalesce(extra_desc, '') || coalesce(unit, '') || coalesce(enumvals::text, ''), ',' ORDER BY name COLLATE "C"))
FROM pg_settings WHERE name NOT LIKE '%.%' AND name <> 'transaction_timeout';
-- The question of SQLAlchemy for domains, which it asks before it describes any table.
SELECT t.typname, format_type(t.typbasetype, t.typtypmod), NOT t.typnotnull AS nullable, t.typdefault,
  pg_type_is_visible(t.oid), n.nspname, condefs, connames
FROM pg_type t JOIN pg_namespace n ON n.oid = t.typnamespace
LEFT JOIN (SELECT contypid, array_agg(pg_get_constraintdef(oid, true)) AS condefs, array_agg(conname::text) AS connames
  FROM pg_constraint WHERE contypid <> 0 GROUP BY contypid) c ON t.oid = c.contypid
WHERE t.typtype = 'd' ORDER BY n.nspname, t.typname;
