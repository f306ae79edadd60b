-- What ANALYZE finds of columns, where the sample is the whole table.
CREATE TYPE stat_mood AS ENUM ('sad', 'glad');
CREATE TEMP TABLE stat (id int, word text, mood stat_mood, nothing date, doc json);
INSERT INTO stat SELECT 13 - i, CASE WHEN i < 5 THEN 'a b' WHEN i < 10 THEN chr(100 + i) END, (ARRAY['sad', 'glad', 'glad'])[1 + i % 3]::stat_mood, NULL, '1'
  FROM generate_series(1, 12) i;
ANALYZE stat;
SELECT attname, null_frac, n_distinct, most_common_vals, most_common_freqs, histogram_bounds, correlation FROM pg_stats WHERE tablename = 'stat' ORDER BY 1;
SELECT (histogram_bounds::text::int[])[2], array_length(histogram_bounds, 1) FROM pg_stats WHERE tablename = 'stat' AND attname = 'id';
ALTER TABLE stat DROP word, ALTER id TYPE text;
SELECT staattnum FROM pg_statistic WHERE starelid = 'stat'::regclass ORDER BY 1;
DROP TABLE stat;
SELECT count(*) FROM pg_statistic WHERE starelid NOT IN (SELECT oid FROM pg_class);
DROP TYPE stat_mood;
