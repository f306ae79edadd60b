#!/usr/bin/env bash
# Runs transactions on three Polyreme nodes, clients spread over them, and on PostgreSQL 15 alone and with two
# standbys, in ROUNDS alternating rounds (5). It prints the medians of transactions per second, and their ratios.
# All nodes share this machine: so it also prints how much CPU time a transaction takes on the busiest node of either
# cluster, which is what bounds it where each node has a machine. fsync is on everywhere.
#
# WORKLOADS chooses among pgbench, inserts, counter, queue, many, loop, sysbench and tpcc. SCALES, WAREHOUSES, CLIENTS
# and SECONDS_EACH choose their sizes. With DELAY=1ms each direction between two nodes takes so long, also between
# PostgreSQL's. The clients then sit beside all three nodes, so two thirds of PostgreSQL's reach its primary with that delay.
set -euo pipefail
cd "$(dirname "$0")/.."
dir=$(mktemp -d)
chmod 755 "$dir"
. scripts/clusters.sh
. scripts/tpcc.sh
rounds=${ROUNDS:-5} delay=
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
start_postgres "$dir/alone" 16501

cat >"$dir/ten.sql" <<'SQL'
BEGIN;
INSERT INTO bench_ten(n) VALUES (1); INSERT INTO bench_ten(n) VALUES (2); INSERT INTO bench_ten(n) VALUES (3);
INSERT INTO bench_ten(n) VALUES (4); INSERT INTO bench_ten(n) VALUES (5); INSERT INTO bench_ten(n) VALUES (6);
INSERT INTO bench_ten(n) VALUES (7); INSERT INTO bench_ten(n) VALUES (8); INSERT INTO bench_ten(n) VALUES (9);
INSERT INTO bench_ten(n) VALUES (10);
COMMIT;
SQL
cat >"$dir/counter.sql" <<'SQL'
BEGIN;
UPDATE bench_counter SET n = n + 1 WHERE id = 1;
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

# sysbench_at PORT ARGUMENT...
sysbench_at() {
  sysbench --db-driver=pgsql --pgsql-host="$PGHOST" --pgsql-port="$1" --pgsql-user="$PGUSER" --pgsql-db="$PGDATABASE" --tables=4 --table-size=25000 "${@:2}"
}

# drive PORT CLIENTS FLAG...: runs pgbench, or a test of sysbench, and prints a line "tps = N"
drive() {
  if [[ $3 == oltp_* ]]; then
    sysbench_at "$1" --threads="$2" --time="${SECONDS_EACH:-5}" "$3" run | sed -E 's/^ *transactions:.*\(([0-9.]+) per.*/tps = \1/'
  else
    pgbench -n -p "$1" -c "$2" -j 1 -T "${SECONDS_EACH:-5}" "${@:3}"
  fi
}

