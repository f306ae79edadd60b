#!/usr/bin/env bash
# Runs statements over a whole table (a key, a foreign key, two indexes; rows of 160 bytes) on three Polyreme nodes and on
# PostgreSQL with two synchronous standbys, in turn and at default settings, but see flush. It prints the time, the CPU time of the busiest
# server, the most memory that a node had, and the longest answer to three probes: a write to another table at a follower,
# one to another database at the leader, and a read of the table itself where PostgreSQL allows that.
# ROWS are the sizes, ONLY is a pattern for the statements, and SYSTEMS=polyreme leaves PostgreSQL out. A time includes the COMMIT.
# With ROUNDS above 1 it runs all statements so many times, and then prints the medians.
#
# It fails if Polyreme misses a bound of docs/performance.md in any round: every statement and probe succeeds, no probe takes over
# PROBE_MS_MAX (250), and no node takes over MEMORY_MB_MAX (600). With a slow probe it reports the longest commit that the idle
# PostgreSQL had meanwhile, which shows how much of that time the machine's disk took.
set -euo pipefail
cd "$(dirname "$0")/.."
dir=$(mktemp -d)
chmod 755 "$dir"
. scripts/clusters.sh
trap 'stop_clusters; rm -rf "$dir"' EXIT
start_clusters 0
declare -A port=([polyreme]=16432 [postgres]=16502) follower=([polyreme]=16433 [postgres]=16502)
systems=${SYSTEMS:-polyreme postgres} rounds=${ROUNDS:-1}
probe_ms_max=${PROBE_MS_MAX:-250} memory_mb_max=${MEMORY_MB_MAX:-600}
misses=()
sql() { psql -X -q -v ON_ERROR_STOP=1 -p "${port[$system]}" "$@" >/dev/null; }

# ticks PID prints the CPU time of a process, with that of its children, living or not.
ticks() {
  # shellcheck disable=SC2046
  cat $(printf '/proc/%s/stat ' "$1" $(pgrep -P "$1" || true)) 2>/dev/null | sed 's/.*) //' | awk '{ sum += $12 + $13 + $14 + $15 } END { print sum }'
}
servers() { if [ "$system" = polyreme ]; then echo "$nodes"; else head -1 "$dir/primary/postmaster.pid"; fi; }

# probe PORT DATABASE SQL [FILE] repeats a statement, and notes its times.
probe() {
  stdbuf -oL psql -X -q -p "$1" -d "$2" <<<$'\\timing on\n'"$3"' \watch 0.05' >>"$dir/${4:-probes}" 2>&1 &
  probes+=" $!"
}

# settle waits until the nodes have given space back, so that the next statement does not pay for that. The probes go on meanwhile.
settle() {
  for _ in $(seq 1200); do
    curl -fsS http://127.0.0.1:1843{2,3,4}/metrics | awk '$1 == "polyreme_reclaiming_databases" { n += $2 } END { exit n == 0 }' || return 0
    sleep 0.5
  done
}

# flush has PostgreSQL do now what it has left for later, which would else fall into the next statement of Polyreme: the work of
# autovacuum, and a checkpoint.
flush() {
  sql <<<"SELECT 'VACUUM ANALYZE ' || relname FROM pg_stat_user_tables WHERE n_dead_tup > 0.2 * n_live_tup + 50 \gexec"
  for server in 16502 16503 16504; do psql -X -q -p $server -c CHECKPOINT; done
  sync
}

longest() { awk '/^Time:/ && $2 > most { most = $2 } END { printf "%.0f", most }' "$dir/$1"; }

miss() { misses+=("$name, $rows rows, on $system: $1"); }

