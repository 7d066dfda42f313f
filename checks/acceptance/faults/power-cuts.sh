#!/usr/bin/env bash
# Shows: power cuts lose nothing, unless `log.sync=false`; the part on ext4 needs root. With `LOG_STORE=segments`, the nodes use that store
# Scale: 0.2
#
# Power cuts and kill -9 under load lose no acknowledged write and leave no replica in recovery: in the simulator, on
# ext4 that is shut down under three node processes (root), and by SIGKILL. With sync off the same is seen to fail.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/power.sh"
SINGLE=$(scaled 200 5) WHOLE=$(scaled 50 5)
REAL=$(scaled 30 3) KILLS=$(scaled 100 5)
PER_ROUND=5

fired() { jq --arg fault "$2" '.faultsFired[$fault] // 0' <<< "$1"; }

# The simulator decides when power fails, so seeds are added until it failed often enough.
simulated() {
  local first=1 cuts=0 whole=0 out
  while [ "$cuts" -lt "$SINGLE" ] || [ "$whole" -lt "$WHOLE" ]; do
    out=$("$CONCORDAT" sim --protocol raft --seeds "$first..$((first + 49))" \
      --faults powercut,powercut-mid-step,powercut-all --sim-time 20s -o json) || { echo "$out"; return 1; }
    cuts=$((cuts + $(fired "$out" powercut) + $(fired "$out" powercut-mid-step)))
    whole=$((whole + $(fired "$out" powercut-all)))
    first=$((first + 50))
    say "simulated: $cuts single, $whole whole-cluster power cuts in $((first - 1)) seeds"
  done
  echo "{\"single\":$cuts,\"whole\":$whole,\"seeds\":$((first - 1))}"
}

simulated_without_sync() {
  "$CONCORDAT" sim --protocol raft --seeds 1..50 --faults powercut,powercut-all --sim-time 20s --set log.sync=false \
    -o json 2> "$STATE/simulated-without-sync.log"
  [ $? = 7 ]
}

# Every node takes part again: none in recovery, all of one state.
whole_again() {
  local dir=$1 out _
  for _ in $(seq 1 60); do
    out=$("$CONCORDAT" status --cluster "$dir" -o json 2> /dev/null)
    if [ "$(echo "$out" | grep -cE '"role":"(leader|follower)"')" = 3 ] \
      && [ "$(echo "$out" | json_all stateHash | sort -u | wc -l)" = 1 ]; then
      return 0
    fi
    sleep 0.5
  done
  echo "$out" >&2
  return 1
}

# round DIR TIMES HARM: a load of its own while HARM strikes TIMES times; every time the cluster becomes whole again
# before the next. What was acknowledged is read back at the end.
round() {
  local dir=$1 times=$2 harm=$3 i bench out="$WORK/bench"
  "$CONCORDAT" bench --cluster "$dir" --service counter --sessions 4 --outstanding 64 --warmup 1s \
    --duration "$((times * 7))s" --timeout 60s -o json > "$out" 2>&2 &
  bench=$!
  sleep 2
  for i in $(seq 1 "$times"); do
    sleep "0.$((RANDOM % 10))$((RANDOM % 10))"
    "$harm" "$dir" && "$CONCORDAT" cluster up "$dir" > /dev/null && whole_again "$dir" \
      || { say "not whole after $harm $i"; kill $bench; return 1; }
    say "$harm $i of $times"
  done
  wait $bench || { cat "$out" >&2; return 1; }
  whole_again "$dir" || return 1
  cat "$out"
  [ "$(json acknowledged < "$out")" -gt 0 ]
}

# Every other time the leader.
victim() {
  local leader
  leader=$(leader_of "$1")
  if [ $((RANDOM % 2)) = 0 ] && [ -n "$leader" ]; then echo "$leader"; else echo $((1 + RANDOM % 3)); fi
}
cut_one() { power_cut "$1" "$(victim "$1")"; }
cut_all() { power_cut "$1" 1 2 3; }
kill_one() {
  local pid
  pid=$(cat "$1/node-$(victim "$1")/pid")
  kill -9 "$pid"
  while kill -0 "$pid" 2> /dev/null; do sleep 0.02; done
}

# rounds NAME TIMES HARM DIR
rounds() {
  local name=$1 left=$2 harm=$3 dir=$4 n=1 times
  while [ "$left" -gt 0 ]; do
    times=$((left < PER_ROUND ? left : PER_ROUND))
    expect "$name, round $n ($times times): nothing acknowledged is lost" step "$name-$n" round "$dir" "$times" "$harm"
    left=$((left - times))
    n=$((n + 1))
  done
}

