#!/usr/bin/env bash
# Prints the directory that has the programs of a major version of PostgreSQL. Where the system does not
# have them, micromamba installs them into the cache, and with version 18 pgvector.
set -euo pipefail
version=$1
own=${XDG_CACHE_HOME:-$HOME/.cache}/polyreme/postgresql-$version
packages=("postgresql=$version")
if [ "$version" = 18 ]; then
  packages+=(pgvector=0.8.1)
  if [ -d "$own/bin" ] && [ ! -f "$own/share/extension/vector.control" ] && command -v micromamba >/dev/null; then
    micromamba install -q -y -p "$own" -c conda-forge "${packages[@]}" >&2
  fi
fi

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
micromamba create -q -y -p "$own" -c conda-forge "${packages[@]}" >&2
echo "$own/bin"
