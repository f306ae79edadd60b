#!/usr/bin/env bash
# Usage: install.sh PROGRAM PREFIX [NATIVE]
# Puts the program, the manual, the manual page and the completions below a prefix. NATIVE writes the last two, where
# PROGRAM is for another machine.
set -euo pipefail
program=$1 prefix=$2 native=${3:-$1}
umask 022
mkdir -p "$prefix"/bin "$prefix"/share/{man/man1,bash-completion/completions,zsh/site-functions,fish/vendor_completions.d}
install -m 755 "$program" "$prefix/bin/polyreme"
"$native" describe man | gzip -9n >"$prefix/share/man/man1/polyreme.1.gz"
"$native" describe bash >"$prefix/share/bash-completion/completions/polyreme"
"$native" describe zsh >"$prefix/share/zsh/site-functions/_polyreme"
"$native" describe fish >"$prefix/share/fish/vendor_completions.d/polyreme.fish"

# An operator needs the manual most when nothing else works, so it goes onto every machine.
doc=$prefix/share/doc/polyreme source=$(dirname "$0")/..
mkdir -p "$doc"
rm -rf "$doc"/{docs,deploy}
cp -R "$source"/{README.md,ARCHITECTURE.md,CONTRIBUTING.md,CHANGELOG.md,SECURITY.md,LICENSE,docs,deploy} "$doc"
chmod -R a+rX "$doc"
