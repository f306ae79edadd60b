-- A view shows the cast to the base type of a value that has its domain from a function or a sub-query.
CREATE SCHEMA tr_printed_domain_casts;
SET search_path TO tr_printed_domain_casts;
CREATE DOMAIN small AS int;
CREATE TABLE t (a small);
CREATE VIEW moded AS SELECT '[3,)'::int4range @> (mode() WITHIN GROUP (ORDER BY a))::int AS x FROM t;
CREATE VIEW lagged AS SELECT '[3,)'::int4range @> (lag(a) OVER ())::int AS x FROM t;
CREATE VIEW asked AS SELECT '[3,)'::int4range @> (SELECT a FROM t)::int AS x;
CREATE VIEW passed AS SELECT '[3,)'::int4range @> coalesce(m, m)::int AS x FROM (SELECT first_value(a) OVER () AS m FROM t) s;
SELECT definition FROM pg_views WHERE schemaname = current_schema ORDER BY viewname;
SET client_min_messages TO warning;
DROP SCHEMA tr_printed_domain_casts CASCADE;
