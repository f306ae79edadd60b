#!/usr/bin/env bash
# Built-in functions at one node and at PostgreSQL, in turns: µs for each row of a scan that calls one. It lists those that
# take over 2 µs and over 3 times as long. FUNCTIONS is a regular expression for some. To be run by with-postgres.sh.
. "$(dirname "$0")/beside.sh"

sql "$theirs" -f $data/functions.sql
sql "$ours" -f $data/functions.sql
sql "$theirs" -c 'SELECT call FROM calls ORDER BY 1' | grep -E "${FUNCTIONS:-.}" | while read -r call; do
  query="SELECT count($call) FROM sample"
  if a=$(milliseconds "$ours" a) && b=$(milliseconds "$theirs" b); then echo "$a $b ${call#pg_catalog.}"; fi 2>/dev/null
done | awk '{ r = $1 / $2; s += log(r); over += r > 3 }
  r > 3 && $1 / 4 > 2 { printf "%7.2f %7.2f %5.1f×", $1 / 4, $2 / 4, r; $1 = $2 = ""; print }
  END { printf "%d functions, geometric mean %.2f×, %d over 3×\n", NR, exp(s / NR), over }'
