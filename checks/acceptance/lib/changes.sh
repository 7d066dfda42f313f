# A cluster that changes under load; sourced after lib.sh. DIR is the directory of the cluster.

# A script that ends early leaves no bench behind.
trap 'kill $(jobs -p) 2> /dev/null; tidy_up' EXIT

spare_few_cores && RATE=${RATE:-40}

c() { "$CONCORDAT" "$@" --cluster "$DIR" --timeout 60s -o json; }

# begin_load NAME: a bench that runs until end_load; its pid is LOAD. RATE limits it to so many operations a second.
begin_load() {
  rm -f "$WORK/over"
  CONCORDAT_JAVA_OPTIONS=${BENCH_OPTIONS:-} "$CONCORDAT" bench --cluster "$DIR" --service counter --sessions 4 --outstanding 32 \
    --warmup "${WARMUP}s" --rate "${RATE:-0}" --duration 1h --until "$WORK/over" --timeout 30s -o json > "$STATE/$1.bench" &
  LOAD=$!
  sleep $((WARMUP + 3))
}

# end_load NAME CHANGES: the one bench has seen at least so many changes and has lost nothing; adds to FIGURES
end_load() {
  sleep 2
  touch "$WORK/over"
  expect "$1: the bench ends with 0" wait "$LOAD"
  say "$1: $(cat "$STATE/$1.bench")"
  expect "$1: the bench has a result" test -s "$STATE/$1.bench"
  expect "$1: acknowledged = read back, nothing failed or unknown" \
    jq -e '.acknowledged > 0 and .acknowledged == .readBack and .failed == 0 and .unknown == 0' "$STATE/$1.bench"
  expect "$1: it ran through $2 changes" jq -e ".changes >= $2" "$STATE/$1.bench"
  FIGURES="$FIGURES${FIGURES:+,}\"$1\":$(jq -c '{changes, acknowledged, readBack, opsPerSecond, longestGapMillis}' "$STATE/$1.bench")"
}
FIGURES=

expect_short_gap() { expect "$1: no gap over 1 s" jq -e '.longestGapMillis <= 1000' "$STATE/$1.bench"; }

# soon COMMAND...: repeats it for a minute, until it succeeds
soon() {
  local until=$((SECONDS + 60))
  until "$@"; do
    [ $SECONDS -lt $until ] || return 1
    sleep 0.5
  done
}

# stop_node NODE: cleanly
stop_node() {
  local pid
  pid=$(cat "$DIR/node-$1/pid" 2> /dev/null) && kill "$pid" 2> /dev/null || return 0
  soon test ! -e "/proc/$pid/fd/0"
}

# end_cluster NAME NODES: all have one state; keeps the logs
end_cluster() {
  local log
  expect "$1: $2 nodes with equal states" soon equal_hashes "$DIR" "$2"
  "$CONCORDAT" cluster down "$DIR" > /dev/null
  for log in "$DIR"/node-*/node.log; do cp "$log" "$STATE/$1.$(basename "$(dirname "$log")").log"; done
}
