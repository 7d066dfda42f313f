#!/usr/bin/env bash
# After a warm-up of 6 s, a backup is paused while a counter expires. Later another backup is killed, so the first one must vote.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/busy.sh"

for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  run_case 0
  figure "the paused member is not alone between views" '.aloneAfterPause == 0'
  figure "no gap above 1 s after the kill" '.gapSeconds <= 1'
done
finish "{$FIGURES}"
