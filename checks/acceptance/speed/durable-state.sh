#!/usr/bin/env bash
# Shows: a state of 2 GiB in RocksDB, with a heap of 256 MiB, survives kills, a new member and a restore. A restart takes at most 1.5 times as long as with a tenth of that state; needs 15 GB of disk
# Scale: 1
#
# Members with a heap of 256 MiB keep 2 GiB in a RocksDbStore, under Raft and PBFT. While it grows, the leader is
# killed, then all at once, then a member loses its disk and fetches the whole store under load. Each command is executed once. A new
# member gets the store and votes. A restart takes at most 1.5 times as long as at a tenth of the size. At that tenth, a backup is
# restored, and its member is recovered. A member without its store is refused. PARTS chooses some of "raft pbft". Needs 15 GB of disk.
. "$(dirname "$0")/../lib/lib.sh"
program_classpath
declare -A PIDS=()
trap 'kill -9 "${PIDS[@]}" 2> /dev/null; wait 2> /dev/null; tidy_up' EXIT

# A command adds 256 KiB.
LARGE=$(scaled 8192 320)
SMALL=$((LARGE / 10))
mkdir "$WORK/tmp"
compile_driver speed.DurableState
PROGRAM=(java -Xmx256m -XX:+ExitOnOutOfMemoryError -Djava.io.tmpdir="$WORK/tmp" "${DRIVER[@]}")

log_of() { echo "$STATE/$(basename "$(dirname "$1")")-$(basename "$1").log"; }

# start HOME...
start() {
  local home
  for home in "$@"; do
    : > "$home.out"
    "${PROGRAM[@]}" member "$home" >> "$home.out" 2>> "$(log_of "$home")" &
    PIDS[$home]=$!
  done
}

stop() {
  local home
  for home in "$@"; do kill -9 "${PIDS[$home]}"; done 2> /dev/null
  for home in "$@"; do
    wait "${PIDS[$home]}" 2> /dev/null
    unset "PIDS[$home]"
  done
}

# printed NAME PATTERN: waits until that process has printed it, for at most 8 minutes
printed() {
  local deadline=$((SECONDS + 480))
  until grep -q "$2" "$1.out"; do
    kill -0 "${PIDS[$1]}" 2> /dev/null && [ "$SECONDS" -lt "$deadline" ] || { grep -q "$2" "$1.out"; return; }
    sleep 0.1
  done
}

ready() {
  local home
  for home in "$@"; do printed "$home" '^ready ' || return 1; done
}

# load CLUSTER DONE LAST
load() { "${PROGRAM[@]}" load "$@" > "$1/load.out" 2>> "$STATE/load.log"; }

status() { "$CONCORDAT" status --cluster "$1" -o json 2> /dev/null | jq -s 'map(select(.group == "blocks"))'; }
leader() { status "$1" | jq 'map(select(.role == "leader" or .role == "primary")) | max_by(.term // .view) | .node // 1'; }

# equal CLUSTER MEMBERS: waits for at most 3 minutes, because a member may be fetching the store
equal() {
  local deadline=$((SECONDS + 180))
  while [ "$SECONDS" -lt "$deadline" ]; do
    status "$1" | jq -e --argjson n "$2" 'map(.stateHash | values) | length == $n and (unique | length) == 1' > /dev/null && return
    sleep 2
  done
  return 1
}

# restarts CLUSTER NODES: sets MILLIS to the median of three restarts of a follower, right after a snapshot
restarts() {
  local home="$1/node-$(($(leader "$1") % $2 + 1))" _
  "$CONCORDAT" snapshot save --all --group blocks --cluster "$1" --timeout 60s > /dev/null || return 1
  for _ in 1 2 3; do
    stop "$home"
    start "$home"
    ready "$home" || return 1
    sed -n 's/^ready //p' "$home.out"
  done > "$1/restarts"
  MILLIS=$(percentile 50 < "$1/restarts")
}

restores() {
  local again="$1-again"
  "$CONCORDAT" backup "$1.backup" --cluster "$1" --timeout 60s && "$CONCORDAT" verify "$1.backup" \
    && "$CONCORDAT" restore "$1.backup" "$again" --protocol raft --nodes 1 --base-port "$(free_base_port)" --set jvm.heap=256MiB || return 1
  start "$again/node-1"
  load "$again" "$SMALL" $((SMALL + 2)) || return 1
  stop "$again/node-1"
  "${PROGRAM[@]}" recover "$again/node-1" 2>> "$(log_of "$again/node-1")" && rm -r "$again/node-1/store" || return 1
  start "$again/node-1"
  load "$again" $((SMALL + 2)) $((SMALL + 4)) || return 1
  stop "$again/node-1"
  rm -r "$again" "$1.backup"
}

