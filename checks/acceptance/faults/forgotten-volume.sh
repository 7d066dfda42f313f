#!/usr/bin/env bash
# Shows: three processes on disk lose nothing when they are started without the volumes of their logs, or with old copies of them; a purge afterwards erases a value
# Scale: 1
#
# 20,000 entries of 500 bytes, times SCALE. Directories that are moved to data/ stand in for mounts. With
# PROGRAM=SeriesMember, the program owns the stores.
#   [PROGRAM=SeriesMember] checks/acceptance/run forgotten-volume
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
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

SECRET=Zq8vK2mWx7Lp4Rt9Yb3Nc6Hd1Gf5Js0A
start filled "note:$SECRET" "fill:entries:$ENTRIES" load:later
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

# waits PHASE: the members find the traces of another log, and then are stopped
waits() {
  start "$1"
  for node in 1 2 3; do
    until grep -q 'group main: this replica lost its disk state' "$STATE/$1-$node.log" &&
      ! grep -qs unconfirmed "$C/node-$node/data/snapshots/1/other-log"; do
      all_run || exit 1
      sleep 0.2
    done
  done
  signal_programs TERM 1 2 3
}
accept_logs() { for home in "$C"/node-?; do "$CONCORDAT" node "$home" --accept-moved >&2 || exit 1; done; }

swap beneath old
waits unconfirmed
accept_logs
for run in 1 2; do
  serve "old$run" "fill:astray$run:100"
  for node in 1 2 3; do expect "member $node warns of the old copy" grep -q 'other-log' "$STATE/old$run-$node.log"; done
  "$CONCORDAT" snapshot save --all --cluster "$C" --timeout 2m > /dev/null || exit 1
  "$CONCORDAT" client add --name "astray$run" --all --cluster "$C" --timeout 2m > /dev/null || exit 1
  signal_programs TERM 1 2 3
done

# The steps of docs/use/durable-state.md.
swap old right
for home in "$C" "$C"/node-?; do "$CONCORDAT" discard epochs "$home" >&2 || exit 1; done
waits returned-logs
accept_logs
serve right check:early:10 "check:entries:$ENTRIES" "$LATER" note:forgotten
LOST=$(result 1 | json lost)
expect "every acknowledged entry is there" test "$LOST" = 0
signal_programs TERM 1 2 3
for home in "$C"/node-?; do "$CONCORDAT" discard other-log "$home" --yes >&2 || exit 1; done

# Member 3 gets new disks, and is killed as soon as it has the snapshot of the others.
rm -rf "$C"/node-3/data/[!s]* "$C"/node-3/data/{slots,snapshots} "$WORK"/stores-3/* "$C"/node-3-stores
start transfer
until compgen -G "$C/node-3/data/snapshots/1/manifest-*[0-9a-f]" > /dev/null; do all_run || exit 1; done
kill_programs 3
start_program 3 "$STATE/returned-3" 512m "$C/node-3"
result 3 > /dev/null || exit 1
# PROGRAM decides where the stores are.
holders() { grep -Rls "$SECRET" "$C"/node-*; }
expect "the replaced value is still in some file" test -n "$(holders)"
expect "the purge ends" "$CONCORDAT" snapshot save --purge --cluster "$C" --timeout 1m > /dev/null 2> "$STATE/purge.log"
expect "it does not warn" test -z "$(grep WARNING "$STATE/purge.log")"
expect "no file of any member holds the value" test -z "$(holders)"
finish "{\"acknowledged\":$((10 + ENTRIES + ${LATER##*:})),\"lost\":$LOST}"
