#!/usr/bin/env bash
# Shows: three processes on disk lose nothing when they are started without the volumes of their logs, or with old copies of them
# Scale: 1
#
# 20,000 entries of 500 bytes, times SCALE. Directories that are moved to data/ stand in for mounts. With
# PROGRAM=SeriesMember, the program owns the stores.
#   [PROGRAM=SeriesMember] acceptance/run forgotten-volume
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/acceptance/lib/programs.sh"
spare_few_cores
program_classpath
compile_driver "changes.${PROGRAM:-SeriesOwner}"
ENTRIES=$(scaled 20000 10000)
C=$WORK/cluster
"$CONCORDAT" init "$C" --group series --base-port "$(free_base_port)" > /dev/null || exit 1

# start PHASE TASK...: the tasks are those of member 1
start() {
  start_program 1 "$STATE/$1-1" 512m "$C/node-1" "${@:2}"
  for node in 2 3; do start_program $node "$STATE/$1-$node" 512m "$C/node-$node"; done
}
serve() {
  start "$@"
  for node in 1 2 3; do result $node > /dev/null || exit 1; done
}
keep_copies() { for node in 1 2 3; do cp -a "$C/node-$node/data" "$WORK/$1-$node" || exit 1; done; }
# swap OUT IN
swap() {
  for node in 1 2 3; do
    mv "$C/node-$node/data" "$WORK/$1-$node" && mv "$WORK/$2-$node" "$C/node-$node/data" || exit 1
  done
}

for node in 1 2 3; do mkdir "$WORK/stores-$node" && ln -s "$WORK/stores-$node" "$C/node-$node/data/stores" || exit 1; done
keep_copies beneath
serve early fill:early:10
signal_programs TERM 1 2 3
keep_copies old

start filled "fill:entries:$ENTRIES" load:later
reaches 1 grep later "${OUTPUTS[1]}" || exit 1
# After two snapshots, the log can no longer rebuild a store.
for _ in 1 2; do "$CONCORDAT" snapshot save --all --cluster "$C" --timeout 2m > /dev/null || exit 1; done
signal_programs TERM 1 2 3
LATER=$(grep '^check:later' "$STATE/filled-1.out" | tail -n 1)

swap right beneath
for attempt in first second; do
  start $attempt
  for node in 1 2 3; do
    timeout 60 tail -s 0.2 --pid "${PIDS[$node]}" -f /dev/null
    expect "the $attempt start of member $node is refused" grep -q 'Mount the volume' "$STATE/$attempt-$node.log"
  done
  signal_programs TERM 1 2 3
done

swap beneath old
serve old fill:astray:1
signal_programs TERM 1 2 3
for node in 1 2 3; do expect "member $node warns of the old copy" grep -q 'but the log ends at' "$STATE/old-$node.log"; done

swap old right
serve right check:early:10 "check:entries:$ENTRIES" "$LATER"
LOST=$(result 1 | json lost)
expect "every acknowledged entry is there" test "$LOST" = 0
finish "{\"acknowledged\":$((10 + ENTRIES + ${LATER##*:})),\"lost\":$LOST}"
