#!/usr/bin/env bash
# Shows: how many local decisions are made per second, and that they never exceed the limit
# Scale: 1
#
# Local decisions of the rate limiter: at least 5,000,000 a second for one name and 1,000,000 over 10,000 names, and together
# never more than the limit, also while a node is killed and while a client process is killed with tokens in its hands.
. "$(dirname "$0")/../lib/lib.sh"
SECONDS_EACH=$(scaled 15 3)

await_quiet
new_cluster c --nodes 3 || exit 1

# measured NAME KEYS [OPTIONS]: the statistics of one run
measured() {
  "$CONCORDAT" bench --service limiter --keys "$2" --warmup 5s --duration "${SECONDS_EACH}s" --cluster "$DIR" -o json "${@:3}" \
    > "$STATE/$1"
}

DIR="$WORK/c"
expect "one name" measured hot 1
expect "10,000 names" measured many 10000
measured killed 1 --clients 2 --sessions 2 &
BENCH=$!
measured dying 1 > /dev/null 2>&1 &
DYING=$!
sleep 7
kill -9 "$(cat "$DIR/node-1/pid")"
pkill -9 -P "$DYING" 2> /dev/null
kill -9 "$DYING" 2> /dev/null
expect "within the limit while a node and a client are killed" wait "$BENCH"
HOT=$(json opsPerSecond < "$STATE/hot")
MANY=$(json opsPerSecond < "$STATE/many")
expect "one name: $HOT decisions a second" test "${HOT%.*}" -ge 5000000
expect "10,000 names: $MANY decisions a second" test "${MANY%.*}" -ge 1000000
finish "{\"oneName\":$(cat "$STATE/hot"),\"manyNames\":$(cat "$STATE/many"),\"withKills\":$(cat "$STATE/killed")}"
