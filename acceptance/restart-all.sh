#!/usr/bin/env bash
# Under 400 commands a second, all members are killed and started again on one core. Warm-up 8 s; 10 s are watched at the end.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/busy.sh"

for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  run_case 0
  figure "one view change" '.newViews <= 1'
  figure "no gap above 15 s once the processes are up" '.gapSeconds <= 15'
done
if [ -f "$STATE/raft.json" ] && [ -f "$STATE/pbft.json" ]; then
  PROTOCOL=pbft figure "at most twice the gap of Raft" ".gapSeconds <= 2 * $(jq .gapSeconds "$STATE/raft.json")"
fi
finish "{$FIGURES}"
