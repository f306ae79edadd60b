#!/usr/bin/env bash
# Has PostgreSQL 16, 17 and 18 run cluster.sql, and keeps what they dump: all of it as N.sql, and a copy of
# the database shop with the locale en_US.UTF-8 as N.dump. It needs localedef and its sources (Debian's locales).
set -euo pipefail
cd "$(dirname "$0")"
. ../../../scripts/postgres.sh
dir=$(mktemp -d)
trap 'stop_postgres "$dir/data"; rm -rf "$dir"' EXIT
chmod 755 "$dir"
localedef -i en_US -f UTF-8 "$dir/en_US.UTF-8"
export LOCPATH=$dir PGHOST=127.0.0.1 PGPORT=$((10000 + $$ % 10000)) PGUSER=postgres

for version in 16 17 18; do
  PG_BIN=$(XDG_CACHE_HOME=$dir ../../../scripts/postgres-bin.sh $version) # where the server's user can read it
  start_postgres "$dir/data" $PGPORT
  psql=("$PG_BIN/psql" -X -q -v ON_ERROR_STOP=1 -o /dev/null)
  options=()
  [ $version -lt 18 ] || options=(--statistics)
  "${psql[@]}" -f cluster.sql
  "$PG_BIN/pg_dumpall" "${options[@]}" --restrict-key=fixture -f $version.sql
  "$PG_BIN/createdb" --template=template0 --locale=en_US.UTF-8 english
  "$PG_BIN/pg_dump" shop | "${psql[@]}" english
  "$PG_BIN/pg_dump" "${options[@]}" -Fc -f $version.dump english
  stop_postgres "$dir/data"
  rm -rf "$dir/data"
done
