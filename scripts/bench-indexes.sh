#!/usr/bin/env bash
# GIN and GiST over a million rows, and functions and triggers: milliseconds at two servers, in turns.
#   scripts/bench-indexes.sh POLYREME-URL POSTGRESQL-URL     (empty databases)
set -euo pipefail

for url in "$@"; do
  psql -Xq -v ON_ERROR_STOP=1 "$url" <<'END'
CREATE EXTENSION pg_trgm;
CREATE TABLE doc (id int PRIMARY KEY, tags int[], j jsonb, words tsvector, name text, r int8range);
SELECT format($$INSERT INTO doc SELECT i, ARRAY[i %% 10, 10 + i %% 9973], jsonb_build_object('kind', i %% 7, 'owner', i %% 5003, 'k' || i %% 2003, true),
  ('common a' || i %% 1009 || ' b' || i %% 97)::tsvector, left(md5(i::text), 16), int8range(i * 7919::int8 %% 1000003, i * 7919::int8 %% 1000003 + i %% 100)
  FROM generate_series(%s, %s) i$$, n + 1, n + 20000) FROM generate_series(0, 980000, 20000) n \gexec
CREATE INDEX ON doc USING gin (tags);
CREATE INDEX ON doc USING gin (j);
CREATE INDEX ON doc USING gin (words);
CREATE INDEX ON doc USING gin (name gin_trgm_ops);
CREATE INDEX ON doc USING gist (r);
CREATE FUNCTION twice(int) RETURNS int LANGUAGE sql AS 'SELECT $1 * 2';
VACUUM ANALYZE doc;
END
done

milliseconds() { pgbench -n -M prepared -T 1 -f - "$1" <<<"$2" | awk '/latency average/ { print $4 }'; }

# Indexes are filled in the background, in the order in which they were made.
while [ "$(milliseconds "$1" 'SELECT count(*) FROM doc WHERE r @> 5::int8' | cut -d. -f1)" -gt 2 ]; do sleep 5; done

while read -r sql; do
  [[ $sql == [A-Z]* ]] || sql="SELECT count(name) FROM doc WHERE $sql"
  [ "$(psql -XAtc "$sql" "$1")" = "$(psql -XAtc "$sql" "$2")" ]
  echo "| \`${sql#*WHERE }\` | $(milliseconds "$1" "$sql") | $(milliseconds "$2" "$sql") |"
done <<'END'
tags @> '{3,500}'
tags && '{500,600}'
j @> '{"kind": 3, "owner": 77}'
j ? 'k55'
words @@ 'a5 & b7'
words @@ 'common & a77:*'
name LIKE '%abcd%'
name % 'c4ca4238a0b9'
r @> 500000::int8
r && int8range(5000, 6000)
SELECT count(*) FROM (SELECT FROM doc WHERE words @@ 'common' LIMIT 10) AS first
SELECT sum(twice(i)) FROM generate_series(1, 10000) i
DO 'DECLARE n int8 = 0; BEGIN FOR i IN 1..1000000 LOOP n = n + i; END LOOP; END'
END
