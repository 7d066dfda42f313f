#!/usr/bin/env bash
# Shows: three processes hand the stores of release 0.15 over to their nodes under load, survive the loss of all other files, and one is recovered with a heap of 64 MiB; needs the git history or `RELEASE_HOME`
# Scale: 1
#
# 400,000 entries of 500 bytes, times SCALE. The steps are those of docs/use/low-level.md. RELEASE_HOME names a
# checkout of release 0.15.
#   [RELEASE_HOME=DIR] checks/acceptance/run stores-change-over
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
spare_few_cores
program_classpath
if [ -z "${RELEASE_HOME:-}" ]; then
  needs git mvn
  RELEASE_HOME="$WORK/release"
  mkdir "$RELEASE_HOME" && git -C "$ROOT" archive 667c76e51 | tar xf - -C "$RELEASE_HOME" || exit 2
fi
ENTRIES=$(scaled 400000 40000)
STEPS=$(sed -n '/^ *mkdir -p/,/^ *sync/p' "$ROOT/docs/use/low-level.md")
C=$WORK/cluster
env -u CONCORDAT_CLASSPATH "$RELEASE_HOME/bin/concordat" init "$C" --group series --base-port "$(free_base_port)" \
  > /dev/null || exit 1
export XDG_STATE_HOME=$C/state

# member PHASE NODE TASK...
member() {
  mkdir -p "$C/tmp"
  CONCORDAT_NODE_OPTIONS="${CONCORDAT_NODE_OPTIONS:-} -Djava.io.tmpdir=$C/tmp" \
    start_program "$2" "$STATE/$1-$2" 512m "$C/node-$2" "${@:3}"
}
# Every member's load continues; a call that fails would end it.
all_write() {
  local node
  for node in 1 2 3; do reaches $(($(wc -l < "${OUTPUTS[$node]}") + 100)) cat "${OUTPUTS[$node]}" || exit 1; done
}
acknowledged() { awk -F: '/^check:/ { last[$2] = $0 } END { for (name in last) print last[name] }' "$STATE"/{old,new}-?.out; }

compile_driver changes.SeriesMember "$(cat "$RELEASE_HOME/cli/target/launch/classpath")"
member old 1 "fill:entries:$ENTRIES" load:old1
for node in 2 3; do member old $node load:old$node; done
reaches 1 grep old1 "${OUTPUTS[1]}" || exit 1
# After two snapshots, the log can no longer rebuild a store.
for _ in 1 2; do "$CONCORDAT" snapshot save --all --cluster "$C" --timeout 2m > /dev/null || exit 1; done
say "release 0.15 has written $ENTRIES entries after $SECONDS s"

compile_driver changes.SeriesOwner
for node in 1 2 3; do
  signal_programs TERM $node
  OLD=$C/node-$node-stores NODE=$C/node-$node sh -ec "$STEPS" || exit 1
  member new $node load:new$node
  all_write
  expect "member $node continues on its store" test -z "$(grep -E 'lacks the checkpoint|fetching the durable' "$STATE/new-$node.log")"
done
say "all have changed over after $SECONDS s"

kill_programs 1 2 3
find "$C" -mindepth 1 -maxdepth 1 ! -name 'node-[123]' -exec rm -r {} +
mapfile -t CHECKS < <(acknowledged)
member alone 1 "${CHECKS[@]}"
for node in 2 3; do member alone $node; done
for node in 1 2 3; do
  expect "member $node needs nothing outside its directory" test "$(result $node | json lost)" = 0
done

kill_programs 1 2 3
rm -r "$C"/node-[12]
began=$SECONDS
CONCORDAT_JAVA_OPTIONS=-Xmx64m "$CONCORDAT" recover "$C/node-3" --yes --classpath "$WORK/classes" \
  --machine series=io.concordat.acceptance.changes.Series >&2 || exit 1
recovery=$((SECONDS - began))
member recovered 3 fill:later:10 check:later:10 "${CHECKS[@]}"
expect "the recovered member has every acknowledged entry" test "$(result 3 | json lost)" = 0

total=$(acknowledged | awk -F: '{ sum += $3 } END { print sum }')
finish "{\"entries\":$ENTRIES,\"writtenByLoad\":$((total - ENTRIES)),\"recoverySeconds\":$recovery}"
