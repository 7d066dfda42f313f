#!/usr/bin/env bash
# Shows: killing the leader costs one view change and no gap above 2 s, and the restarted member is ready within 25 s
# Scale: 1
#
# Under 400 commands a second, after a warm-up of 8 s, the leader or primary is killed. It is started again 4 s later.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/acceptance/lib/busy.sh"

for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  run_case 0
  figure "one view change" '.newViews <= 1'
  figure "no gap above 2 s" '.gapSeconds <= 2'
  figure "the member is ready within 25 s" '.readySeconds <= 25'
done
finish "{$FIGURES}"
