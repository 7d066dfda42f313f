#!/usr/bin/env bash
# Shows: a ledger keeps every acknowledged payment through a bug fix, a changed record and a slow conversion, with one kill -9
# Scale: 1
#
# Each member is a process of the program, and a client pays all the time. The bug fix keeps the version, and would execute a
# payment that was refused. For it, one member is killed and the others stop together. The other two releases are deployed member
# by member, and activated with `upgrade`. The conversion takes 30 seconds.
#   [PROTOCOLS="raft pbft"] checks/acceptance/run three-releases
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/changes.sh"
examples_classpath
compile_driver changes.Payer "$EXAMPLES_CLASSPATH"
PAYER=("${DRIVER[@]}")
compile_driver changes.LedgerMember "$EXAMPLES_CLASSPATH"
JAVA=(java -XX:+UseSerialGC -Xmx1g "-Djava.io.tmpdir=$WORK" -Dconcordat.log=INFO ${CONCORDAT_NODE_OPTIONS:-})
PIDS=()

# start RELEASE NODE...
start() {
  local node
  for node in "${@:2}"; do
    rm -f "$DIR/ready-$node"
    "${JAVA[@]}" "${DRIVER[@]}" "$DIR/node-$node" "$1" "$(scaled 30 3)" "$DIR/ready-$node" >> "$STATE/$PROTOCOL-$node.log" 2>&1 &
    PIDS[node]=$!
  done
}

# stop SIGNAL NODE...
stop() {
  local node
  for node in "${@:2}"; do kill "-$1" "${PIDS[node]}"; done
  for node in "${@:2}"; do wait "${PIDS[node]}" 2> /dev/null; done
}

ready() { for each in "${NODES[@]}"; do [ -f "$DIR/ready-$each" ] || return 1; done; }
# Processes that start together on a busy machine may need the first minute for that alone.
await_ready() { soon ready || soon ready || soon ready; }

# roll_out RELEASE
roll_out() {
  local node
  for node in "${NODES[@]}"; do
    stop TERM "$node"
    start "$1" "$node"
    await_ready || return 1
  done
  "$CONCORDAT" upgrade --cluster "$DIR" --timeout 3m -o json && await_ready
}

for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  DIR="$WORK/$PROTOCOL"
  RESULT="$STATE/$PROTOCOL.json"
  if [ "$PROTOCOL" = pbft ]; then NODES=(1 2 3 4); else NODES=(1 2 3); fi
  "$CONCORDAT" init "$DIR" --protocol "$PROTOCOL" --base-port "$(free_base_port)" --set groups=ledger > /dev/null || exit 1
  start FIRST "${NODES[@]}"
  await_ready || exit 1
  "${JAVA[@]}" "${PAYER[@]}" "$DIR" > "$RESULT" 2> "$STATE/$PROTOCOL-payer.log" &
  LOAD=$!
  soon test -f "$DIR/paying" || exit 1
  sleep 5

  stop KILL 1
  stop TERM "${NODES[@]:1}"
  start BUG_FIX "${NODES[@]}"
  expect "$PROTOCOL: all members serve with the bug fix" await_ready
  expect "$PROTOCOL: the record is changed" roll_out CHANGED_RECORD
  expect "$PROTOCOL: the state is converted" roll_out SLOW_CONVERSION
  sleep 2

  touch "$DIR/over"
  expect "$PROTOCOL: the client reaches its end" wait "$LOAD"
  expect "$PROTOCOL: every acknowledged payment is there, once" jq -e '.acknowledged > 0 and .found == .acknowledged' "$RESULT"
  expect "$PROTOCOL: the refused payment stays refused, and a new one like it is paid" jq -e '.staysRefused and .fixed' "$RESULT"
  expect "$PROTOCOL: no member's state is in doubt" await_ready
  stop TERM "${NODES[@]}"
  FIGURES="$FIGURES${FIGURES:+,}\"$PROTOCOL\":$(jq -cs '.[0]' "$RESULT")"
done
finish "{$FIGURES}"
