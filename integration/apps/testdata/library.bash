# What the scripts of programs begin with. WORK is an empty directory.
set -euo pipefail
unset BASH_ENV
home=${XDG_CACHE_HOME:-$HOME/.cache}/polyreme/apps/$APP
mkdir -p "$home"
cd "$home"
PATH=$home/bin:$home/node_modules/.bin:$PATH
trap 'kill $(jobs -p) 2>/dev/null || true' EXIT

# once COMMAND…: runs what installs something, unless it has run before.
once() {
  grep -qsxF -e "$*" installed && return
  "$@"
  echo "$*" >>installed
}

from_npm() { once npm install --silent --no-audit --no-fund --prefix . "$@"; }

from_go() { GOBIN=$home/bin once go install "$1"; }

from_debian() {
  dpkg -s "$@" >/dev/null 2>&1 && return
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
}

# go_program MODULE@VERSION…: builds the program on standard input as bin/program.
go_program() {
  cat >main.go
  once go mod init program
  once go get "$@"
  go build -mod=mod -o bin/program .
}

# go_source MODULE@VERSION: where its files are.
go_source() { go mod download -json "$1" | sed -n 's/.*"Dir": "\(.*\)",/\1/p'; }

# go_suite PACKAGE@VERSION…: builds the tests of the first as bin/suite.
go_suite() {
  once go mod init suite
  once go get -t "$@"
  go test -mod=mod -vet=off -c -o bin/suite "${1%@*}"
}

free_port() { node -e 's = net.createServer().listen(0, () => { process.stdout.write(`${s.address().port}`); s.close() })'; }

# soon COMMAND…: waits for it to succeed.
soon() {
  for _ in $(seq 600); do
    "$@" >/dev/null 2>&1 && return
    sleep 0.2
  done
  "$@"
}

# says TEXT COMMAND…: its output has the text.
says() {
  local out
  out=$("${@:2}") && [[ $out == *"$1"* ]] && return
  echo "${*:2}: no \"$1\" in: $out"
  return 1
}
