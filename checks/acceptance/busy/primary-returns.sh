#!/usr/bin/env bash
# Shows: killing the leader and starting it again costs one view change, and loses nothing
# Scale: 1
#
# Under 400 commands a second, after a warm-up of 8 s, the leader or primary is killed. It is started again 4 s later.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/busy.sh"

for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  run_case 0
  figure "one view change" '.newViews <= 1'
done
finish "{$FIGURES}"
