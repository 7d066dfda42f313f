#!/usr/bin/env bash
# Shows: the random operator's checks notice a needless transfer, a doubled change, and messages that a restore has lost
# Scale: 1
#
# Each bug gets a short plan, which must fail the expected check with the bug, and pass without it. SCALE has no effect.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/bugs.sh"
. "$ROOT/checks/acceptance/lib/operator.sh"

# finds BUG CHECK PLAN
finds() {
  expect "$1: the plan passes without the bug" operate "without-$1" "$3"
  PLANTED="$STATE/$1/classes" operate "with-$1" "$3"
  expect "$1: with the bug, the check '$2' fails" jq -e --arg check "$2" '.faults | has($check)' "$STATE/with-$1.json"
}

plant "$STATE" H2504 S503 S505 >&2 || exit 1
finds H2504 transfer 'raft,disk,large set:0 away:1 set:6 snapshot set:12 snapshot back'
finds S503 listener 'pbft restart'
finds S505 relay 'raft backup restart restore'
finish '{"planted":3}'
