# One fault under load on a busy machine, with default settings; sourced after lib.sh.
# Only rotation is off, so that each change of view shows a suspicion.
# After a warm-up the members share the cores in CPUS: by default one, so that a fast machine is a busy one.
# Times follow the speed of that core, so they are reported and not judged.
# PROTOCOLS (raft pbft) chooses the runs. Under Raft a term counts as a view. Each run leaves a timeline with a line for each second.
needs taskset
trap 'kill $(jobs -p) 2> /dev/null; wait; tidy_up' EXIT
CPUS=${CPUS:-$(taskset -cp $$ | sed -E 's/.*: ([0-9]+).*/\1/')}
FIGURES=

program_classpath
compile_driver busy.BusyMachine
ARCHIVE=$ROOT/cli/target/launch/concordat.jsa
[ -f "$ARCHIVE" ] && [ -z "${CONCORDAT_CLASSPATH:-}" ] || ARCHIVE=

# run_case GROUPS: the case that is named like the script, under $PROTOCOL, with so many groups other than main
run_case() {
  local dir="$WORK/$PROTOCOL" names
  names=$(seq -f 'g%g' -s , 1 "$1")
  mkdir "$STATE/$PROTOCOL"
  "$CONCORDAT" init "$dir" --protocol "$PROTOCOL" --base-port "$(free_base_port)" --set jvm.heap=1GiB \
    --set pbft.rotation-interval=off ${names:+--set "groups=$names"} > /dev/null || exit 1
  timeout 400 java -Xlog:disable -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx1g -Djava.io.tmpdir="$WORK" \
    ${ARCHIVE:+"-XX:SharedArchiveFile=$ARCHIVE"} ${CONCORDAT_JAVA_OPTIONS:-} "${DRIVER[@]}" \
    "$ROW" "$dir" "$1" "$SCALE" "$STATE/$PROTOCOL" "$CPUS" > "$STATE/$PROTOCOL.json" 2> "$STATE/$PROTOCOL/timeline" &
  wait $! || { tail -n 20 "$STATE/$PROTOCOL/timeline" >&2; exit 1; }
  rm -rf "$dir"
  say "$PROTOCOL: $(cat "$STATE/$PROTOCOL.json")"
  FIGURES="$FIGURES${FIGURES:+,}\"$PROTOCOL\":$(cat "$STATE/$PROTOCOL.json")"
  figure "no acknowledged command is lost" '.lost == 0'
  figure "after the load all members are ready, and none is alone between views" '.ready and .alone == 0'
}

# figure DESCRIPTION JQ-CONDITION: about the last run
figure() { expect "$PROTOCOL: $1" test "$(jq "$2" "$STATE/$PROTOCOL.json")" = true; }

await_quiet
