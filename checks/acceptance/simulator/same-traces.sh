#!/usr/bin/env bash
# Shows: the commits BEFORE and AFTER behave identically
# Scale: 0.1
#
# Two commits behave the same: 1,000 simulated seeds of each protocol under all faults and changes of the cluster have equal
# trace hashes, which cover what ran when and how long every message was. For changes that only move, rename or merge code.
# With one commit on both sides, it shows that a seed gives the same trace in another process.
#   BEFORE=COMMIT [AFTER=COMMIT] [TIME=4s] checks/acceptance/run same-traces     (AFTER: what is checked out)
. "$(dirname "$0")/../lib/lib.sh"
# With it, both commits would run the same classes.
unset CONCORDAT_CLASSPATH
BEFORE=$(git -C "$ROOT" rev-parse --short "${BEFORE:-HEAD~1}") || exit 2
AFTER=$(git -C "$ROOT" rev-parse --short "${AFTER:-HEAD}") || exit 2
SEEDS=$(scaled 1000 20)
# Faults begin after half a second. In much shorter runs most seeds have none.
TIME=${TIME:-4s}

# traces COMMIT PROTOCOL: "FAILURES HASH" of its seeds
traces() {
  local sources="$WORK/$1"
  if [ ! -d "$sources" ]; then
    mkdir "$sources" && git -C "$ROOT" archive "$1" | tar xf - -C "$sources" || return 1
  fi
  say "$1: $SEEDS seeds of $2"
  "$sources/bin/concordat" sim --protocol "$2" --seeds "1..$SEEDS" --faults all,changes --sim-time "$TIME" -o json > "$WORK/out" || return 1
  [ -n "$(json traceHash < "$WORK/out")" ] || { say "$1 prints no traceHash"; return 1; }
  echo "$(json failures < "$WORK/out") $(json traceHash < "$WORK/out")"
}

STATISTICS=""
for protocol in raft pbft; do
  for side in BEFORE AFTER; do
    step "$protocol-$side" traces "${!side}" "$protocol" || { say "no traces of ${!side}"; exit 1; }
  done
  expect "$protocol: $BEFORE $(cat "$STATE/$protocol-BEFORE"), $AFTER $(cat "$STATE/$protocol-AFTER")" \
    cmp -s "$STATE/$protocol-BEFORE" "$STATE/$protocol-AFTER"
  STATISTICS="$STATISTICS,\"$protocol\":[\"$(cut -d' ' -f2 "$STATE/$protocol-BEFORE")\",\"$(cut -d' ' -f2 "$STATE/$protocol-AFTER")\"]"
done
finish "{\"seeds\":$SEEDS,\"before\":\"$BEFORE\",\"after\":\"$AFTER\"$STATISTICS}"
