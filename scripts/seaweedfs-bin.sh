#!/usr/bin/env bash
# Prints the path of SeaweedFS, the S3 server of the tests. It is installed into the cache if it is not on PATH.
set -euo pipefail
dir=${XDG_CACHE_HOME:-$HOME/.cache}/polyreme/seaweedfs
command -v weed && exit
if [ ! -x "$dir/bin/weed" ]; then
  command -v micromamba >/dev/null || { echo "the tests need SeaweedFS: put its program weed on PATH, or install micromamba" >&2; exit 1; }
  micromamba create --quiet -y -p "$dir" -c conda-forge seaweedfs >&2
fi
echo "$dir/bin/weed"
