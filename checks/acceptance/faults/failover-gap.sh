#!/usr/bin/env bash
# Shows: how long a Raft group pauses after its leader is killed
# Scale: 0.5
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/kills.sh"
TIMES=$(scaled 50 3)
expect_short_gaps 3 "$TIMES" 4 400 1500
finish "{\"kills\":$TIMES,\"p50Millis\":${P50:-null},\"p99Millis\":${P99:-null},\"gaps\":$(echo "$GAPS" | spread),\"yardstick\":$(yardstick)}"