# check_bounds PROBE_MS MEMORY_MB notes the bounds that the last statement has missed.
check_bounds() {
  ! grep -qE 'ERROR|FATAL|error:' "$dir/probes" || miss "a probe has failed: $(grep -m 1 -E 'ERROR|FATAL|error:' "$dir/probes")"
  grep -q ^Time: "$dir/probes" || miss "no probe was answered"
  (($1 <= probe_ms_max)) || miss "a probe took $1 ms, and the bound is $probe_ms_max; the idle PostgreSQL took $(longest bystander) ms"
  (($2 <= memory_mb_max)) || miss "a node took $2 MB, and the bound is $memory_mb_max"
}

header() { printf '\n%-28s %7s %7s %8s %6s  | %7s %7s %8s\n' "$1" seconds CPU "probe ms" MB seconds CPU "probe ms"; }

# show prints lines of results in the columns of the header.
show() {
  awk -F '\t' '{ printf "%-28s %7.2f %7.2f %8d %6d  |", $1, $2, $3, $4, $5; if (NF > 5) printf " %7.2f %7.2f %8d", $6, $7, $8; print "" }'
}

# measure NAME READS SQL: READS tells whether the table may be read meanwhile. What ONLY leaves out runs only if later
# statements need it, which a name with a + says.
measure() {
  local name=${1#+} line=
  if ! [[ $name =~ ${ONLY:-.} ]]; then
    for system in $systems; do [ "$name" = "$1" ] || sql <<<"$3"; done
    return
  fi
  for system in $systems; do
    local -A before=()
    local probes= most=0 memory=0 began slowest
    rm -f "$dir/probes" "$dir/bystander"
    [ "$system" = postgres ] || probe 16502 postgres "SET synchronous_commit = local; SELECT pg_logical_emit_message(true, '', '')" bystander
    probe "${follower[$system]}" postgres "INSERT INTO other VALUES (1)"
    probe "${port[$system]}" elsewhere "INSERT INTO other VALUES (1)"
    [ "$2" = no ] || probe "${follower[$system]}" postgres "SELECT n FROM big WHERE id = 7"
    for pid in $(servers); do before[$pid]=$(ticks "$pid") && echo 5 >"/proc/$pid/clear_refs"; done
    began=$(date +%s.%N)
    sql <<<"$3" || miss "the statement has failed"
    line+=$(awk -v began="$began" -v now="$(date +%s.%N)" 'BEGIN { printf "\t%.3f", now - began }')
    sleep 1 # for the followers
    for pid in $(servers); do most=$(($(ticks "$pid") - before[$pid] > most ? $(ticks "$pid") - before[$pid] : most)); done
    [ "$system" = postgres ] || settle
    # shellcheck disable=SC2086
    kill $probes && wait $probes || true
    for pid in $(servers); do memory=$(awk -v most="$memory" '/VmHWM/ { print ($2 > most ? $2 : most) }' "/proc/$pid/status"); done
    slowest=$(longest probes)
    line+=$(awk -v ticks="$most" -v hz="$(getconf CLK_TCK)" 'BEGIN { printf "\t%.2f", ticks / hz }')$'\t'$slowest
    if [ "$system" = postgres ]; then
      flush
    else
      line+=$'\t'$((memory / 1024))
      check_bounds "$slowest" $((memory / 1024))
    fi
  done
  echo "$name$line" | tee -a "$dir/results" | show
}

# round makes the tables, measures all statements, and drops the tables.
round() {
  for system in $systems; do
    sql -c "CREATE TABLE big (id int PRIMARY KEY, parent int REFERENCES parent, n int, email text, filler text)" \
      -c "CREATE INDEX ON big (parent)" -c "CREATE INDEX ON big (email)" -c "CREATE TABLE fired (LIKE big)" \
      -c "CREATE TRIGGER touch BEFORE INSERT ON fired FOR EACH ROW EXECUTE FUNCTION touch()" \
      -c "CREATE TABLE parts (LIKE big) PARTITION BY HASH (id)" \
      -c "CREATE TABLE part0 PARTITION OF parts FOR VALUES WITH (MODULUS 2, REMAINDER 0)" \
      -c "CREATE TABLE part1 PARTITION OF parts FOR VALUES WITH (MODULUS 2, REMAINDER 1)"
  done
  measure "+COPY" yes "\\copy big FROM '$dir/rows'"
  measure "UPDATE of all" yes "UPDATE big SET n = n + 1"
  measure "UPDATE of a fiftieth" yes "UPDATE big SET email = 'new' || email WHERE id % 50 = 0"
  measure "CREATE TABLE AS" yes "CREATE TABLE twin AS TABLE big"
  measure "INSERT ... SELECT" yes "INSERT INTO big SELECT -id, parent, n, email, filler FROM big WHERE id % 2 = 0"
  measure "INSERT of a tenth" yes "INSERT INTO big SELECT id + $rows, parent, n, email, filler FROM big WHERE id > 0 AND id % 10 = 0"
  measure "DELETE of half" yes "DELETE FROM big WHERE id < 0 OR id % 4 = 0"
  measure "ORDER BY a text" yes "SELECT * FROM big ORDER BY email DESC, filler OFFSET $rows"
  measure "CREATE INDEX" yes "CREATE INDEX ON big (n, id)"
  measure "... CONCURRENTLY" yes "CREATE INDEX CONCURRENTLY ON big (lower(email))"
  measure "ADD COLUMN, index in a block" no "BEGIN; ALTER TABLE big ADD late int DEFAULT 7; CREATE INDEX ON big (late); COMMIT"
  measure "SET NOT NULL" no "ALTER TABLE big ALTER n SET NOT NULL"
  measure "ADD FOREIGN KEY" yes "ALTER TABLE big ADD FOREIGN KEY (parent) REFERENCES parent"
  measure "DROP COLUMN" no "ALTER TABLE big DROP filler"
  measure "ALTER TYPE" no "ALTER TABLE big ALTER n TYPE text"
  measure "TRUNCATE" no "TRUNCATE big"
  measure "restore in a block" yes "BEGIN; CREATE TABLE back (LIKE fired);
    \\copy back FROM '$dir/rows'
    ALTER TABLE back ADD PRIMARY KEY (id); CREATE INDEX ON back (email); ALTER TABLE back ADD FOREIGN KEY (parent) REFERENCES parent; COMMIT"
  measure "COPY into partitions" yes "\\copy parts FROM '$dir/rows'"
  measure "COPY with a trigger" yes "\\copy fired FROM '$dir/rows'"
  for system in $systems; do sql -c "SET client_min_messages = warning" -c "DROP TABLE IF EXISTS big, twin, back, parts, fired"; done
}

for system in $systems; do
  sql -c "CREATE TABLE other (n int)" -c "CREATE DATABASE elsewhere" -c "CREATE TABLE parent AS SELECT generate_series(1, 1000) AS id" \
    -c "ALTER TABLE parent ADD PRIMARY KEY (id)" \
    -c 'CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.n := NEW.n + 1; RETURN NEW; END $$'
  sql -d elsewhere -c "CREATE TABLE other (n int)"
  [ "$system" = polyreme ] || sql -c "ALTER SYSTEM SET autovacuum = off" -c "SELECT pg_reload_conf()"
done
for rows in ${ROWS:-500000 5000000}; do
  awk -v rows="$rows" 'BEGIN { for (i = 1; i <= rows; i++) printf "%d\t%d\t%d\tuser%d@example.org\t%0120d\n", i, i % 1000 + 1, i % 97, i * 7919 % rows, i }' >"$dir/rows"
  sync # The system would otherwise write that file during the first statement.
  : >"$dir/results"
  for _ in $(seq "$rounds"); do
    header "$rows rows"
    round
  done
  if ((rounds > 1)); then
    header "medians of $rounds rounds"
    medians <"$dir/results" | show
  fi
done
if ((${#misses[@]})); then
  printf 'bench-large: %s\n' "${misses[@]}" >&2
  exit 1
fi