# run CLIENTS FLAGS PORT...: transactions per second, spread over ports
run() {
  local clients=$1 flags=$2
  shift 2
  local each=$(((clients + $# - 1) / $#)) left=$clients pids=() n=0
  for port in "$@"; do
    [ "$left" -gt 0 ] || break
    local c=$((each < left ? each : left))
    left=$((left - c))
    # shellcheck disable=SC2086
    drive "$port" "$c" $flags >"$dir/out.$n" 2>&1 &
    pids+=($!)
    n=$((n + 1))
  done
  wait "${pids[@]}" || { cat "$dir"/out.* >&2; return 1; }
  cat "$dir"/out.? | awk '/^tps/ {s += $3} END {printf "%.0f", s}'
  rm -f "$dir"/out.?
}

compare() { # NAME CLIENTS FLAGS
  local name=$1 clients=$2 flags=$3 far=$((16502 + shift))
  for _ in $(seq "$rounds"); do
    echo "all $(busiest "$clients" "$flags" "16432 16433 16434" $nodes) $(busiest "$clients" "$flags" "16502 $far $far" "$primary") $(run "$clients" "$flags" 16501)"
  done | tr ' ' '\t' | medians | awk -v name="$name" -v clients="$clients" '{p = $2; pc = $3; r = $4; rc = $5; a = $6
    printf "%-32s %7d %9.0f %9.0f %9.0f %8.2f× %8.2f× %8.0f %8.0f\n", name, clients, p, r, a, p / r, p / a, pc, rc}'
}

echo "## transactions, $(bin/polyreme version), $(nproc) cores, medians of $rounds rounds, fsync on everywhere${DELAY:+, $DELAY between the nodes}"
printf '%-32s %7s %9s %9s %9s %9s %9s %8s %8s\n' transaction clients polyreme pg+2 pg "/pg+2" "/pg" "CPU µs" "of pg+2"
primary=$(head -1 "$dir/primary/postmaster.pid")
all_ports="16432 16502 16501"
everywhere() { for port in $all_ports; do psql -X -q -p "$port" -v ON_ERROR_STOP=1 -c "$1"; done; }
with_each_count() { for clients in ${CLIENTS:-1 8 32}; do compare "$1" "$clients" "$2"; done; } # NAME FLAGS
everywhere "CREATE TABLE bench_ten(id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, n int)"

measure_pgbench() {
  for scale in ${SCALES:-1 50}; do
    for port in $all_ports; do pgbench -i -q -s "$scale" -p "$port" >/dev/null 2>&1; done
    with_each_count "pgbench, scale $scale" "-M prepared --max-tries=20"
    with_each_count "pgbench -N, scale $scale" "-N -M prepared --max-tries=20"
  done
}

measure_inserts() { with_each_count "ten inserts in a block" "-f $dir/ten.sql -M prepared"; }

measure_counter() {
  everywhere "CREATE TABLE bench_counter(id int PRIMARY KEY, n bigint); INSERT INTO bench_counter VALUES (1, 0)"
  with_each_count "one counter in blocks" "-f $dir/counter.sql -M prepared"
}

measure_queue() {
  everywhere "CREATE TABLE bench_job(id int PRIMARY KEY, done bool NOT NULL); CREATE INDEX ON bench_job(id) WHERE NOT done"
  everywhere "INSERT INTO bench_job SELECT i, false FROM generate_series(1, 200000) i"
  compare "job queue" 16 "-f $dir/queue.sql -M prepared --max-tries=20"
}

# Many clients, which PostgreSQL would need a pooler for.
measure_many() {
  pgbench -i -q -s 4 -p 16432 >/dev/null 2>&1
  for clients in 32 128 256; do
    printf '%-32s %7d %9.0f\n' "pgbench, scale 4" "$clients" "$(run "$clients" "-M prepared --max-tries=20" 16432 16433 16434)"
  done
}

measure_sysbench() {
  for port in $all_ports; do sysbench_at "$port" oltp_read_write prepare >/dev/null; done
  for test in oltp_read_write oltp_write_only; do with_each_count "sysbench $test" "$test"; done
}

measure_tpcc() {
  local warehouses=${WAREHOUSES:-4}
  for port in $all_ports; do tpcc_load "$port" "$warehouses"; done
  for form in statements functions; do with_each_count "TPC-C as $form" "$(tpcc_flags "$dir" "$form" "$warehouses")"; done
  for port in $all_ports; do tpcc_check "$port"; done
}

# loop ROWS PORT PID: the ms of CPU that a node takes for so many inserts in a loop of PL/pgSQL
loop() {
  local before
  before=$(cpu "$3")
  psql -X -q -p "$2" -c "DO \$\$ BEGIN FOR i IN 1..$1 LOOP INSERT INTO bench_ten(n) VALUES (i); END LOOP; END \$\$"
  sleep 0.1 # PostgreSQL's backend has to end
  echo $((($(cpu "$3") - before) * 10))
}

measure_loop() {
  read -r _ follower _ <<<"$nodes"
  for rows in 10000 100000; do
    echo "PL/pgSQL loop of $rows inserts, ms of CPU: $(loop $rows 16433 "$follower") at a follower, $(loop $rows 16502 "$primary") at the primary"
  done
}

for workload in ${WORKLOADS:-pgbench inserts counter queue many loop sysbench tpcc}; do "measure_$workload"; done
