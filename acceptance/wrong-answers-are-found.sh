#!/usr/bin/env bash
# Two planted defects that only clients can see are refuted. With real processes: followers that answer reads without asking the
# leader. In the simulator: two clients that hold one lock.
. "$(dirname "$0")/lib.sh"
. "$ROOT/acceptance/planting.sh"

# refuted BUG TEXT ARGUMENTS...: with the bug, the program ends with 7 and prints TEXT
refuted() {
  CONCORDAT_CLASSPATH="$SCRATCH/plant/$1/classes:$(base_classes)$(cat "$SCRATCH/cli/target/tests-classpath")" \
    "$SCRATCH/bin/concordat" "${@:3}" > "$STATE/$1.log" 2>&1
  [ $? = 7 ] && grep -q "$2" "$STATE/$1.log"
}

build_scratch || { say "the scratch copy does not build"; exit 1; }
plant J04 F08 || exit 1
expect "stale reads at followers are refuted" refuted J04 'not linearizable' \
  jepsen run --protocol raft --workload counter --nemesis partition --time 20s --out "$WORK/run" -o json
expect "two holders of a lock are refuted" refuted F08 one-lock-holder \
  sim --protocol raft --seeds 1..1000 --sim-time 20s --stop-at-first --shrink 0s
finish "{\"planted\":2,\"refuted\":$((2 - ${#FAILURES[@]}))}"
