#!/usr/bin/env bash
# Shows: a restart of all members under load costs one view change, and no gap above 15 s once the members are running
# Scale: 1
#
# Under 400 commands a second, all members are killed and started again on one core. Warm-up 8 s; 10 s are watched at the end.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/acceptance/lib/busy.sh"

for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  run_case 0
  figure "one view change" '.newViews <= 1'
  figure "no gap above 15 s once the processes are up" '.gapSeconds <= 15'
done
if [ -f "$STATE/raft.json" ] && [ -f "$STATE/pbft.json" ]; then
  PROTOCOL=pbft figure "at most twice the gap of Raft" ".gapSeconds <= 2 * $(jq .gapSeconds "$STATE/raft.json")"
fi
finish "{$FIGURES}"
