#!/usr/bin/env bash
# Shows: how long a killed node takes to serve again under full load; `OLD=PROGRAM` compares it with an older release
# Scale: 1
#
# Under a bench at full speed, a node that does not lead is killed and started again, five times: how long `cluster up` takes
# to report that it serves. With OLD, the program of an older release starts the same node in turns with this one.
# It fails if something is lost, never because of a time.
#   [PROTOCOLS="raft pbft"] [OLD=DIR/bin/concordat] checks/acceptance/run restart-time
. "$(dirname "$0")/../lib/lib.sh"
trap 'kill $(jobs -p) 2> /dev/null; tidy_up' EXIT
millis() { echo $(($(date +%s%N) / 1000000)); }

# restart NAME PROGRAM
restart() {
  local began
  kill -9 "$(cat "$dir/node-$node/pid")"
  began=$(millis)
  expect "$protocol: a restart by the $1 program" "$2" cluster up "$dir"
  echo $(($(millis) - began)) >> "$STATE/$protocol.$1"
}

await_quiet
figures=()
for protocol in ${PROTOCOLS:-raft pbft}; do
  dir="$WORK/$protocol"
  # The cluster must keep an engine revision that both programs can execute.
  "${OLD:-$CONCORDAT}" init "$dir" --protocol "$protocol" --base-port "$(free_base_port)" \
    ${LOG_STORE:+--set "log.store=$LOG_STORE"} > /dev/null || exit 1
  CLUSTERS+=("$dir")
  "$CONCORDAT" cluster up "$dir" > /dev/null || exit 1
  "$CONCORDAT" bench --cluster "$dir" --outstanding 64 --sessions 16 --warmup 0s --duration 10m --until "$dir.over" \
    --timeout 30s -o json > "$STATE/$protocol.bench" &
  load=$!
  sleep "$(scaled 60 5)"
  node=$([ "$(leader_of "$dir")" = 3 ] && echo 2 || echo 3)
  for _ in $(seq "$(scaled 5 2)"); do
    restart new "$CONCORDAT"
    [ -z "${OLD:-}" ] || restart old "$OLD"
  done
  touch "$dir.over"
  expect "$protocol: the bench ends with 0" wait $load
  expect "$protocol: nothing is lost" jq -e '.acknowledged > 0 and .acknowledged == .readBack' "$STATE/$protocol.bench"
  "$CONCORDAT" cluster down "$dir" > /dev/null
  times="\"restartMillis\":$(spread < "$STATE/$protocol.new")"
  if [ -n "${OLD:-}" ]; then
    ratios=$(paste "$STATE/$protocol.new" "$STATE/$protocol.old" | awk '{ printf "%.2f\n", $1 / $2 }' | spread)
    times="$times,\"oldRestartMillis\":$(spread < "$STATE/$protocol.old"),\"ratio\":$ratios"
  fi
  figures+=("\"$protocol\":{$times}")
done
finish "{$(IFS=,; echo "${figures[*]}")}"
