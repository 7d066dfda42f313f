#!/usr/bin/env bash
# Shows: both protocols work over round trips of 300 ms and 2 MiB/s
# Scale: 1
#
# Wide-area groups: every node is a site of its own, with round trips of 300 ms and 2 MiB/s between two sites. Raft with
# three nodes and PBFT with four, with default settings, commit commands at a steady rate. One node is cut off while
# 10 MB are written, and catches up afterwards. Meanwhile clients at the sites record a history, which is checked. At
# most 4 minutes.
. "$(dirname "$0")/../lib/lib.sh"
RUN=
WATCH=
SUSPENDED=
trap '{ kill -CONT $SUSPENDED; kill -9 $RUN $WATCH; } 2> /dev/null; tidy_up' EXIT
RATE=40
MEGABYTES=10

# await SECONDS COMMAND...: until the command succeeds
await() {
  local until=$((SECONDS + $1))
  shift
  while ! "$@"; do
    [ "$SECONDS" -lt "$until" ] || return 1
    sleep 0.3
  done
}

# latest NODE KEY: what the watched group's node showed last; it is asked every second
latest() { tail -n 40 "$WORK/watch" | grep "\"node\":$1,.*\"reachable\":true" | tail -n 1 | json "$2"; }

# load DIR PAYLOAD OPTIONS...: commands from beside the nodes
load() {
  local dir=$1 payload=$2
  shift 2
  "$CONCORDAT" bench --cluster "$dir" --service counter --payload "$payload" --warmup 3s --timeout 30s -o json "$@"
}

# caught_up NODE INDEX
caught_up() { [ "$(latest "$1" appliedIndex)" -ge "$2" ] 2> /dev/null; }

has_leader() { [ "$(latest 1 leader)" -gt 0 ] 2> /dev/null; }

at_least() { awk -v a="$1" -v b="$2" 'BEGIN { exit !(a >= b) }'; }

# a_group PROTOCOL NODES
a_group() {
  local protocol=$1 nodes=$2 dir="$WORK/$1/cluster" steady writes leader node target began seconds
  # The command sizes its cluster for the smallest heap. Such a cluster would refuse a part of the 1.6 MB in flight.
  "$CONCORDAT" jepsen run --protocol "$protocol" --workload counter --nemesis none --latency 150ms --bandwidth 2MiB \
    --rate 5 --clients "$nodes" --time 10m --set snapshot.every-commands=200000 --base-port "$(free_base_port)" \
    --set limits.session-pending-bytes=2MiB --set limits.pending-bytes=8MiB --set limits.receiving-bytes=8MiB \
    --out "$WORK/$protocol" -o json > "$WORK/$protocol.json" 2> "$WORK/$protocol.log" &
  RUN=$!
  CLUSTERS+=("$dir")
  expect "$protocol: $nodes sites start" await 90 grep -qs '^running' "$WORK/$protocol.log"
  "$CONCORDAT" status --cluster "$dir" --watch -o json > "$WORK/watch" 2> /dev/null &
  WATCH=$!
  expect "$protocol: a node leads" await 90 has_leader

  steady=$(load "$dir" 256 --rate "$RATE" --outstanding 256 --duration 10s)
  say "$protocol: $steady"
  expect "$protocol: $RATE commands per second commit" at_least "$(json opsPerSecond <<< "$steady")" "$((RATE * 9 / 10))"

  leader=$(latest 1 leader)
  node=$((leader % nodes + 1))
  SUSPENDED=$("$CONCORDAT" cluster ps "$dir" -o json | grep "\"node\":$node," | json pid)
  kill -STOP "$SUSPENDED"
  writes=$(load "$dir" 50000 --outstanding 32 --duration 15s)
  say "$protocol: $writes"
  expect "$protocol: $MEGABYTES MB are written without node $node" \
    at_least "$(json acknowledged <<< "$writes")" $((MEGABYTES * 20))
  target=$(latest "$leader" commitIndex)
  kill -CONT "$SUSPENDED"
  SUSPENDED=
  began=$SECONDS
  expect "$protocol: node $node catches up" await 40 caught_up "$node" "$target"
  seconds=$((SECONDS - began))

  kill "$WATCH"
  kill -TERM "$RUN"
  wait "$RUN"
  expect "$protocol: the history is linearizable, and all states are equal" test "$?" = 0
  RUN=
  say "$protocol: $(cat "$WORK/$protocol.json")"
  STATISTICS="${STATISTICS:+$STATISTICS,}\"$protocol\":{\"nodes\":$nodes,\"opsPerSecond\":$(json opsPerSecond <<< "$steady")"
  STATISTICS="$STATISTICS,\"p50Micros\":$(json p50 <<< "$steady"),\"p99Micros\":$(json p99 <<< "$steady")"
  STATISTICS="$STATISTICS,\"megabytes\":$MEGABYTES,\"catchUpSeconds\":$seconds}"
}

STATISTICS=""
for group in ${GROUPS_TESTED:-raft:3 pbft:4}; do
  a_group "${group%:*}" "${group#*:}"
done
finish "{$STATISTICS}"
