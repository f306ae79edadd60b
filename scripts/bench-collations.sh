#!/usr/bin/env bash
# Sorting and indexing a million words at one node and at PostgreSQL with ICU, in turns: the best of three in ms. To be run by with-postgres.sh.
. "$(dirname "$0")/beside.sh"

sql "$theirs" -f $data/words.sql >/dev/null
sql "$theirs" -c 'COPY words TO STDOUT' | sql "$ours" -c 'CREATE TABLE words (word text)' -c 'COPY words FROM STDIN' -c 'ANALYZE words'
for collation in en-US-x-icu C; do
  key="word COLLATE \"$collation\""
  for query in "SELECT word FROM words ORDER BY $key" "CREATE INDEX ON words ($key)"; do
    echo "$(milliseconds "$ours" a) $(milliseconds "$theirs" b) $query"
    cmp "$dir/a" "$dir/b" >&2
  done
done | awk '{ printf "%6.0f %6.0f %4.1f×", $1, $2, $1 / $2; $1 = $2 = ""; print }'
