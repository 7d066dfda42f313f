#!/usr/bin/env bash
# Shows: every planted bug is caught by the test or the simulation that it names; takes over an hour
# Scale: 1
#
# BUGS selects ids or modules, such as BUGS="raft E01". A simulation gets up to 1,000 seeds.
# SINCE=COMMIT plants only the bugs whose source, test class or bug file differs from that commit.
. "$(dirname "$0")/../lib/lib.sh"
if [ -n "${SINCE:-}" ]; then
  needs git
  CHANGED_LIST="$STATE/changed"
  (cd "$ROOT" && git diff --name-only --relative --end-of-options "$SINCE" -- && git ls-files --others --exclude-standard) \
    > "$CHANGED_LIST" || { say "SINCE takes a commit of this clone, not '$SINCE'"; exit 2; }
fi
. "$ROOT/checks/acceptance/lib/bugs.sh"
SEEDS=$(scaled 1000 200)

plant "$STATE" ${BUGS:-} | tee "$STATE/verdicts" >&2
status=${PIPESTATUS[0]}
[ "$status" = 0 ] || [ "$status" = 7 ] || exit "$status"
expect "every bug is caught" test "$status" = 0
finish "$(jq -Rnc '[inputs / " "] | {planted: length, missed: map(select(.[1] == "missed:")[0])}' "$STATE/verdicts")"
