#!/usr/bin/env bash
# Runs a command with POLYREME_ORACLE naming a fresh PostgreSQL 15, which is
# stopped and removed afterwards. PG_VERSION asks for another major version, and PG_SETTINGS has further lines of its configuration.
set -euo pipefail
. "$(dirname "$0")/postgres.sh"
dir=$(mktemp -d)
trap 'stop_postgres "$dir/data"; rm -rf "$dir"' EXIT
chmod 755 "$dir"
if [ -n "${PG_VERSION:-}" ]; then
  PG_BIN=$("$(dirname "$0")/postgres-bin.sh" "$PG_VERSION")
  if ! as_postgres test -x "$PG_BIN/postgres"; then # it is in root's cache, where the server's user cannot look
    PG_BIN=$(XDG_CACHE_HOME=$dir "$(dirname "$0")/postgres-bin.sh" "$PG_VERSION")
  fi
fi
port=$((10000 + $$ % 10000)) # several runs do not meet, and nodes of tests have ports above these
start_postgres "$dir/data" "$port" $'shared_preload_libraries = pg_stat_statements\npg_stat_statements.track = none\nwal_level = '"${WAL_LEVEL:-logical}"$'\n'"${PG_SETTINGS:-}"
POLYREME_ORACLE="postgres://postgres@127.0.0.1:$port/postgres" "$@"
