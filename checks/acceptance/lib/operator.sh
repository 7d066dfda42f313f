# The random operator; sourced after lib.sh.
program_classpath
compile_driver operator.RandomOperator

# operate NAME SEED STEPS, or operate NAME PLAN: leaves NAME.json and NAME.log, and after a fault the cluster's files.
# The classes in the directory PLANTED replace those of the program. Only hashes and signatures get the optimising
# compiler, which would otherwise take most of a short run.
operate() {
  local name=$1 status
  java -XX:+UnlockDiagnosticVMOptions -XX:-DisplayVMOutput "-XX:CompilerDirectivesFile=$ROOT/.mvn/test-compiler.json" \
    -XX:+UseSerialGC -Xms400m -Xmx1500m -XX:+ExitOnOutOfMemoryError "-Djava.io.tmpdir=$WORK" \
    -cp "${PLANTED:+$PLANTED:}${DRIVER[1]}" "${DRIVER[2]}" \
    "$WORK/$name" "$STATE/$name.log" "$(free_base_port 100)" "${@:2}" > "$STATE/$name.json"
  status=$?
  [ $status != 2 ] || exit 2
  if [ $status = 0 ]; then rm -rf "${WORK:?}/$name"; else mv "$WORK/$name" "$STATE/$name"; fi
  return $status
}
