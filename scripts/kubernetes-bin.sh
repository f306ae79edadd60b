#!/usr/bin/env bash
# Prints a directory with helm, kube-apiserver and etcd. They are installed into the cache if they are not on PATH.
set -euo pipefail
dir=${XDG_CACHE_HOME:-$HOME/.cache}/polyreme/kubernetes
if command -v helm >/dev/null && command -v etcd >/dev/null && command -v kube-apiserver >/dev/null; then
  dirname "$(command -v kube-apiserver)"
  exit
fi
if [ ! -x "$dir/bin/kube-apiserver" ]; then
  command -v micromamba >/dev/null || { echo "the tests need helm, kube-apiserver and etcd: put them on PATH, or install micromamba" >&2; exit 1; }
  micromamba create --quiet -y -p "$dir" -c conda-forge kubernetes-helm kubernetes-server etcd >&2
fi
echo "$dir/bin"
