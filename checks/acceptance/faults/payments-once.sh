#!/usr/bin/env bash
# Shows: transfers that are sent twice are booked, heard and reported once, through a kill of the leader, an outage of the receiver and a restore
# Scale: 1
#
# The example Payments runs as three Raft processes. Two members send each transfer, and the killed leader sends all of its own
# again. The backup is taken while notices wait, and later transfers are lost with the cluster. SCALE has no effect.
#   checks/acceptance/run payments-once
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
spare_few_cores
examples_classpath
compile_driver faults.PaymentsMember "$EXAMPLES_CLASSPATH"
LIBRARIES=("-Djava.io.tmpdir=$WORK" "${DRIVER[@]:0:2}")
BASE=$(free_base_port)
PORT=$((BASE + 69))
KEPT=$STATE/kept
: > "$KEPT"

# member CLUSTER NODE [SUFFIX]: the name of the cluster is also the prefix of its ids
member() {
  DRIVER=("${LIBRARIES[@]}" io.concordat.acceptance.faults.PaymentsMember)
  start_program "$2" "$STATE/$1-$2${3:-}" 1g "$WORK/$1/node-$2" $PORT "$1" "$WORK/transfers"
}
receiver() {
  DRIVER=("${LIBRARIES[@]}" io.concordat.acceptance.faults.NoticeReceiver)
  start_program receiver "$STATE/receiver-$1" 64m $PORT "$KEPT"
}
send_up_to() { echo "$1" > "$WORK/next" && mv "$WORK/next" "$WORK/transfers"; }
booked() { sed -n 's/^reply //p' "$STATE/$1"-*.out | sort -u | sort -n; }
heard() { sed -n 's/^heard //p' "${OUTPUTS[$1]}"; }
balance() { for node in 1 2 3; do result $node; done | json_all balance | sort -n | tail -n 1; }

"$CONCORDAT" init "$WORK/old" --group payments --base-port "$BASE" > /dev/null || exit 1
send_up_to 1000000
receiver 1
for node in 1 2 3; do member old $node; done
reaches 50 cat "$KEPT" || exit 1

kill_programs receiver
"$CONCORDAT" backup "$WORK/backup" --cluster "$WORK/old" --timeout 1m > /dev/null || exit 1
leader=$("$CONCORDAT" status --cluster "$WORK/old" -o json | jq -es 'map(select(.group == "payments" and .role == "leader")) | max_by(.term).node') || exit 1
kill_programs "$leader"
reaches $(($(booked old | wc -l) + 50)) booked old || exit 1
receiver 2
total=$(($(booked old | sed 's/.* old//' | sort -n | tail -n 1) + 200))
send_up_to $total
member old "$leader" -again

expect "each transfer has moved its money once" test "$(balance)" = $total
expect "each has one number, in all of its replies" diff <(booked old | cut -d' ' -f1) <(seq $total)
expect "each was answered at least twice" test -z "$(grep -h '^reply' "$STATE"/old-*.out | sort | uniq -u)"
for node in 1 2 3; do
  reaches $total heard $node
  expect "the listener of member $node has each once" diff <(heard $node) <(booked old)
done
reaches $total cat "$KEPT"
expect "the receiver has each once, in order" diff "$KEPT" <(booked old)
expect "the log names the receiver's outage" grep -q "receiver has failed at message" "$STATE"/old-*.log "$STATE"/old-*.out

kill_programs 1 2 3
"$CONCORDAT" restore "$WORK/backup" "$WORK/new" > /dev/null || exit 1
send_up_to 50
for node in 1 2 3; do member new $node; done
lost=$((total + 50 - $(balance)))
reaches $((total + 50)) cat "$KEPT"
expect "the restore has lost transfers that the receiver knows" test $lost -gt 0
expect "the receiver has the new transfers too" diff "$KEPT" <(booked old; booked new)
expect "no number names two messages" test -z "$(sort -u "$STATE"/receiver-*.out | cut -d' ' -f1 | sort | uniq -d)"

finish "{\"transfers\":$((total + 50)),\"lostByRestore\":$lost,\"deliveries\":$(cat "$STATE"/receiver-*.out | wc -l)}"
