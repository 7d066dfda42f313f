#!/usr/bin/env bash
# Shows: under commands of 200 KB a member returns and catches up, with no view change and no loss
# Scale: 1
#
# Four clients write commands of 200 KB to one group, and another group gets 20 small commands a second. After a warm-up of 8 s,
# a backup is away for 20 s.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/busy.sh"

for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  run_case 1
  figure "no view change" '.newViews == 0'
  figure "no command fails" '.failed == 0'
done
finish "{$FIGURES}"
