# Starts one node beside the PostgreSQL of with-postgres.sh, for a script that compares the two.
set -euo pipefail
cd "$(dirname "$0")/.."
export PGTZ=UTC
data=integration/bench/testdata dir=$(mktemp -d) ours=postgres://postgres@127.0.0.1:16432/postgres theirs=$POLYREME_ORACLE
bin/polyreme demo --nodes 1 --data "$dir/polyreme" --sql-port 16432 --peer-port 17432 --http-port 18432 >"$dir/log" &
trap 'kill -INT $!; wait; rm -rf "$dir"' EXIT
sql() { psql -XAtq -v ON_ERROR_STOP=1 "$@"; }
for _ in $(seq 100); do sql "$ours" -c SELECT 2>/dev/null && break || sleep 0.2; done

# milliseconds SERVER NAME is the best of three times of $query. Its rows go to the file NAME.
milliseconds() {
  sql "$1" -o "$dir/$2" -c '\timing' -c "$query" -c "$query" -c "$query" | least
}

# undone is the same for a write, which is rolled back each time. The file gets its tag, too.
undone() {
  local once=(-c BEGIN -c '\timing on' -c "$query" -c '\timing off' -c ROLLBACK)
  sql "$1" -o "$dir/$2" -v QUIET=off "${once[@]}" "${once[@]}" "${once[@]}" | grep ^Time: | least
}

# committed is the same for a write that commits, on new tables each time.
committed() {
  for _ in 1 2 3; do
    sql "$1" -f $data/stock.sql
    sql "$1" -o "$dir/$2" -v QUIET=off -c '\timing on' -c "$query"
  done | grep ^Time: | least
}

least() { awk '{ print $2 }' | sort -n | sed -n 1p; }
