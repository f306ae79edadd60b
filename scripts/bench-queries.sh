#!/usr/bin/env bash
# Reporting queries, and the queries and writes of applications, at one node and at PostgreSQL, in turns: the best of three times. Results must be equal.
# Queries are timed with one processor each, and then with the default number of workers. With the argument tpch it runs the 22
# queries of TPC-H at scale 1 instead. To be run by with-postgres.sh.
. "$(dirname "$0")/beside.sh"

[ "${1:-}" = tpch ] && scale=1 || scale=0.1
sql "$theirs" -v scale=$scale -f $data/schema.sql -f $data/rows.sql -c 'VACUUM ANALYZE'
pg_dump -a "$theirs" | sql "$ours" -f $data/schema.sql -f - -c ANALYZE >/dev/null

# compare TITLE LIST WORKERS [COUNT] times the statements of a list, or so many of its first.
compare() {
  case $2 in
  writes) timed=undone from=0 ;;
  commits) timed=committed from=0 ;;
  *) timed=milliseconds from=7 ;;
  esac
  export PGOPTIONS="-c max_parallel_workers_per_gather=$3"
  grep -v '^--' "$data/$2.sql" | sed -n "1,${4:-\$}p" | while read -r query; do
    echo "$($timed "$ours" a) $($timed "$theirs" b) ${query:from:60}"
    cmp "$dir/a" "$dir/b" >&2
  done | awk -v title="$1" '{ r = $1 / $2; s += log(r); if (r > worst) worst = r; printf "%3d %8.1f %8.1f %6.1f×", NR, $1, $2, r; $1 = $2 = ""; print }
    END { printf "%s: geometric mean %.2f×, worst %.1f×\n", title, exp(s / NR), worst }'
}

if [ $scale = 1 ]; then
  compare "TPC-H, one processor" queries 0 22
  compare "TPC-H, two workers" queries 2 22
else
  compare "queries, one processor" queries 0
  compare "queries, two workers" queries 2
  compare lookups lookups 0
  compare writes writes 0
  compare "writes with COMMIT" commits 0
  for server in "$ours" "$theirs"; do sql "$server" -v rows=300000 -f $data/shop.sql -c 'VACUUM ANALYZE'; done
  sleep 60 # GIN and GiST indexes are filled in the background.
  compare shapes shapes 0
fi
