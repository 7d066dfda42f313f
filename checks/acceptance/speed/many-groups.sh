#!/usr/bin/env bash
# Shows: 100 idle groups cost at most three times as much as one group; 1,000 groups serve in a heap of 2 GiB
# Scale: 1
#
# Many groups on each node, in member processes with a heap of 2 GiB: 100 idle groups cost at most three times the CPU of one,
# and 1,000 groups execute a command each, before and after a member is killed. At most 10 minutes.
# The CPU time is that of one member soon after its start, without the JIT compilers. A member takes less once its code is
# compiled, and more while clients keep their sessions alive. The client's sessions therefore live for an hour. It sends to
# at most 20 groups at a time. The largest cluster gets a longer PBFT timeout, and on few cores no optimising compiler.
#   [PROTOCOL=pbft] [MOST_GROUPS=1000] checks/acceptance/run many-groups
. "$(dirname "$0")/../lib/lib.sh"
PIDS=()
trap 'kill -9 ${PIDS[@]+"${PIDS[@]}"} ${CLIENT_PID:-} 2> /dev/null; tidy_up' EXIT
SECONDS_EACH=$(scaled 60 10)
MOST=${MOST_GROUPS:-$(scaled 1000 100)}
NODES=$([ "${PROTOCOL:-raft}" = pbft ] && echo 4 || echo 3)

program_classpath
compile_driver speed.ManyGroups

# start GROUPS [OPTIONS OF INIT]: with main, and waits until every member is ready
start() {
  local node names
  DIR="$WORK/c$1"
  names=$(seq -f 'g%g' -s , 1 $(($1 - 1)))
  "$CONCORDAT" init "$DIR" --protocol "${PROTOCOL:-raft}" --base-port "$(free_base_port)" --set jvm.heap=2GiB \
    ${names:+--set "groups=$names"} "${@:2}" > /dev/null || return 1
  for node in $(seq "$NODES"); do
    java -Xmx2g ${CONCORDAT_NODE_OPTIONS:-} "${DRIVER[@]}" member "$DIR/node-$node" $(($1 - 1)) > "$STATE/$1-$node.log" 2>&1 &
    PIDS[node]=$!
  done
  SECONDS=0
  until [ "$(cat "$STATE/$1"-*.log | grep -cx ready)" = "$NODES" ]; do
    [ "$SECONDS" -lt 300 ] && kill -0 "${PIDS[@]}" || return 1
    sleep 1
  done
  coproc CLIENT { exec java ${BENCH_OPTIONS:-} "${DRIVER[@]}" client "$DIR" $(($1 - 1)); }
}

stop() {
  local all=("${PIDS[@]}" ${CLIENT_PID:-})
  kill -9 "${all[@]}" 2> /dev/null
  wait "${all[@]}" 2> /dev/null
  PIDS=()
}

# add EXPECTED
add() {
  local said=
  [ -n "${CLIENT_PID:-}" ] && echo "$1" >&"${CLIENT[1]}" || return 1
  until [ "$said" = added ]; do read -r said <&"${CLIENT[0]}" || return 1; done
}

# The nanoseconds that the members have run, without their compilers: an idle JVM warms up for many minutes.
cpu_nanos() {
  local pid task
  for pid in "${PIDS[@]}"; do
    for task in /proc/"$pid"/task/*; do
      read -r name < "$task/comm" && [[ $name != C[12]\ Compiler* ]] && cat "$task/schedstat"
    done
  done 2> /dev/null | awk '{ sum += $1 } END { printf "%.0f", sum }'
}

# Percent of a core for one member. It begins when the groups sleep and the threads of the last requests have ended.
idle_percent() {
  local before
  sleep 10
  before=$(cpu_nanos)
  sleep "$SECONDS_EACH"
  awk "BEGIN { printf \"%.2f\", ($(cpu_nanos) - $before) / 1e7 / $SECONDS_EACH / $NODES }"
}

live_mib() { jcmd "${PIDS[2]}" GC.class_histogram | awk '/^Total/ { printf "%d", $3 / 1048576 }'; }
threads() { ls "/proc/${PIDS[2]}/task" | wc -l; }

await_quiet
IDLE=()
for groups in 1 100; do
  start "$groups" && add 1 || { expect "$groups groups serve" false; finish null; }
  IDLE[groups]=$(idle_percent)
  stop
done
expect "100 idle groups take ${IDLE[100]} % of a core, and one ${IDLE[1]} %" awk "BEGIN { exit !(${IDLE[100]} <= 3 * ${IDLE[1]}) }"

spare_few_cores
# So many PBFT groups cannot all change their view within the default timeout on few cores.
start "$MOST" --set pbft.request-timeout=20s \
  || { expect "$MOST groups become ready" false; finish null; }
READY=$SECONDS
expect "$MOST groups execute a command" add 1
SECONDS_EACH=$(scaled 30 5)
FIGURES="\"groups\":$MOST,\"readySeconds\":$READY,\"idlePercent\":$(idle_percent),\"threads\":$(threads),\"liveMiB\":$(live_mib)"
SECONDS=0
"$CONCORDAT" status --cluster "$DIR" -o json > "$STATE/status.json"
FIGURES="$FIGURES,\"statusSeconds\":$SECONDS"
expect "status reaches all their members" test "$(jq -s 'map(select(.reachable)) | length' "$STATE/status.json")" = $((MOST * NODES))
kill -9 "${PIDS[1]}"
expect "and another one after a member was killed" add 2
stop
finish "{\"idlePercent\":{\"one\":${IDLE[1]},\"hundred\":${IDLE[100]}},\"most\":{$FIGURES}}"
