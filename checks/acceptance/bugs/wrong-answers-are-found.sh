#!/usr/bin/env bash
# Shows: the checker detects stale reads of real processes
# Scale: 1
#
# The planted bug lets followers answer reads without asking the leader.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/bugs.sh"

plant "$STATE" J04 >&2 || exit 1
with_bug "$STATE/J04" jepsen run --protocol raft --workload counter --nemesis partition --time 20s --out "$WORK/run" \
  -o json > "$STATE/run.json" 2> "$STATE/run.log"
expect "the run is refuted" test $? = 7
expect "the history is not linearizable" jq -es 'last | .valid == false and any(.reasons[]; test("linearizable"))' "$STATE/run.json"
finish '{"planted":1}'
