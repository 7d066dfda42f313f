#!/usr/bin/env bash
# BUGS selects ids or modules, such as BUGS="raft E01". A simulation gets up to 1,000 seeds.
. "$(dirname "$0")/lib.sh"
. "$ROOT/acceptance/bugs.sh"
SEEDS=$(scaled 1000 200)

plant "$STATE" ${BUGS:-} | tee "$STATE/verdicts" >&2
status=${PIPESTATUS[0]}
[ "$status" = 0 ] || [ "$status" = 7 ] || exit "$status"
expect "every bug is caught" test "$status" = 0
finish "$(jq -Rnc '[inputs / " "] | {planted: length, missed: map(select(.[1] == "missed:")[0])}' "$STATE/verdicts")"
