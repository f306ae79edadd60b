-- A million words of three to five syllables, some with accents or a capital.
SELECT setseed(0.5);
CREATE TABLE words (word text);
INSERT INTO words SELECT CASE WHEN i % 4 = 0 THEN initcap(left(word, 1)) || substr(word, 2) ELSE word END FROM (
  SELECT i, string_agg(substr('bcdfghklmnprstvz', 1 + (random() * 15)::int, 1) || substr('aeiouaeiouaeiéüo', 1 + (random() * 15)::int, 1), '') AS word
  FROM generate_series(1, 1000000) i, generate_series(1, 3 + i % 3) GROUP BY i) w;
VACUUM ANALYZE words;
