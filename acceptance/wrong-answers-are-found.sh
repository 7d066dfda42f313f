#!/usr/bin/env bash
# The planted bug lets followers answer reads without asking the leader.
. "$(dirname "$0")/lib.sh"
. "$ROOT/acceptance/bugs.sh"

plant "$STATE" J04 >&2 || exit 1
with_bug "$STATE/J04" jepsen run --protocol raft --workload counter --nemesis partition --time 20s --out "$WORK/run" \
  -o json > "$STATE/run.json" 2> "$STATE/run.log"
expect "the run is refuted" test $? = 7
expect "the history is not linearizable" grep -q 'not linearizable' "$STATE/run.json" "$STATE/run.log"
finish '{"planted":1}'
