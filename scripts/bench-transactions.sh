#!/usr/bin/env bash
# Runs pgbench's transactions on three Polyreme nodes, clients spread over them, and
# on PostgreSQL 15 alone and with two standbys, alternating, and prints transactions
# per second and their ratio. All nodes share this machine: so it also prints how much CPU
# time a transaction takes on the busiest node of either cluster, which is what bounds it
# where each node has a machine. fsync is on everywhere. SCALES, CLIENTS, SECONDS_EACH and
# ROUNDS choose what is run. With DELAY=1ms each direction between two nodes takes so long, also
# between PostgreSQL's, and all clients are first at the leader and then at a follower.
set -euo pipefail
cd "$(dirname "$0")/.."
dir=$(mktemp -d)
chmod 755 "$dir"
. scripts/clusters.sh
delay=
cleanup() {
  stop_clusters
  stop_postgres "$dir/alone"
  [ -z "$delay" ] || kill "$delay"
  rm -rf "$dir"
}
trap cleanup EXIT

shift=0
if [ -n "${DELAY:-}" ]; then
  shift=100
  go build -o "$dir/delay" ./integration/delay
  # shellcheck disable=SC2046
  "$dir/delay" -by "$DELAY" $(for port in 17432 17433 17434 16502; do echo "127.0.0.1:$((port + shift))=127.0.0.1:$port"; done) &
  delay=$!
fi
start_clusters "$shift"
[ -z "${DELAY:-}" ] || psql -Xq -p 16432 -c 'ALTER SYSTEM SET polyreme.leader_follows_writers = off' # so that the follower stays one
start_postgres "$dir/alone" 16501

cat >"$dir/ten.sql" <<'SQL'
BEGIN;
INSERT INTO bench_ten(n) VALUES (1); INSERT INTO bench_ten(n) VALUES (2); INSERT INTO bench_ten(n) VALUES (3);
INSERT INTO bench_ten(n) VALUES (4); INSERT INTO bench_ten(n) VALUES (5); INSERT INTO bench_ten(n) VALUES (6);
INSERT INTO bench_ten(n) VALUES (7); INSERT INTO bench_ten(n) VALUES (8); INSERT INTO bench_ten(n) VALUES (9);
INSERT INTO bench_ten(n) VALUES (10);
COMMIT;
SQL
cat >"$dir/queue.sql" <<'SQL'
BEGIN;
SELECT id FROM bench_job WHERE NOT done ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED \gset
UPDATE bench_job SET done = true WHERE id = :id;
COMMIT;
SQL

# cpu PID: hundredths of a second that a process and all its children, past ones included,
# have worked
cpu() {
  local sum child
  sum=$(awk '{sub(/.*\) /, ""); print $12 + $13 + $14 + $15}' "/proc/$1/stat")
  for child in $(pgrep -P "$1"); do sum=$((sum + $(cpu "$child" 2>/dev/null || echo 0))); done
  echo "${sum:-0}" # it may have ended
}

# busiest CLIENTS FLAGS PORTS PID...: runs pgbench, and prints transactions per second and
# the µs of CPU that one took on the busiest of the nodes
busiest() {
  local clients=$1 flags=$2 ports=$3 pid before=() tps most=0 n=0
  shift 3
  for pid in "$@"; do before+=("$(cpu "$pid")"); done
  # shellcheck disable=SC2086
  tps=$(run "$clients" "$flags" $ports)
  for pid in "$@"; do
    local used=$(($(cpu "$pid") - before[n]))
    most=$((used > most ? used : most))
    n=$((n + 1))
  done
  echo "$tps $((most * 10000 / (tps * ${SECONDS_EACH:-5})))"
}

