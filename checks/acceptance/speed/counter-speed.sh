#!/usr/bin/env bash
# Shows: rate, latency and cost of writes, reads and locks; `PROTOCOL=pbft` for PBFT
# Scale: 1
#
# Rate, latency and CPU cost of 256-byte counter commands, of reads and of lock pairs, with all nodes and the client on this
# machine: medians of three passes after a warm-up. It fails if an operation fails or is lost, never because of a rate.
#   [PROTOCOL=pbft] [INIT=--insecure] [PROGRAM=other/build/bin/concordat] checks/acceptance/run counter-speed
. "$(dirname "$0")/../lib/lib.sh"
CONCORDAT=${PROGRAM:-$CONCORDAT}
DURATION=$(scaled 4 1)

# measure NAME WARM-UP POINTS OPTIONS...: four passes in one client process; the first still counts as warm-up
measure() {
  expect "$1" step "$1" "$CONCORDAT" bench --cluster "$WORK/c" --warmup "$(scaled "$2" 1)s" --duration "${DURATION}s" \
    --outstanding "$3,$3,$3,$3" -o json "${@:4}"
  expect "$1: every operation succeeded" \
    test "$(jq -s 'length >= 4 and all(.completed > 0 and .failed + .unknown == 0)' "$STATE/$1")" = true
  jq -sc --arg load "$1" 'def median(f): map(f) | sort | .[1];
    .[length / 4:] | group_by(.outstanding)[] | {load: $load, outstanding: .[0].outstanding, opsPerSecond: median(.opsPerSecond),
      min: (map(.opsPerSecond) | min), max: (map(.opsPerSecond) | max),
      p50Micros: median(.latencyMicros.p50), p99Micros: median(.latencyMicros.p99),
      serverCpuMicrosPerOp: median(.serverCpuMicrosPerOp), clientCpuMicrosPerOp: median(.clientCpuMicrosPerOp),
      opsPerBatch: median(.opsPerBatch), syncsPerOp: median(.syncsPerOp), signaturesPerOp: median(.signaturesPerOp),
      verificationsPerOp: median(.verificationsPerOp), otherLoadPercent: median(.otherLoadPercent)}' "$STATE/$1" \
    | tee -a "$STATE/points" >&2
}

await_quiet
yardstick > /dev/null
new_cluster c ${INIT:-} || exit 1
measure writes 90 64,1024,1 --service counter --payload 256
measure clients 15 64 --service counter --payload 256 --clients 64 --sessions 64 --timeout 30s
measure reads 10 64 --service read
measure locks 15 64 --service lock
finish "{\"protocol\":\"${PROTOCOL:-raft}\",\"points\":$(jq -sc . "$STATE/points"),\"yardstick\":$(yardstick)}"
