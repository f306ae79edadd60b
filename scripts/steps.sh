#!/usr/bin/env bash
# Makes some targets in turn, and prints the seconds of each: when it ends, and again for all at the end. The first one
# that fails ends the run, unless make was called with -k. The messages of failed tests are repeated at the end,
# without the nodes' logs that stand between them.
#
# A target that is written with a + before it runs in the background, at the lowest priority. It gets the processor time that the
# later targets leave while their tests wait. Its output is shown when it has ended.
set -uo pipefail
report='' status=0 dir=$(mktemp -d) behind='' behind_pid=''
output=$dir/output
trap '[ -z "$behind" ] || kill -- "-$behind_pid" 2>/dev/null; rm -rf "$dir"' EXIT

# ended TARGET SECONDS STATUS notes the outcome of a target.
ended() {
  local line outcome=ok
  (($3 == 0)) || outcome=FAILED status=1
  printf -v line '%6d s  %-20s %s\n' "$2" "$1" "$outcome"
  printf '==== %s' "$line"
  report+=$line
}

# join waits for the target in the background, if there is one. Its seconds are those of that wait.
join() {
  [ -n "$behind" ] || return 0
  local began=$SECONDS result=0
  wait "$behind_pid" || result=$?
  tee -a "$output" <"$dir/behind"
  ended "$behind" $((SECONDS - began)) "$result"
  behind=''
}

flags=${MAKEFLAGS:-}
goes_on() { ((status == 0)) || [[ ${flags%% *} == *k* ]]; }

for target in "$@"; do
  if [[ $target == +* ]] || ! kill -0 "$behind_pid" 2>/dev/null; then join; fi
  goes_on || break
  if [[ $target == +* ]]; then
    set -m # The job gets a process group, so that all of it can be ended.
    nice -n 19 "${MAKE:-make}" --no-print-directory "${target#+}" </dev/null >"$dir/behind" 2>&1 &
    behind=$target behind_pid=$!
    set +m
    continue
  fi
  began=$SECONDS
  "${MAKE:-make}" --no-print-directory "$target" 2>&1 | tee -a "$output"
  result=$?
  ended "$target" $((SECONDS - began)) "$result"
done
! goes_on || join
if ((status)); then
  awk '/^ *--- FAIL|^panic:/ { failed = 1; print; next } /^(ok|FAIL)/ { failed = 0 } failed && /^ +[a-z_0-9]+\.go:[0-9]+: /' "$output" |
    cut -c 1-500 | grep -v ': log of ' | head -n 60
fi
printf '\n%s%6d s  in all\n' "$report" "$SECONDS"
exit "$status"