# grows CLUSTER NODES: fills the store while members are killed
grows() {
  local dir=$1 step=$(((LARGE - SMALL) / 8)) first away
  first=$(leader "$dir")
  away="$dir/node-$((first % $2 + 1))"
  : > "$dir/load.out"
  "${PROGRAM[@]}" load "$dir" "$SMALL" $((SMALL + 4 * step)) >> "$dir/load.out" 2>> "$STATE/load.log" &
  PIDS[$dir/load]=$!
  printed "$dir/load" "^done $((SMALL + step))$" || return 1
  stop "$dir/node-$first"
  start "$dir/node-$first"
  printed "$dir/load" "^done $((SMALL + 3 * step))$" || return 1
  stop "$dir"/node-?
  start "$dir"/node-?
  printed "$dir/load" '^bytes ' && ready "$dir"/node-? || return 1
  stop "$dir/load" "$away"
  rm -r "$away/data" "$away/store"
  load "$dir" $((SMALL + 4 * step)) $((SMALL + 7 * step)) || return 1
  start "$away"
  load "$dir" $((SMALL + 7 * step)) "$LARGE" && ready "$away"
}

joins() {
  local token
  token=$("$CONCORDAT" member add --all --host 127.0.0.1 --cluster "$1" --timeout 60s) \
    && "$CONCORDAT" join "$token" "$1/node-$2" --no-start --set jvm.heap=256MiB || return 1
  start "$1/node-$2"
  ready "$1/node-$2" && "$CONCORDAT" member promote "$2" --cluster "$1" --timeout 480s
}

refused_without_store() {
  rm -r "$1/store"
  start "$1"
  ! ready "$1" && grep -q 'the durable store lacks the checkpoint' "$(log_of "$1")"
}

# a_run PROTOCOL NODES
a_run() {
  local protocol=$1 nodes=$2 dir="$WORK/$1" small large bytes began
  "$CONCORDAT" init "$dir" --protocol "$protocol" --group blocks --base-port "$(free_base_port)" --set jvm.heap=256MiB \
    --set snapshot.every-commands=$((LARGE / 32)) --set snapshot.trailing-log=1KiB --set snapshot.transfer-rate=256MiB \
    --set pbft.checkpoint-interval=8 > /dev/null || return 1
  start "$dir"/node-?
  load "$dir" 0 "$SMALL" && ready "$dir"/node-? && restarts "$dir" "$nodes" || return 1
  small=$MILLIS
  expect "$protocol: a backup is restored, and its member is recovered" restores "$dir"
  grows "$dir" "$nodes" || return 1
  say "ok: $protocol: $LARGE commands, each executed once, while members were killed"
  bytes=$(sed -n 's/^bytes //p' "$dir/load.out")
  expect "$protocol: the store has its size" test "$bytes" -ge $((LARGE << 18))
  expect "$protocol: the members have equal states" equal "$dir" "$nodes"
  expect "$protocol: the member with a new disk has fetched the store" grep -q 'fetching the durable store' "$STATE/$protocol"-node-?.log
  restarts "$dir" "$nodes" || return 1
  large=$MILLIS
  expect "$protocol: a restart takes $large ms, and $small ms at a tenth" test $((2 * large)) -le $((3 * small))
  began=$SECONDS
  expect "$protocol: a new member joins" joins "$dir" $((nodes + 1))
  began=$((SECONDS - began))
  expect "$protocol: it has the same state" equal "$dir" $((nodes + 1))
  stop "$dir/node-1"
  expect "$protocol: the quorum that needs it continues the count" load "$dir" "$LARGE" $((LARGE + 8))
  expect "$protocol: verify accepts the killed member" "$CONCORDAT" verify "$dir/node-1"
  expect "$protocol: without its store it is refused" refused_without_store "$dir/node-1"
  expect "$protocol: the kills have left no copy of RocksDB's library" test -z "$(find "$WORK/tmp" -maxdepth 1 -name 'librocksdb*')"
  FIGURES="$FIGURES,\"$protocol\":{\"bytes\":$bytes,\"restartMillis\":$large,\"restartMillisAtATenth\":$small,\"joinSeconds\":$began}"
}

FIGURES=
for part in ${PARTS:-raft pbft}; do
  expect "$part runs" a_run "$part" "$([ "$part" = raft ] && echo 3 || echo 4)"
  stop "${!PIDS[@]}"
  rm -rf "${WORK:?}/$part"*
done
finish "{${FIGURES#,}}"
