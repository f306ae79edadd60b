#!/usr/bin/env bash
# Generated queries at one node and at PostgreSQL, in turns. It takes the flags of integration/bench/cliffs. To be run by with-postgres.sh.
. "$(dirname "$0")/beside.sh"

for server in "$ours" "$theirs"; do sql "$server" -f $data/tracker.sql -c 'VACUUM ANALYZE'; done
sleep 15 # GIN indexes are filled in the background.
go run ./integration/bench/cliffs "$@" "$ours" "$theirs"
