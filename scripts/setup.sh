#!/usr/bin/env bash
# Installs what make check needs: psql and pgbench, and the PostgreSQL server that is the reference. With --long it also
# installs what make check-long needs. Does nothing for what is there. Further arguments are more Debian packages.
set -euo pipefail

cache=${XDG_CACHE_HOME:-$HOME/.cache}/polyreme
node_postgres=8.23.1
knex=3.3.0
playwright=1.64.1
pg_logical_replication=2.7.0
zero=1.11.3

long=false
if [ "${1:-}" = --long ]; then
  long=true
  shift
fi

missing=()
have() { command -v "$1" >/dev/null 2>&1 || [ -x "/usr/lib/postgresql/15/bin/$1" ]; }
need() { have "$1" || missing+=("$2"); }
for package in "$@"; do dpkg -s "$package" >/dev/null 2>&1 || missing+=("$package"); done
need psql postgresql-client-15
need pgbench postgresql-contrib
need initdb postgresql-15
if $long; then
  need sqlsmith sqlsmith
  need sqlite3 sqlite3
  need gcc gcc # for the race detector
  need qemu-aarch64 qemu-user # to compare results with those of other processors
  need java default-jdk-headless
  need javac default-jdk-headless
  need node nodejs
  need npm npm
  need ruby ruby
  need chromium chromium # for the console
  need openssl openssl
  for server in slapd haproxy pgbouncer; do [ -x "/usr/sbin/$server" ] || missing+=("$server"); done
  need promtool prometheus
  need prometheus-postgres-exporter prometheus-postgres-exporter
  need pg_activity pg-activity
  need pgcopydb pgcopydb
  need check_postgres check-postgres
  [ -e /usr/lib/postgresql/15/lib/wal2json.so ] || missing+=(postgresql-15-wal2json)
  [ -e /usr/lib/postgresql/15/lib/pg_cron.so ] || missing+=(postgresql-15-cron)
  [ -e /usr/share/postgresql/15/extension/pg_partman.control ] || missing+=(postgresql-15-partman)
  [ -e /usr/share/java/postgresql.jar ] || missing+=(libpostgresql-jdbc-java)
  # Debian's modules belong to Debian's Python and Ruby, whichever come first in $PATH.
  /usr/bin/python3 -c 'import psycopg2' 2>/dev/null || missing+=(python3-psycopg2)
  /usr/bin/python3 -c 'import psycopg' 2>/dev/null || missing+=(python3-psycopg)
  /usr/bin/python3 -c 'import sqlalchemy' 2>/dev/null || missing+=(python3-sqlalchemy)
  /usr/bin/ruby -e 'require "active_record"' 2>/dev/null || missing+=(ruby-activerecord)
  /usr/bin/ruby -e 'require "pg"' 2>/dev/null || missing+=(ruby-pg)
fi

if [ ${#missing[@]} -gt 0 ]; then
  if [ "$(id -u)" -ne 0 ]; then
    echo "setup: these Debian packages are missing: ${missing[*]}. Install them, or run this as root." >&2
    exit 1
  fi
  export DEBIAN_FRONTEND=noninteractive
  apt-get update -qq
  # Debian would start a server of its own on port 5432.
  mkdir -p /etc/postgresql-common
  grep -qs '^create_main_cluster' /etc/postgresql-common/createcluster.conf ||
    echo 'create_main_cluster = false' >>/etc/postgresql-common/createcluster.conf
  # Neither may the other packages start theirs.
  if [ ! -e /usr/sbin/policy-rc.d ]; then
    printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
    chmod +x /usr/sbin/policy-rc.d
    trap 'rm /usr/sbin/policy-rc.d' EXIT
  fi
  apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
fi

if ! "$(dirname "$0")/pg-regress-sources.sh"; then
  echo "setup: the tests need PostgreSQL's regression suite, and this machine's apt sources do not give the source package postgresql-15." >&2
  echo "Add a source that does, or set POLYREME_PG_REGRESS_DIR to a directory with sql/*.sql, data and parallel_schedule of its src/test/regress, side by side." >&2
  exit 1
fi

$long || exit 0

at() { grep -qs "\"version\": \"$2\"" "$cache/${3:-node}/node_modules/$1/package.json"; }
if ! at pg "$node_postgres" || ! at knex "$knex" || ! at playwright-core "$playwright"; then
  mkdir -p "$cache/node"
  npm install --silent --no-audit --no-fund --prefix "$cache/node" "pg@$node_postgres" "knex@$knex" "playwright-core@$playwright"
fi

# The newest clients, for the tests of dumps.
"$(dirname "$0")/postgres-bin.sh" 18 >/dev/null

# The oldest publisher, and consumers of logical replication, which need a newer Node.js than Debian's.
"$(dirname "$0")/postgres-bin.sh" 13 >/dev/null
[ -x "$cache/nodejs-22/bin/node" ] || micromamba create -q -y -p "$cache/nodejs-22" -c conda-forge nodejs=22
if ! at pg-logical-replication "$pg_logical_replication" consumers || ! at @rocicorp/zero "$zero" consumers; then
  mkdir -p "$cache/consumers"
  PATH=$cache/nodejs-22/bin:$PATH npm install --silent --no-audit --no-fund --ignore-scripts --prefix "$cache/consumers" \
    "pg-logical-replication@$pg_logical_replication" "@rocicorp/zero@$zero"
fi

# An S3 server, for the tests of backups.
"$(dirname "$0")/seaweedfs-bin.sh" >/dev/null

# The modules of Go's mappers: the tests build programs with them.
(cd "$(dirname "$0")/../integration/drivers/testdata/orm" && go mod download)
