#!/usr/bin/env bash
# Shows: members of release 0.11 with a relay are replaced one by one under load, and every message arrives in order; needs the git history or `RELEASE_HOME`
# Scale: 1
#
# The Payments of release 0.11 runs unchanged as three Raft processes. Each replaced member is made the leader, so that its
# relay asks voters of both releases. RELEASE_HOME names a checkout of that release. SCALE has no effect.
#   [RELEASE_HOME=DIR] checks/acceptance/run relay-through-upgrade
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
spare_few_cores
program_classpath
if [ -z "${RELEASE_HOME:-}" ]; then
  needs git mvn
  RELEASE_HOME="$WORK/release"
  mkdir "$RELEASE_HOME" && git -C "$ROOT" archive e3525280 | tar xf - -C "$RELEASE_HOME" || exit 2
fi
BASE=$(free_base_port)
PORT=$((BASE + 69))
KEPT=$STATE/kept
: > "$KEPT"
env -u CONCORDAT_CLASSPATH "$RELEASE_HOME/bin/concordat" init "$WORK/c" --group payments --base-port "$BASE" > /dev/null || exit 1
RELEASED=$(cat "$RELEASE_HOME/cli/target/launch/classpath")
EXAMPLE_SOURCES=$RELEASE_HOME/examples/src/main/java
compile_driver faults.PaymentsMember "$RELEASED"

# member NODE NAME LIBRARIES
member() {
  DRIVER=("-Djava.io.tmpdir=$WORK" -cp "$3:$WORK/classes" io.concordat.acceptance.faults.PaymentsMember)
  start_program "$1" "$STATE/member-$1-$2" 1g "$WORK/c/node-$1" $PORT id "$WORK/transfers"
}
send_up_to() { echo "$1" > "$WORK/next" && mv "$WORK/next" "$WORK/transfers"; }
booked() { sed -n 's/^reply //p' "$STATE"/member-*.out | sort -u | sort -n; }
new_ones_arrive() { reaches $(($(booked | wc -l) + 50)) cat "$KEPT"; }

send_up_to 1000000
DRIVER=(-cp "$WORK/classes" io.concordat.acceptance.faults.NoticeReceiver)
start_program receiver "$STATE/receiver" 64m $PORT "$KEPT"
for node in 1 2 3; do member $node old "$RELEASED"; done
new_ones_arrive || exit 1

for node in 1 2 3; do
  signal_programs TERM $node
  member $node new "$PROGRAM_CLASSPATH"
  reaches 20 grep '^reply' "${OUTPUTS[$node]}" || exit 1
  expect "the replaced member $node leads" "$CONCORDAT" leader transfer $node --group payments --cluster "$WORK/c" --timeout 1m
  expect "its relay delivers" new_ones_arrive
done

send_up_to 0
for node in 1 2 3; do result $node > /dev/null || exit 1; done
total=$(for node in 1 2 3; do result $node; done | json_all balance | sort -n | tail -n 1)
reaches "$total" cat "$KEPT"
expect "every message has arrived, in order" cmp <(cut -d' ' -f1 "$KEPT") <(seq "$total")
expect "each reply has its message" test -z "$(booked | grep -vxFf "$KEPT")"
finish "{\"messages\":$total,\"deliveries\":$(wc -l < "$STATE/receiver.out")}"
