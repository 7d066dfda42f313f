#!/usr/bin/env bash
# Shows: a switch from Raft to PBFT and back loses no write and no lock
# Scale: 1
#
# Raft to PBFT and back, five times, under one bench and while one `lock run` holds a lock: nothing is lost, the fence stays,
# and no other client gets the lock.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/changes.sh"
WARMUP=$(scaled 20 2)
ROUNDS=$(scaled 5 1)

runs() { c status | jq -se --arg protocol "$1" 'all(.protocol == $protocol)' > /dev/null; }
is_held() {
  [ "$(c lock info held | json fence)" = "$FENCE" ] || return 1
  c lock acquire held --wait 0s 2> /dev/null
  [ $? = 5 ]
}

await_quiet
DIR="$WORK/switch"
new_cluster switch --nodes 4 --set jvm.heap=256MiB || exit 1
begin_load switch
"$CONCORDAT" lock run held --cluster "$DIR" --ttl 10s --timeout 60s -- \
  sh -c 'echo "$CONCORDAT_FENCE" > "$0/fence"; while [ -d "$0" ] && [ ! -f "$0/release" ]; do sleep 0.2; done' "$WORK" &
HOLDER=$!
soon test -s "$WORK/fence" || exit 1
FENCE=$(cat "$WORK/fence")

for round in $(seq 1 "$ROUNDS"); do
  for protocol in pbft raft; do
    expect "round $round: switch to $protocol" c config set protocol $protocol
    expect "all nodes run $protocol" soon runs $protocol
    # Long enough for a renewal under this protocol.
    sleep 4
    expect "the lock is held with fence $FENCE" is_held
  done
done

touch "$WORK/release"
expect "lock run has kept the lock to its end" wait "$HOLDER"
expect "the next fence is higher" test "$(c lock acquire held --wait 5s | json fence)" -gt "$FENCE"
end_load switch $((2 * ROUNDS))
end_cluster switch 4
finish "{\"fence\":$FENCE,$FIGURES}"
