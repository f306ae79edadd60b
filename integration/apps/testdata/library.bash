# What the scripts of programs begin with. WORK is an empty directory.
set -euo pipefail
scripts=$(realpath "$(dirname "$BASH_ENV")/../../../scripts")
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

# from_debian PACKAGE…: installs them without starting their services.
from_debian() { dpkg -s "$@" >/dev/null 2>&1 || "$scripts/setup.sh" "$@"; }

# from_conda PROGRAM PACKAGE…: puts the program on PATH, unless it is there.
from_conda() {
  command -v "$1" >/dev/null && return
  command -v micromamba >/dev/null || { echo "install $1 (${*:2}) and put it on PATH, or install micromamba" && return 1; }
  once micromamba create -q -y -p "$home/conda" -c conda-forge "${@:2}"
  PATH=$PATH:$home/conda/bin
}

# node_of MAJOR: puts a Node.js on PATH that has at least this version.
node_of() {
  [ "$(node -p 'parseInt(process.versions.node)')" -lt "$1" ] || return 0
  once micromamba create -q -y -p "$home/conda" -c conda-forge "nodejs=$1"
  PATH=$home/conda/bin:$PATH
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

free_port() { node -e 's = net.createServer().listen(0, "127.0.0.1", () => { process.stdout.write(`${s.address().port}`); s.close() })'; }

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

# together COUNT COMMAND…: runs it so many times at once, each with its number as a further argument and with PGPORT at the next node.
together() {
  local ports=($PORTS) clients=() n
  for n in $(seq "$1"); do
    PGPORT=${ports[n % ${#ports[@]}]} "${@:2}" "$n" &
    clients+=($!)
  done
  for n in "${clients[@]}"; do wait "$n"; done
}

# sql ARGUMENT…: psql, which prints bare values and stops at an error.
sql() { psql -XqAt -v ON_ERROR_STOP=1 "$@"; }
