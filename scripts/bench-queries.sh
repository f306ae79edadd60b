#!/usr/bin/env bash
# Reporting queries at one node and at PostgreSQL, in turns: the best of three times. Results must be equal.
# To be run by with-postgres.sh.
. "$(dirname "$0")/beside.sh"

sql "$theirs" -f $data/schema.sql -f $data/rows.sql -c 'VACUUM ANALYZE'
pg_dump -a "$theirs" | sql "$ours" -f $data/schema.sql -f - -c ANALYZE >/dev/null

grep -v '^--' $data/queries.sql | while read -r query; do
  echo "$(milliseconds "$ours" a) $(milliseconds "$theirs" b) ${query:7:60}"
  cmp "$dir/a" "$dir/b" >&2
done | awk '{ r = $1 / $2; s += log(r); printf "%2d %8.1f %8.1f %6.1f×", NR, $1, $2, r; $1 = $2 = ""; print }
  END { printf "geometric mean %.2f×\n", exp(s / NR) }'
