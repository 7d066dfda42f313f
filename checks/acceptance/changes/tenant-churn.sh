#!/usr/bin/env bash
# Shows: a service with a group per tenant creates and drops 200 tenants while members are killed, and the other tenants go on
# Scale: 1
#
# The project examples/tenants runs in separate processes, with a read replica and with certificates of a throwaway authority.
# Three tenants write all the time. 200 others are created, filled with 128 KiB each, and dropped, in five changes that each begin
# with the kill of a leader. It also reports the pause of a change at 20 and at 200 groups. At most 10 minutes after the build.
# With CONCORDAT_CLASSPATH, the project is compiled against those classes, which must include the module records.
#   [PROTOCOL=pbft] [TENANTS=200] checks/acceptance/run tenant-churn
. "$(dirname "$0")/../lib/lib.sh"
needs openssl jcmd
PROJECT="$ROOT/examples/tenants"
TENANTS=${TENANTS:-$(scaled 200 12)}
PROTOCOL=${PROTOCOL:-raft}
VOTERS=$([ "$PROTOCOL" = pbft ] && echo 4 || echo 3)
RESULTS="$STATE/results"
spare_few_cores

build_project() {
  if [ -n "${CONCORDAT_CLASSPATH:-}" ]; then
    export CLASSPATH="$WORK/classes:$PROJECT/src/main/resources:$CONCORDAT_CLASSPATH"
    javac -J-XX:TieredStopAtLevel=1 -proc:none -parameters -d "$WORK/classes" "$PROJECT"/src/main/java/tenants/*.java \
      "$PROJECT"/src/test/java/tenants/churn/*.java
    return
  fi
  "$CONCORDAT" --version > /dev/null || return 1
  (cd "$ROOT" && mvn -B -q install -Dmaven.test.skip=true -pl library/node,library/records,library/bom -am) || return 1
  cp -r "$PROJECT" "$WORK/tenants" \
    && mvn -B -q -f "$WORK/tenants/pom.xml" package dependency:build-classpath -Dmdep.outputFile=target/classpath \
    && CLASSPATH="$WORK/tenants/target/classes:$WORK/tenants/target/test-classes:$(cat "$WORK/tenants/target/classpath")" \
    && export CLASSPATH
}

churn() {
  local port
  port=$(free_base_port)
  "$CONCORDAT" init "$WORK/c" --protocol "$PROTOCOL" --base-port "$port" --set jvm.heap=1GiB --set limits.state-bytes=2MiB \
    --set limits.state-bytes-per-client=1MiB > /dev/null && "$PROJECT/make-certificates" "$WORK/c" || return 1
  timeout 570 java ${BENCH_OPTIONS:-} "-Dmember.options=-Xmx1g ${CONCORDAT_NODE_OPTIONS:-}" tenants.churn.Churn \
    "$WORK/c" "$STATE" $((port + 10 * VOTERS)) "$TENANTS" > "$RESULTS"
}

# holds RESULT CONDITION: for each line of that result, of which there is at least one
holds() { jq -es --arg result "$1" "map(select(.result == \$result)) | length > 0 and all($2)" "$RESULTS" > /dev/null; }

# given_back KEY ALLOWANCE: each member keeps at most a tenth of what the tenants had taken. The allowance covers what the three
# other tenants and the history of the cluster have added.
given_back() {
  jq -es --arg key "$1" --argjson allowance "$2" 'map(select(.node)) | group_by(.node) | length > 0 and all(map(.[$key])
    | length == 3 and .[2] - .[0] <= (.[1] - .[0]) / 10 + $allowance)' "$RESULTS" > /dev/null
}

build_project >&2 || exit 1
SECONDS=0
expect "the run reaches its end" churn
expect "no command of another tenant fails, and each is executed once" holds load '.failed == 0 and .wrong == 0'
expect "no job starts on old state, or at the replica" holds jobs '.checked >= .kills and .onOldState == 0 and .atReplica == 0'
expect "each tenant has had its job" holds jobs ".tenants >= $TENANTS + 3"
expect "the replica has the data of every tenant" holds replica '.served == .tenants'
expect "the replica serves without the voters" holds alone '.served == .tenants'
expect "no member stops by itself" holds alone .noneStoppedItself
expect "the heap returns to where it began" given_back heap 2048
expect "the disk returns to where it began" given_back disk 2048
expect "the threads return to where they began" given_back threads 10
finish "$(jq -cs --arg protocol "$PROTOCOL" --argjson seconds "$SECONDS" 'def of($result): map(select(.result == $result) | del(.result));
  def used($key): map(select(.node)) | group_by(.node) | map(map(.[$key]));
  {$protocol, $seconds, commands: (of("load") | map(.commands) | add), pauses: of("pause"), jobs: of("jobs")[0],
   heapKiB: used("heap"), diskKiB: used("disk"), threads: used("threads")}' "$RESULTS")"
