#!/usr/bin/env bash
# Prints the licenses of all that the program has in it.
set -euo pipefail
cd "$(dirname "$0")/.."
show() { printf '\n======== %s\n\n' "$1" && cat "$2"; }
go list -deps -f '{{with .Module}}{{if not .Main}}{{.Path}} {{.Dir}}{{end}}{{end}}' ./cmd/polyreme | sort -u | while read -r module dir; do
  find "$dir" -maxdepth 1 -type f \( -iname 'licen[sc]e*' -o -iname 'copying*' -o -iname 'notice*' \) | sort | while read -r file; do show "$module" "$file"; done
done
show Go "$(go env GOROOT)/LICENSE"
git ls-files '*/LICENSE*' | while read -r file; do show "$file" "$file"; done
