#!/usr/bin/env bash
# The search for nearest neighbours at one node and at pgvector's HNSW, for each size in ROWS. To be run by with-postgres.sh with PostgreSQL 18.
set -euo pipefail
cd "$(dirname "$0")/.."
dir=$(mktemp -d) port=${PORT:-16432}
ours=postgres://postgres@127.0.0.1:$port/postgres
bin/polyreme start --data "$dir/polyreme" --sql-addr "127.0.0.1:$port" --peer-addr "127.0.0.1:$((port + 1))" --http-addr "127.0.0.1:$((port + 2))" >"$dir/log" 2>&1 &
trap 'kill -INT $!; wait; rm -rf "$dir"' EXIT
for _ in $(seq 100); do psql -XAtq "$ours" -c SELECT 2>/dev/null && break || sleep 0.2; done

for rows in ${ROWS:-100000 1000000}; do
  go run ./integration/bench/vectors -rows "$rows" -dims "${DIMS:-768}" "$ours" "$dir/log" "$POLYREME_ORACLE"
done
awk '/^VmHWM/ { printf "\nThe peak memory of the node was %d MB.\n", $2 / 1024 }' /proc/$!/status
