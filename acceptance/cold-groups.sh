#!/usr/bin/env bash
# 60 groups that have never served get their first request, all at once.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/busy.sh"

for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  run_case 60
  figure "all are answered" '.failed == 0'
  figure "no view change" '.newViews == 0'
done
finish "{$FIGURES}"
