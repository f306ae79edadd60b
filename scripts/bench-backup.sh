#!/usr/bin/env bash
# Measures backup and restore beside pgBackRest, on the same rows and with a directory on the same disk as the store.
# Then it measures what the continuous archive costs the inserts of three nodes. ROWS=4700000 are 1 GB.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/postgres.sh
command -v pgbackrest >/dev/null || { echo "this needs pgBackRest: install the Debian package pgbackrest" >&2; exit 1; }
rows=${ROWS:-4700000} polyreme=$PWD/bin/polyreme dir=$(mktemp -d) pids=()
chmod 777 "$dir"
trap 'kill "${pids[@]}" 2>/dev/null; wait; stop_postgres "$dir/pg"; rm -rf "$dir"' EXIT
cd "$dir"
export PGHOST=127.0.0.1 PGUSER=postgres
ours() { psql -XAtq -v ON_ERROR_STOP=1 "$@"; }
theirs() { ours -h "$dir" -p 5432 "$@"; }

# start NAME [FLAGS] runs a node on ports that the system chooses. Clients go to the last one.
start() {
  "$polyreme" start --data "$1" --sql-addr 127.0.0.1:0 --peer-addr 127.0.0.1:0 --http-addr 127.0.0.1:0 "${@:2}" 2>"$1.log" &
  pids+=($!)
  until grep -qs 'in force\|joined the cluster' "$1.log"; do kill -0 $!; sleep 0.1; done
  [[ $(grep 'node started' "$1.log") =~ sql=[0-9.]+:([0-9]+)\ peer=([^ ]+)\ http=([^ ]+) ]]
  export PGPORT=${BASH_REMATCH[1]}
  peer=${BASH_REMATCH[2]} node=(--http-addr "${BASH_REMATCH[3]}")
}

# ticks is the processor time of the nodes so far, in hundredths of a second.
ticks() { for pid in "${pids[@]}"; do cat "/proc/$pid/stat"; done | awk '{ sum += $14 + $15 } END { print sum }'; }

# measure WHAT COMMAND prints a row of the table. The processor time includes that of the node.
measure() {
  local before
  sync
  before=$(ticks)
  "${as[@]}" /usr/bin/time -o "time$((++measured))" -f '%e %U %S %M' "${@:2}" >/dev/null
  awk -v what="$1" -v node=$(($(ticks) - before)) '{ printf "| %s | %.1f | %.1f | %d |\n", what, $1, $2 + $3 + node / 100, $4 / 1024 }' "time$measured"
}
measured=0 as=()
megabytes() { du -sb "$@" | awk '{ sum += $1 } END { printf "%.1f", sum / 1048576 }'; }

cat >pgbackrest.conf <<CONF
[global]
repo1-path=$dir/repo
lock-path=$dir/locks
spool-path=$dir/spool
log-level-file=off
log-level-console=error
process-max=$(nproc)
start-fast=y
[main]
pg1-path=$dir/pg
pg1-user=postgres
pg1-socket-path=$dir
CONF
backrest=(env PGPORT=5432 pgbackrest --config="$dir/pgbackrest.conf" --stanza=main)
start_postgres "$dir/pg" 5432 "listen_addresses = ''
unix_socket_directories = '$dir'
max_wal_size = 4GB
archive_mode = on
archive_command = 'true'"
start n1

table='CREATE TABLE t(id bigint PRIMARY KEY, account int, amount numeric(12, 2), made timestamptz, reference text, note text)'
ours -c "$table"
theirs -c "$table" -c "INSERT INTO t SELECT g, g::bigint * 7919 % 100000, g % 100000 / 100.0, '2026-01-01'::timestamptz + g * interval '1 s', md5(g::text),
  format('order %s of customer %s was sent to warehouse %s by the usual carrier, and is to be paid within %s days; please call %s before the delivery',
    g, g % 9973, g % 53, g % 60, g::bigint * 104729 % 10000000) FROM generate_series(1, $rows) g"
for ((first = 1; first <= rows; first += 20000)); do
  echo "\\copy (SELECT * FROM t WHERE id >= $first AND id < $first + 20000) TO PROGRAM 'psql -Xq -c \"COPY t FROM STDIN\"'"
