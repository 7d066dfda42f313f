#!/usr/bin/env bash
# Shows: under both protocols, a store of 20 MB is overwritten 50 times with deletions and readers; its disk use, descriptors and listing time stay flat
# Scale: 1
#
# All members run in one process, with real ports and disks. The machine generates the values, so snapshots are set to come
# after the 64 MB that commands with these values would have. At one member, a report keeps a view through each round, and
# a reader lists 500 open orders among the closed ones. "Flat" compares the means of the second and the last fifth of the rounds.
# PROTOCOLS selects the protocols.
. "$(dirname "$0")/../lib/lib.sh"
ROUNDS=$(scaled 50 25)
FIGURES={}

program_classpath
compile_driver speed.StoreChurn

for protocol in ${PROTOCOLS:-raft pbft}; do
  members=$([ "$protocol" = raft ] && echo 3 || echo 4)
  "$CONCORDAT" init "$WORK/$protocol" --nodes "$members" --protocol "$protocol" --base-port "$(free_base_port)" --group shop \
    --set snapshot.every-commands=128 > /dev/null || exit 1
  step "$protocol" java -Xmx2g "${DRIVER[@]}" "$WORK/$protocol" "$members" "$ROUNDS" 2> "$STATE/$protocol.log" \
    || { expect "$protocol: every command succeeds, and every view is whole" false; finish "$FIGURES"; }
  FIGURES=$(grep '^{' "$STATE/$protocol" | jq -sc --arg protocol "$protocol" --argjson before "$FIGURES" '
    def mean: add / length | round;
    def course: (length / 5 | floor) as $fifth | {early: (.[$fifth:2 * $fifth] | mean), late: (.[-$fifth:] | mean), most: max};
    $before + {($protocol): {diskMB: (map(.diskMB) | course), descriptors: (map(.descriptors) | course),
      listingMicros: (map(.listingMicros) | course)}}')
  expect "$protocol: the disk use stays flat" jq -e ".$protocol.diskMB | .late <= 1.3 * .early and .most <= 300" <<< "$FIGURES"
  expect "$protocol: the descriptors stay flat" jq -e ".$protocol.descriptors | .late <= .early + 3 * $members" <<< "$FIGURES"
  expect "$protocol: the CPU time of a listing stays flat" jq -e ".$protocol.listingMicros | .late <= 1.5 * .early" <<< "$FIGURES"
done
finish "$FIGURES"
