#!/usr/bin/env bash
# Shows: operations are answered during every fault that leaves a quorum
# Scale: 1
#
# Runs under faults mean something: 30 s each of counters and locks on both protocols, while nodes are killed and cut off, have
# at least 1,000 answered operations, some of them during every fault that leaves a quorum.
. "$(dirname "$0")/../lib/lib.sh"
TIME=$(scaled 30 10)
LEAST=$(scaled 1000 100)
STATISTICS=""
for protocol in raft pbft; do
  for workload in counter lock; do
    run="$protocol-$workload"
    expect "$run is linearizable" step "$run" "$CONCORDAT" jepsen run --protocol "$protocol" --workload "$workload" \
      --nemesis kill,partition --time "${TIME}s" --out "$WORK/$run" -o json
    result=$(cat "$STATE/$run" 2> /dev/null || cat "$STATE/$run.part")
    answered=$(json ok <<< "$result")
    silent=$(json faultsWithoutAnswer <<< "$result")
    expect "$run: ${answered:-0} operations were answered, at least $LEAST" test "${answered:-0}" -ge "$LEAST"
    expect "$run: ${silent:-?} faults with a quorum passed without an answer" test "${silent:-1}" = 0
    expect "$run: at least two faults left a quorum" test "$(json faultsWithQuorum <<< "$result")" -ge 2
    STATISTICS="$STATISTICS,\"$run\":{\"answered\":${answered:-0},\"silentFaults\":${silent:-null}}"
  done
done
finish "{\"seconds\":$TIME$STATISTICS}"
