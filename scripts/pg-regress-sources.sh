#!/usr/bin/env bash
# Fetches PostgreSQL 15's regression suite (its .sql files, their data and the
# schedule) and its isolation suite (the specs and their expected output) from the
# source package of this machine's own apt sources into a cache directory, where the
# parser's tests, integration/regress and integration/isolation/specs look for it. Needs
# apt-get and the network; changes nothing on the system. Does nothing when the
# files are there. With PG_VERSION=18 it fetches the suites of PostgreSQL 18, from
# Debian's release forky, into the subdirectory 18.
set -euo pipefail

major=${PG_VERSION:-15}
target=${POLYREME_PG_REGRESS_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/polyreme/pg-regress}
[ "$major" = 15 ] || target=$target/$major
[ ! -e "$target/parallel_schedule" ] || [ ! -e "$target/isolation" ] || exit 0
minor=$("$("$(dirname "$0")/postgres-bin.sh" "$major")/postgres" --version | sed -E 's/^[^.]*\.([0-9]+).*/\1/')
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

# The machine's sources, asked for source packages. Those that have none only warn.
mkdir -p lists/partial parts
for list in /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources; do
	[ ! -e "$list" ] || sed -E 's/^deb([[:space:]])/deb-src\1/; s/^Types:.*/Types: deb-src/' "$list" >"parts/$(basename "$list")"
done
if [ "$major" != 15 ]; then
	mirror=$(cat parts/* | grep -v '^#' | grep -oE '[a-z]+://[^ ]+/debian/?( |$)' | head -n 1)
	rm parts/*
	echo "deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror forky main" >parts/forky.list
fi
options=(-o Dir::Etc::sourcelist=/dev/null -o "Dir::Etc::sourceparts=$work/parts"
	-o "Dir::State::lists=$work/lists" -o APT::Sandbox::User=root)
apt-get "${options[@]}" -qq update 2>update.log || true
# A suite that is newer than the server tests for faults that the server still has, and some of these make it crash. So the server's
# own minor version comes first, then the older ones, and last the newer ones. A mirror may list a version that it does not hold.
by_fitness() {
	awk -F '[.-]' -v minor="$minor" '{ print ($2 <= minor ? minor - $2 : $2), $0 }' | sort -sn | cut -d ' ' -f 2
}
for version in $(apt-cache "${options[@]}" showsrc "postgresql-$major" | sed -n 's/^Version: //p' | sort -uVr | by_fitness); do
	apt-get "${options[@]}" -qq source --download-only "postgresql-$major=$version" 2>>update.log && break
done
if [ ! -e postgresql-"$major"_*.orig.tar.bz2 ]; then
	cat update.log >&2
	exit 1
fi

tar -xjf postgresql-"$major"_*.orig.tar.bz2 --wildcards '*/src/test/regress/sql/*.sql' \
	'*/src/test/regress/data/*' '*/src/test/regress/parallel_schedule' \
	'*/src/test/isolation/specs/*' '*/src/test/isolation/expected/*'
suite=$(echo postgresql-"$major"*/src/test/regress)
mkdir -p "$target"
cp -r "$suite"/sql/*.sql "$suite/data" "$suite/../isolation" "$target/"
cp "$suite/parallel_schedule" "$target/" # last: it says that all is there
echo "The regression suite of PostgreSQL $version is in $target"
