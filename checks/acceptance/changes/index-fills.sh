#!/usr/bin/env bash
# Shows: version 2 of the scheduler adds an index over 200,000 jobs under load while the leader is killed, and the index is then complete and equal on all members
# Scale: 1
#
#   [PROTOCOL=pbft] [JOBS=1000000] checks/acceptance/run index-fills
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/changes.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
program_classpath
compile_driver changes.IndexFill
DIR="$WORK/c"
PROTOCOL=${PROTOCOL:-raft}
JOBS=${JOBS:-200000}
HEAP=$((2 + JOBS / 400000))
if [ "$PROTOCOL" = pbft ]; then NODES=(1 2 3 4); else NODES=(1 2 3); fi

start() { start_program "$1" "$STATE/node-$1$2" "${HEAP}g" member "$DIR/node-$1"; }

# queue_reports JQ-CONDITION: all members are ready, and the condition holds for the list of their reports on the jobs
queue_reports() {
  "$CONCORDAT" status --cluster "$DIR" -o json > "$STATE/status" 2> /dev/null \
    && jq -es "all(.ready) and (map(select(.group == \"jobs\")) | $1)" "$STATE/status" > /dev/null
}

"$CONCORDAT" init "$DIR" --protocol "$PROTOCOL" --base-port "$(free_base_port)" --group jobs --set "jvm.heap=${HEAP}GiB" \
  --set "limits.state-bytes=$((JOBS / 700 + 10))MiB" > /dev/null || exit 1
for node in "${NODES[@]}"; do start "$node" ""; done
soon queue_reports true || exit 1
start_program load "$STATE/load" 256m load "$DIR" "$JOBS"
until grep -q ^filled "$STATE/load.out"; do all_run && sleep 1 || exit 1; done

soon queue_reports true || exit 1
LEADER=$(jq -s 'map(select(.group == "jobs"))[0].leader' "$STATE/status")
echo "${PIDS[$LEADER]}" > "$DIR/leader"
# It may miss the answer of the member that the load kills.
"$CONCORDAT" upgrade --cluster "$DIR" --timeout 30s >&2
expect "every command of the load is answered" wait "${PIDS[load]}"
unset 'PIDS[load]'
kill_programs "$LEADER"
start "$LEADER" -again

RESULT=$(grep '^{' "$STATE/load.out")
expect "the index was being filled when the leader was killed" jq -e .fillingAtKill <<< "$RESULT"
expect "the index has every job once" jq -e '.indexed == .submitted' <<< "$RESULT"
# The killed member may have no snapshot yet, and then executes all jobs again.
for ((jobs = 200000; jobs < JOBS; jobs += 200000)); do soon queue_reports true && break; done
expect "all members have the same state" soon queue_reports "length == ${#NODES[@]} and (map(.stateHash) | unique | length == 1 and .[0] != null)"
finish "$RESULT"
