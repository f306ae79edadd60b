CREATE TYPE timerange AS RANGE (subtype = time);
CREATE TYPE span AS RANGE (subtype = float8, subtype_diff = float8mi);
CREATE TYPE steps AS RANGE (subtype = int, multirange_type_name = stairs);
CREATE TABLE watch (t timerange DEFAULT '[08:00,12:00)', s span[], m stairs, EXCLUDE USING gist (t WITH &&), CHECK (t <@ timerange('06:00', NULL)));
INSERT INTO watch VALUES (DEFAULT, ARRAY[span(0.1, 1e30, '(]'), '[-infinity,NaN]'], stairs(steps(1, 2, '[]'), '(2,5)', '[6,7]'));
INSERT INTO watch VALUES (timerange('11:00', '13:00'));
\d watch
SELECT *, lower(t), upper(s[1]), s[1] @> 0.5::float8, t * '[09:00,)', pg_typeof(multirange(t)), range_merge(m), span_multirange() FROM watch;
SELECT unnest(m) FROM watch ORDER BY 1 DESC;
SELECT steps(1, 2) && int4range(1, 2);
SELECT rngtypid::regtype, rngsubtype::regtype, rngmultitypid::regtype FROM pg_range WHERE rngtypid > 16383 ORDER BY 2;
DROP TYPE stairs;
DROP TYPE steps CASCADE;
DROP TABLE watch;
DROP TYPE timerange, span;
\dT
\df
