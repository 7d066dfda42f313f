#!/usr/bin/env bash
# Shows: a restart of all members under load costs one view change, and loses nothing
# Scale: 1
#
# Under 400 commands a second, all members are killed and started again on one core. Warm-up 8 s; 10 s are watched at the end.
# Most of the gap is spent in the JIT compilers, in the TLS handshakes of cold JVMs, and in executing the log again.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/busy.sh"

for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  run_case 0
  figure "one view change" '.newViews <= 1'
done
finish "{$FIGURES}"
