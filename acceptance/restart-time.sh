#!/usr/bin/env bash
# Under a bench at full speed, a node is killed and started again, five times: how long `cluster up` takes to report that it
# serves. The nodes are warm, but for the restarted ones. It fails if something is lost, never because of a time.
#   [PROTOCOLS="raft pbft"] acceptance/restart-time.sh [SCALE]
. "$(dirname "$0")/lib.sh"
trap 'kill $(jobs -p) 2> /dev/null; tidy_up' EXIT
millis() { echo $(($(date +%s%N) / 1000000)); }

await_quiet
figures=()
for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  dir="$WORK/$PROTOCOL"
  new_cluster "$PROTOCOL" || exit 1
  "$CONCORDAT" bench --cluster "$dir" --outstanding 64 --sessions 16 --warmup 0s --duration 10m --until "$dir.over" \
    --timeout 30s -o json > "$STATE/$PROTOCOL.bench" &
  load=$!
  sleep "$(scaled 60 5)"
  for round in $(seq "$(scaled 5 2)"); do
    kill -9 "$(cat "$dir/node-$((round % 3 + 1))/pid")"
    began=$(millis)
    expect "$PROTOCOL: restart $round" "$CONCORDAT" cluster up "$dir"
    echo $(($(millis) - began)) >> "$STATE/$PROTOCOL.millis"
  done
  touch "$dir.over"
  expect "$PROTOCOL: the bench ends with 0" wait $load
  expect "$PROTOCOL: nothing is lost" jq -e '.acknowledged > 0 and .acknowledged == .readBack' "$STATE/$PROTOCOL.bench"
  "$CONCORDAT" cluster down "$dir" > /dev/null
  figures+=("\"$PROTOCOL\":{\"restartMillis\":$(spread < "$STATE/$PROTOCOL.millis")}")
done
finish "{$(IFS=,; echo "${figures[*]}")}"
