#!/usr/bin/env bash
# Shows: no invariant is violated under all faults, with four and with seven members, and from scale 0.1 on every fault hits primaries and backups
# Scale: 0.04
#
# PBFT under every fault without Byzantine replicas: many seeds of n=4, some of n=7, a few with real Ed25519. No seed fails.
. "$(dirname "$0")/../lib/lib.sh"
FOUR=$(scaled 5000 20)
SEVEN=$(scaled 500 4)
REAL=$(scaled 20 1)
STEP=2500

run() { "$CONCORDAT" sim --protocol pbft --seeds "$1..$2" --faults all --sim-time 20s -o json "${@:3}"; }
sum() { cat "$STATE"/$1-* 2> /dev/null | json_all "$2" | awk '{ n += $1 } END { printf "%.6g", n }'; }

for first in $(seq 1 $STEP "$FOUR"); do
  last=$((first + STEP - 1 < FOUR ? first + STEP - 1 : FOUR))
  expect "n=4, seeds $first..$last" step "four-$first" run "$first" "$last" --nodes 4
done
for first in $(seq 1 $STEP "$SEVEN"); do
  last=$((first + STEP - 1 < SEVEN ? first + STEP - 1 : SEVEN))
  expect "n=7, seeds $first..$last" step "seven-$first" run "$first" "$last" --nodes 7
done
expect "real signatures, seeds 1..$REAL" step real-1 run 1 "$REAL" --nodes 4 --real-signatures
commit_seeds pbft --protocol pbft --nodes 4 --faults all --sim-time 20s

SPEED=$(awk -v s="$(sum four simulatedSeconds)" -v w="$(sum four wallSeconds)" 'BEGIN { printf "%.1f", (w > 0 ? s / w : 0) }')
expect "no failure among $(sum four seeds) + $(sum seven seeds) + $(sum real seeds) seeds" \
  test "$(sum four failures)$(sum seven failures)$(sum real failures)" = 000
every_role $((FOUR + SEVEN)) 500 primary backup < <(cat "$STATE"/{four,seven}-*)
every_role $((FOUR + SEVEN)) 2000 recovery < <(cat "$STATE"/{four,seven}-*)
finish "{\"four\":$(sum four seeds),\"seven\":$(sum seven seeds),\"real\":$(sum real seeds),\"commitSeeds\":\"$RANGE\",\"failures\":$(sum four failures),\"timesRealTime\":$SPEED}"
