#!/usr/bin/env bash
# Shows: members on disk restart one by one under load without a failed call, and a voter that has missed 10 MB of log needs no transfer of a store of 1 GiB; needs 10 GB of disk
# Scale: 1
#
# restart: each member gets SIGTERM once the one before is ready, as in the tutorial. The figures say how many commands each start repeats.
# absence: a voter misses three snapshots and a change of the leader.
# PARTS chooses some of "restart absence", and PROTOCOLS some of "raft pbft".
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
program_classpath
compile_driver speed.StoreRestart

# start NODE: continues from what its last stop has printed
start() {
  local stopped
  stopped=$(sed -n 's/^stopped //p' "$FILES-$1.out" 2> /dev/null)
  start_program "$1" "$FILES-$1" 512m member "$DIR/node-$1" ${stopped:-0 0}
}

client() { java -XX:TieredStopAtLevel=1 "${DRIVER[@]}" "$1" "$DIR" "$2" 2>> "$FILES-client.log"; }
status() { "$CONCORDAT" status --cluster "$DIR" -o json 2> /dev/null | jq -s 'map(select(.group == "blocks"))'; }
leader() { jq 'map(select(.role == "leader" or .role == "primary")) | max_by(.term // .view) | .node'; }
never_logged() { ! grep "$1" "$FILES"-?.log; }

# begin MEBIBYTES INIT-OPTION...
begin() {
  local node
  "$CONCORDAT" init "$DIR" --protocol "$PROTOCOL" --group blocks --base-port "$(free_base_port)" --set jvm.heap=512MiB "${@:2}" > /dev/null || return 1
  for node in $(seq "$NODES"); do start "$node"; done
  client fill "$1" > /dev/null
}

restart() {
  local node load
  local CONCORDAT_NODE_OPTIONS=${CONCORDAT_NODE_OPTIONS:-}
  spare_few_cores
  begin 32 && client write "$(scaled 5000 1000)" > /dev/null || return 1
  client load "$DIR/enough" > "$DIR/calls" &
  load=$!
  sleep 5
  for node in $(seq "$NODES"); do
    signal_programs TERM "$node"
    start "$node"
    result "$node" >> "$DIR/starts" || break
  done
  touch "$DIR/enough"
  expect "$PROTOCOL: no call fails" wait "$load"
  expect "$PROTOCOL: no listener has a gap" never_logged 'the listener has a gap'
  # A start repeats a short log, or one with a PBFT checkpoint that was not stable at the stop.
  expect "$PROTOCOL: all start, and at least two repeat nothing" jq -sce "length == $NODES and (map(select(.repeated == 0)) | length >= 2)" "$DIR/starts"
  FIGURES="$FIGURES,\"$PROTOCOL-restart\":{\"calls\":$(cat "$DIR/calls"),\"starts\":$(jq -sc . "$DIR/starts")}"
}

absence() {
  local away left now snapshots=() _
  begin "$(scaled 1024 256)" --set snapshot.every-bytes=2MiB --set pbft.checkpoint-interval=8 || return 1
  "$CONCORDAT" snapshot save --all --group blocks --cluster "$DIR" --timeout 120s > /dev/null || return 1
  now=$(status)
  away=$(leader <<< "$now")
  left=$(jq 'map(.snapshotIndex) | max' <<< "$now")
  kill_programs "$away"
  client fill 1 > /dev/null || return 1
  for _ in 1 2 3; do
    client write 3334 > /dev/null || return 1
    now=$(status)
    snapshots+=("$(jq 'map(.snapshotIndex | values) | min' <<< "$now")")
  done
  expect "$PROTOCOL: node $away has missed an election" test "$(leader <<< "$now")" -ne "$away"
  expect "$PROTOCOL: it has missed the snapshots at ${snapshots[*]}" sort -Cnu <(printf '%s\n' "$left" "${snapshots[@]}")
  start "$away"
  FIGURES="$FIGURES,\"$PROTOCOL-absence\":$(result "$away" | jq -c '{readyMillis}')"
  expect "$PROTOCOL: it has needed no transfer" never_logged 'fetching the durable store'
  expect "$PROTOCOL: the states are equal" jq -e "map(.stateHash | values) | length == $NODES and (unique | length) == 1" <(status)
}

FIGURES=
for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  NODES=$([ "$PROTOCOL" = raft ] && echo 3 || echo 4)
  for part in ${PARTS:-restart absence}; do
    DIR="$WORK/$PROTOCOL-$part" FILES="$STATE/$PROTOCOL-$part"
    expect "$PROTOCOL: $part runs" "$part"
    kill_programs "${!PIDS[@]}"
    rm -rf "$DIR"
  done
done
finish "{${FIGURES#,}}"