done | theirs
theirs -c 'VACUUM (FREEZE) t' -c CHECKPOINT -c 'SELECT pg_switch_wal()' >/dev/null
until [ -z "$(find pg/pg_wal/archive_status -name '*.ready')" ]; do sleep 0.2; done
theirs -c "ALTER SYSTEM SET archive_command = '${backrest[*]} --compress-type=zst archive-push %p'" -c 'SELECT pg_reload_conf()' >/dev/null
as_postgres "${backrest[@]}" stanza-create

echo "## $("$polyreme" version), $(pgbackrest version), $(nproc) cores, $rows rows"
printf '\n| | seconds | CPU seconds | memory of the largest process, MB |\n|---|---|---|---|\n'
measure "Polyreme: backup" "$polyreme" backup create "${node[@]}" --to backup
measure "Polyreme: restore" "$polyreme" restore --from backup --data restored
rm -r restored
"$polyreme" backup keygen >key
POLYREME_ARCHIVE_KEY_FILE=key measure "Polyreme: encrypted backup" "$polyreme" backup create "${node[@]}" --to encrypted
[ "$(id -u)" -ne 0 ] || as=(setpriv --reuid nobody --regid nogroup --clear-groups)
for type in ${COMPRESSION:-zst lz4}; do
  measure "pgBackRest, $type: backup" "${backrest[@]}" --type=full --compress-type="$type" --repo1-retention-full=9 backup
  sizes+=", $(megabytes repo/backup/main/latest/) with $type"
  measure "pgBackRest, $type: restore" "${backrest[@]}" --pg1-path="$dir/restored" restore
  rm -r restored
done
as=()
printf '\nPolyreme has %s MB, stored as %s. PostgreSQL has %s MB%s.\n' "$(megabytes n1/db.sqlite)" "$(megabytes backup)" "$(megabytes pg/base)" "$sizes"
stop_postgres "$dir/pg"

# The continuous archive goes on from the backup: it compares all pages once, and follows the writer from then on.
ours -c 'ALTER SYSTEM SET polyreme.archive_verify_interval = 0' -c 'ALTER SYSTEM SET polyreme.archive_state_interval = 1' -c "ALTER SYSTEM SET polyreme.archive = '$dir/backup'"
states() { until [ "$(grep -c 'state archived' n1.log)" -ge "$1" ]; do sleep 0.1; done; }
states 1
full=$(megabytes backup/pages backup/sums backup/state)
ours -c "UPDATE t SET amount = amount + 1, note = upper(note) WHERE id BETWEEN $((rows / 2)) AND $((rows / 2 + rows / 100))"
states 2
awk -v full="$full" -v now="$(megabytes backup/pages backup/sums backup/state)" \
  'BEGIN { printf "A state after 1 %% of the rows have changed in one range has %.1f MB, %.1f %% of a full one.\n", now - full, 100 * (now - full) / full }'
grep -o 'msg="state archived".*' n1.log
kill "${pids[@]}"
wait
pids=()

start m1
start m2 --join "$peer"
start m3 --join "$peer"
ours -c 'CREATE TABLE t(id bigserial PRIMARY KEY, n int, note text)' -c 'ALTER SYSTEM SET polyreme.archive_verify_interval = 0'
echo "INSERT INTO t(n, note) VALUES (:client_id, 'a row of an ordinary length, as applications write them')" >insert.sql
printf '\n| archive | inserts a second | CPU of the three nodes for each, µs |\n|---|---|---|\n'
for round in $(seq "${ROUNDS:-5}"); do
  for state in off on; do
    if [ $state = on ]; then
      ours -c "ALTER SYSTEM SET polyreme.archive = '$dir/archive$round'"
      "$polyreme" backup status "${node[@]}" --wait >/dev/null
    fi
    before=$(ticks)
    "$PG_BIN/pgbench" -n -M prepared -c 16 -T "${SECONDS_EACH:-3}" -f insert.sql postgres >pgbench.log
    awk -v state=$state -v ticks=$(($(ticks) - before)) '/actually processed/ { n = $NF } /^tps/ { printf "| %s | %d | %d |\n", state, $3, 10000 * ticks / n }' pgbench.log
    ours -c 'ALTER SYSTEM RESET polyreme.archive'
  done
done
