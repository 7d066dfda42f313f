#!/usr/bin/env bash
# Shows: a full heap state of release 0.10 moves to disk through a kill of the leader, with its request ids and its outbox, and a backup from the middle of the move restores; needs the git history or `RELEASE_HOME`
# Scale: 1
#
# The machine Payments of release 0.10 runs as three Raft processes. The receiver starts only after the backup, so all
# notices still wait when the move begins. RELEASE_HOME names a checkout of that release. SCALE has no effect.
#   [RELEASE_HOME=DIR] [STATE_BYTES=16MiB] checks/acceptance/run payments-to-disk
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
spare_few_cores
program_classpath
if [ -z "${RELEASE_HOME:-}" ]; then
  needs git mvn
  RELEASE_HOME="$WORK/release"
  mkdir "$RELEASE_HOME" && git -C "$ROOT" archive 2582685a | tar xf - -C "$RELEASE_HOME" || exit 2
fi
BASE=$(free_base_port)
PORT=$((BASE + 69))
env -u CONCORDAT_CLASSPATH "$RELEASE_HOME/bin/concordat" init "$WORK/first" --group payments --base-port "$BASE" \
  --set "limits.state-bytes=${STATE_BYTES:-16MiB}" > /dev/null || exit 1
EXAMPLE_SOURCES=$RELEASE_HOME/examples/src/main/java

# member CLUSTER NODE [SUFFIX]: the name of the cluster is also the prefix of its new ids
member() {
  DRIVER=("${LIBRARIES[@]}" io.concordat.acceptance.faults.PaymentsOnDisk)
  start_program "$2" "$STATE/$1-$2${3:-}" 1g "$WORK/$1/node-$2" $PORT "$1" "$old"
}
receiver() {
  : > "$STATE/$1.kept"
  DRIVER=("${LIBRARIES[@]}" io.concordat.acceptance.faults.NoticeReceiver)
  start_program receiver "$STATE/receiver-$1" 64m $PORT "$STATE/$1.kept"
}
booked() { sed -n 's/^reply //p' "$STATE/$1"-*.out | sort -u | sort -n; }
unmoved() { sed -n 's/^unmoved //p' "${OUTPUTS[$1]}"; }
moving() { unmoved "$1" | grep '^[1-9]' | uniq; }
equal_states() {
  "$CONCORDAT" status --cluster "$WORK/$1" --timeout 1m -o json | tee "$STATE/$1.status" \
    | jq -es 'map(select(.group == "payments") | .stateHash // empty) | length == 3 and (unique | length == 1)'
}

# ends CLUSTER: waits for the end of the move and for the last notice
ends() {
  for node in 1 2 3; do result $node > /dev/null || exit 1; done
  reaches 1 grep -x "$(booked "$1" | tail -n 1)" "$STATE/$1.kept"
  expect "$1: each transfer of release 0.10 gets its first reply" cmp <(booked "$1" | grep ' old') <(booked heap)
  expect "$1: no id has two numbers" test -z "$(booked "$1" | cut -d' ' -f2 | sort | uniq -d)"
  expect "$1: the states are equal" equal_states "$1"
  expect "$1: the log reports the end of the move" grep -q "all entries have moved" "$STATE/$1"-*
  kill_programs 1 2 3 receiver
}

compile_driver faults.PaymentsFill "$(cat "$RELEASE_HOME/cli/target/launch/classpath")"
DRIVER=("-Djava.io.tmpdir=$WORK" "${DRIVER[@]}")
for node in 1 2 3; do start_program $node "$STATE/heap-$node" 1g "$WORK/first/node-$node"; done
old=$(result 1 | json booked)
[ -n "$old" ] || exit 1
signal_programs TERM 1 2 3

# The machine stays unchanged, but the driver has its own relay, because that of release 0.10 no longer compiles.
mkdir -p "$WORK/stepped/example"
sed -e '/ RELAY = new OutboxRelay<>($/,+1d' -e '/RELAY\.start(/d' "$EXAMPLE_SOURCES/example/Payments.java" \
  > "$WORK/stepped/example/Payments.java"
EXAMPLE_SOURCES=$WORK/stepped
compile_driver faults.PaymentsOnDisk
LIBRARIES=("-Djava.io.tmpdir=$WORK" "${DRIVER[@]:0:2}")
for node in 1 2 3; do member first $node; done
for node in 1 2 3; do reaches 1 unmoved $node || exit 1; done
"$CONCORDAT" upgrade --cluster "$WORK/first" --timeout 1m >&2 || exit 1
reaches 3 moving 1 || exit 1
entries=$(moving 1 | head -n 1)
"$CONCORDAT" backup "$WORK/backup" --cluster "$WORK/first" --timeout 1m > /dev/null || exit 1
receiver first
leader=$(sed -n 's/^leader \([1-3]\)$/\1/p' "${OUTPUTS[1]}" | tail -n 1)
kill_programs "$leader"
at_kill=$(unmoved "$leader" | tail -n 1)
expect "the leader is killed during the move" test "$at_kill" -gt 0
member first "$leader" -again
ends first
total=$(wc -l < "$STATE/first.kept")
expect "new transfers have room" test "$total" -gt $((old + 100))
expect "the numbers have no gap" cmp <(cut -d' ' -f1 "$STATE/first.kept") <(seq "$total")
expect "the receiver has each notice once, in order" cmp "$STATE/first.kept" <(booked first)

step maps "$CONCORDAT" inspect state "$WORK/backup" --group payments -o json
step entries "$CONCORDAT" inspect state "$WORK/backup" --group payments --entries -o json
expect "the backup has entries in both places" jq -en '[inputs.store] | any and any(not)' "$STATE/entries"
saved=$(jq -s 'map(select(.map == "trail").entries) | add' "$STATE/maps")
"$CONCORDAT" restore "$WORK/backup" "$WORK/restored" > /dev/null || exit 1
receiver restored
for node in 1 2 3; do member restored $node; done
ends restored
expect "a new receiver gets the notices of the backup, and then the new ones" \
  cmp "$STATE/restored.kept" <(head -n "$saved" "$STATE/first.kept"; booked restored | grep ' restored')

finish "{\"oldTransfers\":$old,\"transfers\":$total,\"entries\":$entries,\"unmovedAtKill\":$at_kill,\"transfersInBackup\":$saved}"
