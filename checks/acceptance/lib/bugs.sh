# Compiles the project with its tests, for scripts that plant bugs; sourced after lib.sh.
say "compiling the tests"
(cd "$ROOT" && mvn -B -q -Pfast test-compile org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath \
  -Dmdep.outputFile=target/tests-classpath) >&2 || exit 1

# plant DIRECTORY [ID | MODULE]...: prints the verdict on each bug. PlantedBugs explains $SEEDS, $SIM and $CHANGED_LIST.
plant() {
  (cd "$ROOT" && java -XX:+UseSerialGC ${SEEDS:+"-Dseeds=$SEEDS"} ${SIM:+"-Dsim=$SIM"} ${CHANGED_LIST:+"-Dchanged=$CHANGED_LIST"} \
    -cp "checks/acceptance/target/classes:$(cat checks/acceptance/target/tests-classpath)" io.concordat.acceptance.bugs.PlantedBugs "$@")
}

# with_bug DIRECTORY/ID ARGUMENTS...: runs the program with a bug that has been planted
with_bug() {
  CONCORDAT_CLASSPATH="$1/classes:$ROOT/cli/target/classes:$(cat "$ROOT/cli/target/tests-classpath")" "$CONCORDAT" "${@:2}"
}
