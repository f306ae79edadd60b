#!/usr/bin/env bash
# Prints the directory that has the programs of a major version of PostgreSQL. Where the system does not
# have them, micromamba installs them into the cache.
set -euo pipefail
version=$1
own=${XDG_CACHE_HOME:-$HOME/.cache}/polyreme/postgresql-$version

for dir in "/usr/lib/postgresql/$version/bin" "$(dirname "$(command -v pg_dump || true)")" "$own/bin"; do
  if [[ $("$dir/pg_dump" --version 2>/dev/null) == *") $version."* ]]; then
    echo "$dir"
    exit
  fi
done
if ! command -v micromamba >/dev/null; then
  echo "the tests need PostgreSQL $version: install it and put its pg_dump on PATH, or install micromamba" >&2
  exit 1
fi
micromamba create -q -y -p "$own" -c conda-forge "postgresql=$version" >&2
echo "$own/bin"
