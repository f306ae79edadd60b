#!/usr/bin/env bash
# Reporting queries, and the queries and writes of applications, at one node and at PostgreSQL, in turns: the best of three times. Results must be equal.
# To be run by with-postgres.sh.
. "$(dirname "$0")/beside.sh"

sql "$theirs" -f $data/schema.sql -f $data/rows.sql -c 'VACUUM ANALYZE'
pg_dump -a "$theirs" | sql "$ours" -f $data/schema.sql -f - -c ANALYZE >/dev/null

for list in queries lookups writes; do
  [ $list = writes ] && timed=undone from=0 || timed=milliseconds from=7
  grep -v '^--' $data/$list.sql | while read -r query; do
    echo "$($timed "$ours" a) $($timed "$theirs" b) ${query:from:60}"
    cmp "$dir/a" "$dir/b" >&2
  done | awk -v list=$list '{ r = $1 / $2; s += log(r); printf "%3d %8.1f %8.1f %6.1f×", NR, $1, $2, r; $1 = $2 = ""; print }
    END { printf "%s: geometric mean %.2f×\n", list, exp(s / NR) }'
done
