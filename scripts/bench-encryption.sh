#!/usr/bin/env bash
# Measures three encrypted nodes beside three plain ones in one run, alternating. BENCH_FLAGS are given to the load generator.
set -euo pipefail
cd "$(dirname "$0")/.."
CGO_ENABLED=0 go build -o bin/bench ./integration/bench
dir=$(mktemp -d) pids=
trap 'kill $pids; wait; rm -rf "$dir"' EXIT
bin/polyreme encryption keygen >"$dir/key"

# start NAME PORT [FLAG…] starts three nodes, whose processes have that name, and sets dsns. They use nine ports from PORT on.
start() {
  local name=$1 port=$2 join=()
  shift 2
  cp bin/polyreme "$dir/$name"
  dsns=
  for n in 0 1 2; do
    "$dir/$name" start --data "$dir/$name-$n" --sql-addr "127.0.0.1:$((port + n))" --peer-addr "127.0.0.1:$((port + 3 + n))" \
      --http-addr "127.0.0.1:$((port + 6 + n))" "${join[@]}" "$@" >"$dir/$name-$n.log" 2>&1 &
    pids+=" $!" dsns+=" postgres://postgres@127.0.0.1:$((port + n))/postgres?sslmode=disable" join=(--join "127.0.0.1:$((port + 3))")
    bin/polyreme cluster wait --http-addr "127.0.0.1:$((port + 6 + n))" --voters $((n + 1)) >/dev/null
  done
}

start encrypted "${PORT:-16440}" --encryption-key-file "$dir/key"
encrypted=$dsns
start plain $((${PORT:-16440} + 10))
echo "## $(bin/polyreme version), $(nproc) cores, fsync on everywhere"
# shellcheck disable=SC2086
bin/bench -a "encrypted=$encrypted" -a-proc encrypted -b "plain=$dsns" -b-proc plain ${BENCH_FLAGS:-}
