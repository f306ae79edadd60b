#!/usr/bin/env bash
# Reporting queries at one node and at PostgreSQL, in turns: the best of three times. Results must be equal.
# To be run by with-postgres.sh.
set -euo pipefail
cd "$(dirname "$0")/.."
export PGTZ=UTC
data=integration/bench/testdata dir=$(mktemp -d) ours=postgres://postgres@127.0.0.1:16432/postgres theirs=$POLYREME_ORACLE
bin/polyreme demo --nodes 1 --data "$dir/polyreme" --sql-port 16432 --peer-port 17432 --http-port 18432 >"$dir/log" &
trap 'kill -INT $!; wait; rm -rf "$dir"' EXIT
sql() { psql -XAtq -v ON_ERROR_STOP=1 "$@"; }

sql "$theirs" -f $data/schema.sql -f $data/rows.sql -c 'VACUUM ANALYZE'
pg_dump -a "$theirs" | sql "$ours" -f $data/schema.sql -f - -c ANALYZE >/dev/null

milliseconds() {
  sql "$1" -o "$dir/$2" -c '\timing' -c "$query" -c "$query" -c "$query" | awk '{ print $2 }' | sort -n | sed -n 1p
}
grep -v '^--' $data/queries.sql | while read -r query; do
  echo "$(milliseconds "$ours" a) $(milliseconds "$theirs" b) ${query:7:60}"
  cmp "$dir/a" "$dir/b" >&2
done | awk '{ r = $1 / $2; s += log(r); printf "%2d %8.1f %8.1f %6.1f×", NR, $1, $2, r; $1 = $2 = ""; print }
  END { printf "geometric mean %.2f×\n", exp(s / NR) }'
