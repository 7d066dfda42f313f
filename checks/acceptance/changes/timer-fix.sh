#!/usr/bin/env bash
# Shows: the tutorial's members get the fix for a throwing timer one by one, under load and with one kill -9, and every acknowledged result stands
# Scale: 1
#
# It follows "Deploy a bug fix" in docs/use/machine-failures.md. One timer throws until the fix, and another adds a job. If a member
# let the first succeed at an earlier place in the log, its state would differ.
#   [PROTOCOL=pbft] checks/acceptance/run timer-fix
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/changes.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
program_classpath
DIR="$WORK/c"
PROTOCOL=${PROTOCOL:-raft}
if [ "$PROTOCOL" = pbft ]; then NODES=(1 2 3 4); else NODES=(1 2 3); fi

# build RELEASE SED-SCRIPT
build() {
  local class
  mkdir "$WORK/$1"
  for class in JobQueue JobQueueV2 Member Client; do
    sed "$2" "$ROOT/examples/job-queue/src/main/java/jobs/$class.java" > "$WORK/$1/$class.java"
  done
  javac -J-XX:TieredStopAtLevel=1 -proc:none -cp "$PROGRAM_CLASSPATH" -d "$WORK/$1" "$WORK/$1"/*.java >&2 || exit 1
}

# start RELEASE NODE
start() {
  DRIVER=("-Djava.io.tmpdir=$WORK" -cp "$WORK/$1:$PROGRAM_CLASSPATH" jobs.Member)
  start_program "$2" "$STATE/$1-$2" 1g "$DIR/node-$2"
  soon grep -q "has started" "$STATE/$1-$2.out" || exit 1
}

client() { java -XX:TieredStopAtLevel=1 -cp "$WORK/faulty:$PROGRAM_CLASSPATH" jobs.Client "$DIR/client.toml" "$@" > /dev/null || exit 1; }
activate() { "$CONCORDAT" upgrade --cluster "$DIR" --timeout 1m -o json; }

# all_report JQ-CONDITION: all members are ready, and the condition holds for the queue at each
all_report() {
  "$CONCORDAT" status --cluster "$DIR" -o json > "$STATE/status" 2> /dev/null \
    && jq -es "all(.ready and (.group == \"main\" or ($1)))" "$STATE/status" > /dev/null
}

load_jobs() { sed -n "s/^$1 \(.* load-\)/\1/p" "$STATE/load.out" | sort -n; }

build faulty '/if (late == null/,+2d; /"2\.1"/d'
build fixed ''
"$CONCORDAT" init "$DIR" --protocol "$PROTOCOL" --base-port "$(free_base_port)" --group jobs > /dev/null || exit 1
for node in "${NODES[@]}"; do start faulty "$node"; done
soon all_report true && activate >&2 || exit 1
client add backup
client deadline 0 0
client deadline 1 0

compile_driver changes.JobLoad
start_program load "$STATE/load" 256m "$DIR"
soon grep -q ^added "$STATE/load.out" || exit 1
STUCK='.failedCalls > 0 and (tostring | contains("timer-failed"))'
expect "the members are ready, and report the timer" soon all_report "$STUCK"

LEADER=$(jq -s 'map(select(.group == "jobs"))[0].leader' "$STATE/status")
signal=KILL
for node in "$LEADER" $(printf '%s\n' "${NODES[@]}" | grep -vx "$LEADER"); do
  signal_programs "$signal" "$node"
  start fixed "$node"
  expect "after SIG$signal, member $node is ready and still runs the old version" soon all_report "$STUCK"
  signal=TERM
done
expect "the fix is activated" activate
# The timer's next attempt comes after a pause that has doubled with each failure.
fixed() { for _ in 1 2 3 4 5 6; do soon all_report "$1" && return; done; return 1; }
expect "no timer fails, and no state has differed" fixed '(tostring | contains("timer-failed") | not) and .differedAt == null'

touch "$DIR/over"
expect "every command of the load is answered" wait "${PIDS[load]}"
unset 'PIDS[load]'
expect "every acknowledged job is there once, with its number" cmp <(load_jobs added) <(load_jobs taken)
expect "the other timer has run once" test "$(grep -c '^taken .* alert: backup$' "$STATE/load.out")" = 1
expect "no replay has given another state" test -z "$(grep -l 'gives another state\|HAVE DIVERGED' "$STATE"/fixed-*)"
finish "{\"acknowledged\":$(load_jobs added | wc -l)}"
