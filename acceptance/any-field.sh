#!/usr/bin/env bash
# The general adversary: 300 seeds per protocol under all faults with a client that changes any field of its requests, and under
# PBFT with a replica that changes any field of anything it sends. No violation, and every field of every message was changed.
. "$(dirname "$0")/lib.sh"
SEEDS=$(scaled 300 20)

run() { "$CONCORDAT" sim --seeds "1..$SEEDS" --faults all --sim-time 4s --hostile-client -o json "$@"; }
expect "raft: no violation in $SEEDS seeds" once raft run --protocol raft
expect "pbft: no violation in $SEEDS seeds" once pbft run --protocol pbft --byzantine any-field
for run in raft pbft; do [ -f "$STATE/$run" ] || cp "$STATE/$run.part" "$STATE/$run.last"; done
last() { cat "$STATE/$1" "$STATE/$1.last" 2> /dev/null | tail -n 1; }
UNCHANGED=$(last pbft | sed -nE 's/.*"unchangedFields":\[([^]]*)\].*/\1/p' | tr -d '"')
[ "$SCALE" = 1 ] && expect "every field was changed (not: ${UNCHANGED:-none})" test -z "$UNCHANGED"
finish "{\"seeds\":$SEEDS,\"failures\":[$(last raft | json failures),$(last pbft | json failures)],\"fields\":$(last pbft | json fields),\"unchangedFields\":\"$UNCHANGED\"}"