# run CLIENTS FLAGS PORT...: transactions per second of pgbench, spread over ports
run() {
  local clients=$1 flags=$2 out sum=0 failed=0
  shift 2
  local each=$(((clients + $# - 1) / $#)) left=$clients pids=() n=0
  for port in "$@"; do
    [ "$left" -gt 0 ] || break
    local c=$((each < left ? each : left))
    left=$((left - c))
    # shellcheck disable=SC2086
    pgbench -n -p "$port" -c "$c" -j 1 -T "${SECONDS_EACH:-5}" $flags >"$dir/out.$n" 2>&1 &
    pids+=($!)
    n=$((n + 1))
  done
  wait "${pids[@]}" || { cat "$dir"/out.* >&2; return 1; }
  cat "$dir"/out.? | awk '/^tps/ {s += $3} END {printf "%.0f", s}'
  rm -f "$dir"/out.?
}

compare() { # NAME CLIENTS FLAGS
  if [ -z "${DELAY:-}" ]; then
    compare_at "16432 16433 16434" "$@"
  else
    compare_at 16432 "$1, leader" "$2" "$3"
    compare_at 16433 "$1, follower" "$2" "$3"
  fi
}

compare_at() { # PORTS NAME CLIENTS FLAGS
  local ports=$1 name=$2 clients=$3 flags=$4
  for _ in $(seq "${ROUNDS:-2}"); do
    echo "$(busiest "$clients" "$flags" "$ports" $nodes) $(busiest "$clients" "$flags" 16502 "$primary") $(run "$clients" "$flags" 16501)"
  done | awk -v name="$name" -v clients="$clients" '{p += $1; pc += $2; r += $3; rc += $4; a += $5}
    END {printf "%-32s %7d %9.0f %9.0f %9.0f %8.2f× %8.2f× %8.0f %8.0f\n", name, clients, p / NR, r / NR, a / NR, p / r, p / a, pc / NR, rc / NR}'
}

echo "## pgbench, $(bin/polyreme version), $(nproc) cores, fsync on everywhere${DELAY:+, $DELAY between the nodes}"
printf '%-32s %7s %9s %9s %9s %9s %9s %8s %8s\n' transaction clients polyreme pg+2 pg "/pg+2" "/pg" "CPU µs" "of pg+2"
primary=$(head -1 "$dir/primary/postmaster.pid")
for scale in ${SCALES:-1 50}; do
  for port in 16432 16502 16501; do pgbench -i -q -s "$scale" -p "$port" >/dev/null 2>&1; done
  for clients in ${CLIENTS:-1 8 32}; do
    compare "default, scale $scale" "$clients" "-M prepared --max-tries=20"
    compare "-N, scale $scale" "$clients" "-N -M prepared --max-tries=20"
  done
done
for port in 16432 16502 16501; do
  psql -X -q -p "$port" -c "CREATE TABLE bench_ten(id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, n int)" \
    -c "CREATE TABLE bench_job(id int PRIMARY KEY, done bool NOT NULL)" -c "CREATE INDEX ON bench_job(id) WHERE NOT done" \
    -c "INSERT INTO bench_job SELECT i, false FROM generate_series(1, 200000) i"
done
for clients in ${CLIENTS:-1 8 32}; do compare "ten inserts in a block" "$clients" "-f $dir/ten.sql -M prepared"; done
[ -z "${DELAY:-}" ] || exit 0
compare "job queue" 16 "-f $dir/queue.sql -M prepared --max-tries=20"
# Many clients, which PostgreSQL would need a pooler for.
for clients in 128 256; do
  printf '%-32s %7d %9.0f\n' "default, many clients" "$clients" "$(run "$clients" "-M prepared --max-tries=20" 16432 16433 16434)"
done

# loop ROWS PORT PID: the ms of CPU that a node takes for so many inserts in a loop of PL/pgSQL
loop() {
  local before
  before=$(cpu "$3")
  psql -X -q -p "$2" -c "DO \$\$ BEGIN FOR i IN 1..$1 LOOP INSERT INTO bench_ten(n) VALUES (i); END LOOP; END \$\$"
  sleep 0.1 # PostgreSQL's backend has to end
  echo $((($(cpu "$3") - before) * 10))
}
read -r _ follower _ <<<"$nodes"
for rows in 10000 100000; do
  echo "PL/pgSQL loop of $rows inserts, ms of CPU: $(loop $rows 16433 "$follower") at a follower, $(loop $rows 16502 "$primary") at the primary"
done
