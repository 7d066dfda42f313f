#!/usr/bin/env bash
# Shows: a member votes again after a pause, so the group survives the death of another member
# Scale: 1
#
# After a warm-up of 6 s, a backup is paused while a counter expires. Later another backup is killed, so the first one must vote.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/busy.sh"

for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  run_case 0
  figure "the paused member is not alone between views" '.aloneAfterPause == 0'
  figure "commands are answered after the kill" '.answeredAfterKill'
  figure "no view change" '.newViews == 0'
done
finish "{$FIGURES}"
