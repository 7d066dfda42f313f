#!/usr/bin/env bash
# Four clients write commands of 200 KB to one group, and another group gets 20 small commands a second. After a warm-up of 8 s,
# a backup is away for 20 s.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/busy.sh"

for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  run_case 1
  figure "no view change" '.newViews == 0'
  figure "no gap above 2 s in either group, and no command fails" '.gapSeconds <= 2 and .failed == 0'
  figure "the member catches up within 35 s" '.readySeconds <= 35'
done
finish "{$FIGURES}"
