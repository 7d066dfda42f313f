#!/usr/bin/env bash
# Shows: after the loss of all members or of the majority, the data is back, fences keep growing, and old members cannot join
# Scale: 1
#
# Under each protocol: a backup under load, the loss of all nodes, and two restores of it; then the loss of the majority
# and `recover`. The data is there, fences grow, and old members and clients are refused. SCALE has no effect.
#   [PROTOCOLS="raft pbft"] checks/acceptance/run backup-and-recover
. "$(dirname "$0")/../lib/lib.sh"
spare_few_cores

value() { "$CONCORDAT" counter get "$2" --cluster "$1" --timeout 20s -o json | json value; }
fence() { "$CONCORDAT" lock acquire job --wait 0s --ttl 10m --cluster "$1" --timeout 20s -o json | json fence; }
exits() { local code=$1; shift; "$@" > /dev/null; [ $? = "$code" ]; }
up() { CLUSTERS+=("$1"); "$CONCORDAT" cluster up "$1" > /dev/null; }
millis() { echo $(($(date +%s%N) / 1000000)); }

kill_nodes() {
  local dir=$1 node pid
  shift
  for node in "$@"; do
    pid=$(cat "$dir/node-$node/pid")
    kill -9 "$pid"
    while grep -qs '^State:.[^Z]' "/proc/$pid/status"; do sleep 0.05; done
  done
}

# stays_out HOME: the old member is started beside the new cluster, and logs that it is refused
stays_out() {
  "$CONCORDAT" node "$1" > /dev/null 2> "$STATE/$PROTOCOL-old-member.log" &
  local pid=$! refused=1
  for _ in $(seq 300); do
    grep -qE 'WRONG_(CLUSTER|IDENTITY)' "$STATE/$PROTOCOL-old-member.log" && { refused=0; break; }
    sleep 0.1
  done
  kill "$pid"
  wait "$pid"
  return $refused
}

figures=()
for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  nodes=$([ $PROTOCOL = raft ] && echo 3 || echo 4)
  old="$WORK/$PROTOCOL" first="$WORK/$PROTOCOL-first" second="$WORK/$PROTOCOL-second" file="$WORK/$PROTOCOL.backup"
  new_cluster $PROTOCOL || exit 1

  CONCORDAT_JAVA_OPTIONS=${BENCH_OPTIONS:-} "$CONCORDAT" bench --service counter --outstanding 64 --keys 10000 --warmup 0s --duration 12s --cluster "$old" -o json \
    > "$STATE/$PROTOCOL-bench" &
  load=$!
  "$CONCORDAT" counter add orders 7 --cluster "$old" --timeout 20s > /dev/null
  held=$(fence "$old")
  began=$(millis)
  expect "$PROTOCOL: a backup under load" step $PROTOCOL-backup "$CONCORDAT" backup "$file" --cluster "$old" -o json
  took=$(($(millis) - began))
  expect "$PROTOCOL: the load lost nothing" wait $load
  "$CONCORDAT" counter add orders 100 --cluster "$old" --timeout 20s > /dev/null

  kill_nodes "$old" $(seq $nodes)
  mv "$old/node-1" "$WORK/$PROTOCOL-stranger"
  rm -rf "$old"/node-*

  head -c -1 "$file" > "$file.short"
  expect "$PROTOCOL: a truncated backup is refused" exits 7 "$CONCORDAT" restore "$file.short" "$first"
  expect "$PROTOCOL: and nothing was written" test ! -e "$first"

  "$CONCORDAT" restore "$file" "$first" > /dev/null && up "$first" || exit 1
  expect "$PROTOCOL: the data of the backup is there" test "$(value "$first" orders)" = 7
  once=$(fence "$first")
  expect "$PROTOCOL: the held lock is free, with a greater fence" test "$once" -gt "$held"
  expect "$PROTOCOL: equal states" equal_hashes "$first" $nodes
  expect "$PROTOCOL: an old client is refused" exits 8 "$CONCORDAT" counter add orders --cluster "$old"
  kill_nodes "$first" 1
  expect "$PROTOCOL: an old member cannot join" stays_out "$WORK/$PROTOCOL-stranger"
  "$CONCORDAT" cluster down "$first" > /dev/null

  "$CONCORDAT" restore "$file" "$second" > /dev/null && up "$second" || exit 1
  twice=$(fence "$second")
  expect "$PROTOCOL: fences grow over a second restore" test "$twice" -gt "$once"
  "$CONCORDAT" counter add orders 1 --cluster "$second" --timeout 20s > /dev/null
  expect "$PROTOCOL: equal states again" equal_hashes "$second" $nodes

  kill_nodes "$second" 1 $(seq 3 $nodes)
  expect "$PROTOCOL: one member is no quorum" exits 3 "$CONCORDAT" health --cluster "$second" --timeout 2s
  kill_nodes "$second" 2
  expect "$PROTOCOL: the survivor is intact" "$CONCORDAT" verify "$second/node-2"
  expect "$PROTOCOL: recover needs a confirmation" exits 2 "$CONCORDAT" recover "$second/node-2" < /dev/null
  expect "$PROTOCOL: recover" step $PROTOCOL-recover "$CONCORDAT" recover "$second/node-2" --yes -o json
  up "$second" || exit 1
  expect "$PROTOCOL: the survivor's data is there" test "$(value "$second" orders)" = 8
  expect "$PROTOCOL: fences grow over a recovery" test "$(fence "$second")" -gt "$twice"
  expect "$PROTOCOL: a lost member that returns cannot join" stays_out "$second/node-1"
  expect "$PROTOCOL: and has changed nothing" test "$(value "$second" orders)" = 8
  "$CONCORDAT" cluster down "$second" > /dev/null
  expect "$PROTOCOL: the recovered member is intact" "$CONCORDAT" verify "$second/node-2"

  figures+=("\"$PROTOCOL\":{\"backupBytes\":$(json bytes < "$STATE/$PROTOCOL-backup"),\"backupMillis\":$took}")
done
finish "{$(IFS=,; echo "${figures[*]}")}"
