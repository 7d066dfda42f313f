#!/usr/bin/env bash
# Shows: the demo and the unit tests pass in a fresh clone, without an install
# Scale: 1
. "$(dirname "$0")/../lib/lib.sh"
# With it, the clone would not be built.
unset CONCORDAT_CLASSPATH
CLONE="$WORK/clone"
git clone -q "$ROOT" "$CLONE" || exit 1

demo() {
  local began=$SECONDS
  (cd "$CLONE" && bin/concordat demo -o json) >&2 || return 1
  echo $((SECONDS - began))
}
verify() {
  local began=$SECONDS
  (cd "$CLONE" && mvn -B -q verify -Pfast) >&2 || return 1
  echo $((SECONDS - began))
}

expect "demo in a fresh clone" step demo demo
expect "the demo runs again without a build" step demo-again demo
expect "the fast tests in the same clone" step verify verify
measured() { cat "$STATE/$1" 2> /dev/null || echo null; }
expect "the built demo takes less than 30 s" test "$(measured demo-again)" -lt 30
finish "{\"firstDemoSeconds\":$(measured demo),\"demoSeconds\":$(measured demo-again),\"verifySeconds\":$(measured verify)}"
