-- Writes parameters.tsv, the parameters that pg_settings of PostgreSQL 15 lists:
--
--   psql -X -f gen/parameters.sql >parameters.tsv
--
-- parameters18.tsv has the lines from PostgreSQL 18 whose names are new, but for transaction_timeout, which both levels have.
--
-- Columns: name, type, context, unit, least and greatest value, values of an enum,
-- value at boot, flags, category, description and its second sentence. The texts are
-- PostgreSQL's: see LICENSE.postgresql.
\copy (SELECT name, vartype, context, unit, min_val, max_val, array_to_string(enumvals, ','), boot_val, array_to_string(pg_settings_get_flags(name), ','), category, short_desc, extra_desc FROM pg_settings ORDER BY name COLLATE "C") TO pstdout
