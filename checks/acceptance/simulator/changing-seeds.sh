#!/usr/bin/env bash
# Shows: no invariant is violated while the cluster changes under all faults, and crashes hit each step of a handover
# Scale: 0.2
#
# 300 seeds per protocol in which an administrator changes the cluster under all faults, under PBFT beside a Byzantine member.
# No violation; every kind of change has ended an epoch, entries were void, and crashes and power cuts fell into each step of a handover.
. "$(dirname "$0")/../lib/lib.sh"
SEEDS=$(scaled 300 60)
CHUNK=50

run() { "$CONCORDAT" sim --seeds "$1..$2" --faults all,changes --sim-time 10s --shrink 0s -o json "${@:3}"; }
campaign() {
  local name=$1 first last
  for first in $(seq 1 $CHUNK "$SEEDS"); do
    last=$((first + CHUNK - 1 < SEEDS ? first + CHUNK - 1 : SEEDS))
    expect "$name: no violation in seeds $first..$last" step "$name-$first" run "$first" "$last" "${@:2}"
  done
  cat "$STATE/$name"-* | jq -cs '
    def total(counts): reduce (.[] | counts // {} | to_entries[]) as $each ({}; .[$each.key] += $each.value);
    map(select(.seeds)) | {seeds: (map(.seeds) | add), failures: (map(.failures) | add), handovers: total(.handovers),
      neverFired: (total(.faultsFired) | with_entries(select(.value == 0)) | keys)}' > "$WORK/$name.json"
  expect "$name: all $SEEDS seeds passed" holds "$name" ".seeds == $SEEDS and .failures == 0"
  [ "$SCALE" = 1 ] && expect "$name: every fault and change happened" holds "$name" '.neverFired == []'
  for what in void-entries destroyed-nodes {crash,powercut}-while-{signing,collecting,switching,settling}; do
    expect "$name: handovers had $what" holds "$name" ".handovers[\"$what\"] > 0"
  done
  commit_seeds "$name" --faults all,changes --sim-time 10s --shrink 0s "${@:2}"
}
holds() { jq -e "$2" "$WORK/$1.json" > /dev/null; }

campaign raft --protocol raft
campaign pbft --protocol pbft --byzantine all
finish "{\"commitSeeds\":\"$RANGE\",\"raft\":$(cat "$WORK/raft.json"),\"pbft\":$(cat "$WORK/pbft.json")}"
