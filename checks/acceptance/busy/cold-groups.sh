#!/usr/bin/env bash
# Shows: 60 groups get their first request at the same time, and answer it without a view change
# Scale: 1
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/busy.sh"

for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  run_case 60
  figure "all are answered" '.failed == 0'
  figure "no view change" '.newViews == 0'
done
finish "{$FIGURES}"
