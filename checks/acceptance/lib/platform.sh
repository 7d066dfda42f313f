# Runs PlatformTour on the JVM of another platform; sourced after lib.sh. STEPS selects some of its steps.
needs timeout javac
STEPS=${STEPS:-kill open-file test-raft test-pbft form-raft found-pbft}
export LC_ALL=C.UTF-8

# tour PATH-SEPARATOR JAVA-COMMAND...: sets FIGURES
tour() {
  local separator=$1 name began
  shift
  examples_classpath
  compile_driver hosts.PlatformTour "$EXAMPLES_CLASSPATH"
  local java=(timeout -k 10 "${LIMIT:-900}" "$@" -Xmx1g -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djava.io.tmpdir=tmp
    -cp "${DRIVER[1]//:/$separator}" "${DRIVER[2]}")
  mkdir "$WORK/tmp" && cd "$WORK" || exit 1
  export XDG_CACHE_HOME=$WORK/cache
  began=$SECONDS
  { [[ $STEPS != *kill* ]] || "${java[@]}" victim; } < /dev/null 2> "$STATE/victim.log" \
    | "${java[@]}" $STEPS > "$STATE/steps" 2> "$STATE/tour.log"
  expect "the JVM ends by itself" test $? = 0
  for name in $STEPS; do expect "$name" grep -q "^ok $name" "$STATE/steps"; done
  expect "no error is logged" test -z "$(grep -l ' ERROR ' "$STATE/victim.log" "$STATE/tour.log")"
  expect "no temporary file is left" test -z "$(ls -A tmp)"
  FIGURES="{\"steps\":\"$STEPS\",\"seconds\":$((SECONDS - began))}"
}
