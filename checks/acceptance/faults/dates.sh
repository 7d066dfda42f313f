#!/usr/bin/env bash
# Shows: a tender keeps its closing date through an outage and a leader's wrong clock, and an order keeps its createdAt; needs `faketime`
# Scale: 1
#
# Four PBFT processes, and then three of Raft, run the example Tender with no settings. Three more run a machine with request ids.
# The library of faketime (Debian: apt-get install faketime) sets the wall clock of one process at a time. SCALE has no effect.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/changes.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
needs faketime curl
spare_few_cores
program_classpath
FAKETIME_LIBRARY=$(faketime -m -f +0 printenv LD_PRELOAD)

# start NAME ARGUMENT...: runs $DRIVER on the clock that set_clock sets
start() {
  set_clock "$1" +0
  CONCORDAT_NODE_OPTIONS="${CONCORDAT_NODE_OPTIONS:-} -Djava.io.tmpdir=$WORK" \
    LD_PRELOAD=$FAKETIME_LIBRARY FAKETIME_TIMESTAMP_FILE=$WORK/$1.clock FAKETIME_CACHE_DURATION=1 \
    FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1 start_program "$1" "$STATE/$1" 1g "${@:2}"
}
put() { echo "$2" > "$1.new" && mv "$1.new" "$1"; }
set_clock() { put "$WORK/$1.clock" "$2"; }
now() { date +%s%3N; }

# metric NODE PATTERN
metric() { curl -sf "http://127.0.0.1:$((BASE + 10 * $1 - 8))/metrics" | awk "/^concordat_$2/ { print \$NF }"; }
# leader GROUP NODE...: sets LEADER
leader() {
  for LEADER in "${@:2}"; do [ "$(metric "$LEADER" "leader[{].*group=\"$1\"")" != 1.0 ] || return 0; done
  return 1
}
# has_offset NODE SECONDS
has_offset() { metric "$1" clock_offset_seconds | awk -v s="$2" '{ ok = ($1 - s) ^ 2 < 25 } END { exit !ok }'; }

# ask COMPANY REQUEST: prints the date of an accepted request in milliseconds, or else the reply
ask() {
  put "$DIR/$1.request" "$2"
  soon grep -q "^$2 -> " "$STATE/$1.out" && sed -n "s/^$2 -> //p" "$STATE/$1.out"
}
# stamped_in_time COMPANY REQUEST
stamped_in_time() {
  local sent at
  sent=$(now)
  at=$(ask "$@") && [[ $at =~ ^[0-9]+$ ]] && [ "$at" -ge $((sent - 5000)) ] && [ "$at" -le $(($(now) + 5000)) ]
}
start_companies() { for company in "${COMPANIES[@]}"; do start "$company" run "$DIR" "$company"; done; }

# bid_at_wrong_clock LOT PRICE: bids while the member with the wrong clock leads
bid_at_wrong_clock() { soon leader tender "$WRONG_NODE" && stamped_in_time "${COMPANIES[$2 % ${#COMPANIES[@]}]}" "bid $1 $2"; }

# tender PROTOCOL COMPANY...
tender() {
  COMPANIES=("${@:2}")
  DIR=$WORK/tender-$1 BASE=$(free_base_port)
  java "${DRIVER[@]}" found "$DIR" "$BASE" "$1" 2> "$STATE/founding.log" || exit 1
  start_companies
  for company in a b; do ask "$company" "bid none 1" > /dev/null || exit 1; done
  CLOSE=$(($(date +%s) + 20))
  expect "$1: a lot is opened" stamped_in_time a "open steel $CLOSE"
  expect "a bid before the closing date is accepted" stamped_in_time b "bid steel 100"
  kill_programs "${COMPANIES[@]}"
  expect "all members are killed before the closing date" test "$(date +%s)" -lt "$CLOSE"
  until [ "$(date +%s)" -gt "$CLOSE" ]; do sleep 1; done
  start_companies
  expect "a late bid is refused" test "$(ask c "bid steel 90")" = "Late[]"
  for company in "${COMPANIES[@]}"; do
    expect "company $company gets its notice" soon grep -qx "notice steel goes to b" "$STATE/$company.out"
  done

  ask a "open copper $((CLOSE + 86400))" > /dev/null
  soon leader tender $(seq ${#COMPANIES[@]}) || exit 1
  WRONG=${COMPANIES[LEADER - 1]} WRONG_NODE=$LEADER
  set_clock "$WRONG" +365d
  expect "the leader's gauge shows that its clock is a year ahead" soon has_offset "$WRONG_NODE" -31536000
  # Date timers look at the date every five seconds.
  for price in $(seq 8); do
    expect "bid $price gets the right date" bid_at_wrong_clock copper "$price"
    sleep 1
  done
  expect "no lot closes early" test -z "$(grep -l "notice copper" "$STATE"/[abcd].out)"

  set_clock "$WRONG" -2h
  expect "its gauge shows that it is two hours behind" soon has_offset "$WRONG_NODE" 7200
  CLOSE=$(($(date +%s) + 15))
  expect "another lot is opened" stamped_in_time a "open zinc $CLOSE"
  expect "a timely bid is accepted" stamped_in_time b "bid zinc 100"
  until [ "$(date +%s)" -gt "$CLOSE" ]; do sleep 1; done
  soon leader tender "$WRONG_NODE"
  expect "a late bid is refused" test "$(ask c "bid zinc 1")" = "Late[]"
  expect "the timely bid wins" soon grep -qx "notice zinc goes to b" "$STATE/a.out"
  expect "writes go on" bid_at_wrong_clock copper 9
  expect "only that member blames its clock" test "$(grep -l "This node's clock is" "$STATE"/[abcd].log)" = "$STATE/$WRONG.log"
  kill_programs "${COMPANIES[@]}"
  rm "$STATE"/[abcd].log "$STATE"/[abcd].out
}

compile_driver faults.TenderMember
tender pbft a b c d
tender raft a b c

order() {
  "$CONCORDAT" call "$1" "{\"id\":\"$2\"}" --classpath "$WORK/classes" --machine "orders=${DRIVER[2]}" --cluster "$DIR" --timeout 1m -o json \
    | json createdAt
}
start_orders() { for node in 1 2 3; do start "$1$node" "$DIR/node-$node"; done; }

DIR=$WORK/orders BASE=$(free_base_port)
compile_driver faults.DatedOrders
"$CONCORDAT" init "$DIR" --protocol raft --base-port "$BASE" --group orders > /dev/null || exit 1
start_orders first
CREATED=$(order Place tea)
expect "an order gets the present date" test $(($(date +%s) - $(date -d "${CREATED:-1970-01-01}" +%s))) -lt 60
expect "a repeat of its id gets the same date" test "$(order Place tea)" = "$CREATED"
soon leader orders 1 2 3 || exit 1
kill_programs "first$LEADER"
expect "the date outlasts a failover" test "$(order Place tea)" = "$CREATED"
"$CONCORDAT" backup "$WORK/orders.backup" --cluster "$DIR" --timeout 1m > /dev/null || exit 1
kill_programs "${!PIDS[@]}"
DIR=$WORK/restored
"$CONCORDAT" restore "$WORK/orders.backup" "$DIR" > /dev/null || exit 1
start_orders restored
expect "the date outlasts a restore" test "$(order Find tea)" = "$CREATED"
expect "a repeat still gets it" test "$(order Place tea)" = "$CREATED"
finish "{\"createdAt\":\"$CREATED\"}"
