#!/usr/bin/env bash
# Runs a command with POLYREME_ORACLE naming a fresh PostgreSQL 15, which is
# stopped and removed afterwards.
set -euo pipefail
. "$(dirname "$0")/postgres.sh"
dir=$(mktemp -d)
trap 'stop_postgres "$dir/data"; rm -rf "$dir"' EXIT
chmod 755 "$dir"
port=$((10000 + $$ % 10000)) # several runs do not meet, and nodes of tests have ports above these
start_postgres "$dir/data" "$port" $'shared_preload_libraries = pg_stat_statements\npg_stat_statements.track = none'
POLYREME_ORACLE="postgres://postgres@127.0.0.1:$port/postgres" "$@"
