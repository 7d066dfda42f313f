#!/usr/bin/env bash
# Shows: no invariant is violated while an adversary changes the fields of every message
# Scale: 1
#
# The general adversary: 300 seeds per protocol under all faults with a client that changes any field of its requests, and under
# PBFT with a replica that changes any field of anything it sends. No violation. At scale 1 every field was changed, or a part of it.
# Members rarely answer an administrator, so chance may spare up to ten fields of those answers. The result names all unchanged fields.
. "$(dirname "$0")/../lib/lib.sh"
SEEDS=$(scaled 300 20)

run() { "$CONCORDAT" sim --seeds "1..$SEEDS" --faults all --sim-time "${SIM_TIME:-4s}" --hostile-client -o json "$@"; }
# Three members need a fourth before they can switch the protocol, which takes longer.
SIM_TIME=10s expect "raft: no violation in $SEEDS seeds" step raft run --protocol raft
expect "pbft: no violation in $SEEDS seeds" step pbft run --protocol pbft --byzantine any-field
# Distance and late timers last for a whole run. Correct PBFT replicas lose their disks only where no replica is Byzantine.
slow() { SEEDS=$(scaled 50 20) run --latency 50ms --bandwidth 4MiB --timer-delay 30ms "$@"; }
expect "raft, far apart and with late timers" step raft-slow slow --protocol raft
expect "pbft, far apart and with late timers" step pbft-slow slow --protocol pbft
for run in raft pbft; do [ -f "$STATE/$run" ] || cp "$STATE/$run.part" "$STATE/$run.last"; done
last() { cat "$STATE/$1" "$STATE/$1.last" 2> /dev/null | tail -n 1; }
UNCHANGED=$(last pbft | sed -nE 's/.*"unchangedFields":\[([^]]*)\].*/\1/p' | tr -d '"')
spared() { last pbft | jq -c '(.changedFields | keys) as $changed | .unchangedFields | map(select(. as $field | $changed | all(startswith($field + ".") | not)))'; }
[ "$SCALE" = 1 ] && expect "the fields were changed (not: $(spared))" \
  jq -e 'length <= 10 and all(startswith("AdminReply.payload."))' <<< "$(spared)"
finish "{\"seeds\":$SEEDS,\"failures\":[$(last raft | json failures),$(last pbft | json failures)],\"fields\":$(last pbft | json fields),\"unchangedFields\":\"$UNCHANGED\"}"