# Power fails everywhere and nothing was synced but what was there in the middle of the load: the bench has to miss what
# was acknowledged since. (Without that one sync the replicas find no watermark at all and refuse to serve.)
real_without_sync() {
  local dir out="$WORK/unsynced.out" status i bench
  for i in 1 2 3; do
    dir="$WORK/unsynced-$i"
    cluster_on_disks "unsynced-$i" --set log.sync=false || return 1
    "$CONCORDAT" bench --cluster "$dir" --service counter --sessions 4 --outstanding 64 --warmup 1s --duration 6s \
      --timeout 20s -o json > "$out" 2> "$out.err" &
    bench=$!
    sleep 3
    sync -f "$dir/node-1/data" "$dir/node-2/data" "$dir/node-3/data"
    sleep 2
    cut_all "$dir" && "$CONCORDAT" cluster up "$dir" > /dev/null
    wait $bench
    status=$?
    "$CONCORDAT" cluster down "$dir" > /dev/null
    say "with sync off: exit $status, acknowledged $(json acknowledged < "$out"), read back $(json readBack < "$out")"
    if [ $status = 7 ] && [ "$(json acknowledged < "$out")" -gt "$(json readBack < "$out")" ]; then
      cat "$out"
      return 0
    fi
  done
  cat "$out.err" >&2
  return 1
}

# A clean stop syncs everything before it seals the directory, also with sync off.
sealed_without_sync() {
  local dir="$WORK/sealed" out
  cluster_on_disks sealed --set log.sync=false || return 1
  "$CONCORDAT" bench --cluster "$dir" --service counter --sessions 4 --outstanding 64 --warmup 1s --duration 2s \
    -o json || return 1
  "$CONCORDAT" snapshot save --cluster "$dir" > /dev/null
  "$CONCORDAT" cluster down "$dir" > /dev/null
  cut_disks "$dir" 1 2 3 && mount_again "$dir" 1 2 3 || return 1
  "$CONCORDAT" cluster up "$dir" > /dev/null && whole_again "$dir" || return 1
  "$CONCORDAT" cluster down "$dir" > /dev/null
}

expect "$SINGLE single and $WHOLE whole-cluster power cuts in the simulator" step simulated simulated
expect "with sync off the simulator sees loss" step simulated-without-sync simulated_without_sync
REAL_TEXT="\"not shown: needs root, loop devices, mkfs.ext4, perl\""
if power_possible; then
  ALL=$(((REAL + 2) / 3))
  cluster_on_disks real || { say "no cluster on loop devices"; exit 1; }
  rounds power-one $((REAL - ALL)) cut_one "$WORK/real"
  rounds power-all "$ALL" cut_all "$WORK/real"
  "$CONCORDAT" cluster down "$WORK/real" > /dev/null
  expect "with sync off acknowledged writes are lost on ext4" step real-without-sync real_without_sync
  expect "after a clean stop with sync off a power cut takes nothing" step sealed-without-sync sealed_without_sync
  REAL_TEXT="{\"cuts\":$REAL,\"wholeCluster\":$ALL}"
else
  say "SKIPPED, LOUDLY: no power cuts on a real filesystem here"
fi
new_cluster c --nodes 3 || exit 1
rounds kill "$KILLS" kill_one "$WORK/c"
ACKNOWLEDGED=$(cat "$STATE"/power-*[0-9] "$STATE"/kill-*[0-9] 2> /dev/null | json_all acknowledged | jq -s 'add // 0')
READ=$(cat "$STATE"/power-*[0-9] "$STATE"/kill-*[0-9] 2> /dev/null | json_all readBack | jq -s 'add // 0')
LOST=$((${ACKNOWLEDGED:-0} - ${READ:-0}))
expect "acknowledged writes lost ($LOST) is 0" test "$LOST" = 0
UNSYNCED_ACK=$(json acknowledged 2> /dev/null < "$STATE/real-without-sync")
UNSYNCED_READ=$(json readBack 2> /dev/null < "$STATE/real-without-sync")
finish "{\"simulated\":$(cat "$STATE/simulated"),\"realFilesystem\":$REAL_TEXT,\"kills\":$KILLS,\"acknowledged\":${ACKNOWLEDGED:-0},\"lost\":$LOST,\"syncOff\":{\"simulatorFailures\":$(json failures < "$STATE/simulated-without-sync"),\"acknowledged\":${UNSYNCED_ACK:-null},\"readBack\":${UNSYNCED_READ:-null}}}"
