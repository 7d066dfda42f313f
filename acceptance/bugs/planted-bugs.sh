#!/usr/bin/env bash
# Shows: every planted bug is caught by the test or the simulation that it names; takes over an hour
# Scale: 1
#
# BUGS selects ids or modules, such as BUGS="raft E01". A simulation gets up to 1,000 seeds.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/acceptance/lib/bugs.sh"
SEEDS=$(scaled 1000 200)

plant "$STATE" ${BUGS:-} | tee "$STATE/verdicts" >&2
status=${PIPESTATUS[0]}
[ "$status" = 0 ] || [ "$status" = 7 ] || exit "$status"
expect "every bug is caught" test "$status" = 0
finish "$(jq -Rnc '[inputs / " "] | {planted: length, missed: map(select(.[1] == "missed:")[0])}' "$STATE/verdicts")"
