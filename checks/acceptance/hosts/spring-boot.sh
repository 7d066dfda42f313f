#!/usr/bin/env bash
# Shows: a service on Spring Boot 3 and 4, run by a user without a name, loses nothing when its leader dies; needs `curl`, and root or user namespaces
# Scale: 1
#
# A Spring Boot service (examples/spring-boot) is built outside the checkout from the installed artifacts, without any
# version override. The unpacked archive initialises its cluster: three members with Raft, then four with PBFT. All runs
# as a user without a name under LC_ALL=C. The leader is killed under load, and every ticket is sold exactly once.
#
# Member 1 is the example as it is. The others differ only in the version of Spring Boot (OTHER_BOOT_VERSIONS).
# If OTHER_JAVA_HOME is set, member 2 runs on that JDK.
. "$(dirname "$0")/../lib/lib.sh"
needs curl mvn
read -r -a OTHER_BOOT <<< "${OTHER_BOOT_VERSIONS:-4.0.6 3.0.13 3.3.13}"
[ ${#OTHER_BOOT[@]} = 3 ] || { say "OTHER_BOOT_VERSIONS needs three versions"; exit 2; }
JAVA=${JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$(command -v java)")")")}
TICKETS=$(scaled 1000 100) # before the kill, and again after it
EVENT=z%C3%BCrich
PIDS=()
BUYERS=()
trap 'kill -9 ${PIDS[@]+"${PIDS[@]}"} ${BUYERS[@]+"${BUYERS[@]}"} 2> /dev/null; tidy_up' EXIT

NAMELESS_ID=54321
while getent passwd "$NAMELESS_ID" > /dev/null; do NAMELESS_ID=$((NAMELESS_ID + 1)); done
umask 022
mkdir "$WORK/run"
if [ "$(id -u)" = 0 ]; then
  needs setpriv
  chmod 755 "$WORK" && chown "$NAMELESS_ID" "$WORK/run"
  NAMELESS=(setpriv --reuid "$NAMELESS_ID" --regid "$NAMELESS_ID" --clear-groups)
else
  NAMELESS=(unshare --map-user "$NAMELESS_ID" --map-group "$NAMELESS_ID")
  "${NAMELESS[@]}" true || { say "needs root or user namespaces to run as a user without a name"; exit 2; }
fi
NAMELESS+=(env -i LC_ALL=C PATH=/usr/bin:/bin "JAVA_HOME=$JAVA")
cd "$WORK/run" || exit 1

build() {
  local member
  (cd "$ROOT" && mvn -B -q install -Dmaven.test.skip=true -DskipTests -Dmaven.javadoc.skip -pl library/bom,library/spring-boot-starter,cli -am) >&2 \
    && mkdir "$WORK/archive" \
    && tar -xzf "$(ls -t "$ROOT"/cli/target/concordat-*.tar.gz | head -1)" -C "$WORK/archive" --strip-components 1 || return 1
  for member in 1 2 3 4; do
    mkdir "$WORK/app-$member" && cp -r "$ROOT"/examples/spring-boot/{pom.xml,src} "$WORK/app-$member" || return 1
    [ "$member" = 1 ] \
      || sed -i "/<parent>/,/<\/parent>/s/<version>[^<]*/<version>${OTHER_BOOT[member - 2]}/" "$WORK/app-$member/pom.xml"
    (cd "$WORK/app-$member" && mvn -B -q package) >&2 || return 1
  done
}

concordat() { "${NAMELESS[@]}" "$WORK/archive/bin/concordat" "$@"; }
has_no_name() { [ "$("${NAMELESS[@]}" id -u)" = "$NAMELESS_ID" ] && ! "${NAMELESS[@]}" id -un > /dev/null 2>&1; }
is() { [ "$1" = "$2" ] || { say "expected $2, found $1"; return 1; }; }

# await COMMAND...: repeats it for two minutes at most
await() {
  local deadline=$((SECONDS + 120))
  until "$@" > /dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] && [ ${#FAILURES[@]} = 0 ] || return 1
    sleep 0.5
  done
}

start_member() {
  local java=$JAVA
  [ "$1" = 2 ] && java=${OTHER_JAVA_HOME:-$JAVA}
  "${NAMELESS[@]}" "$java/bin/java" -Xmx768m -XX:TieredStopAtLevel=1 -jar "$WORK/app-$1/target/tickets-1.jar" \
    "--concordat.member.directory=$PROTOCOL/node-$1" --server.address=127.0.0.1 "--server.port=$((PORT + 60 + $1))" \
    >> "$STATE/$PROTOCOL-$1.log" 2>&1 &
  PIDS[$1]=$!
}

# http MEMBER PATH CURL-OPTIONS...
http() { curl -fsS --noproxy '*' --max-time 40 "${@:3}" "http://127.0.0.1:$((PORT + 60 + $1))/$2"; }
ready() { [ "$(http "$1" actuator/health/readiness | jq -r .components.concordat.status)" = UP ]; }
leads() { [ "$(http "$1" 'actuator/metrics/concordat.leader?tag=group:tickets' | jq '.measurements[0].value == 1')" = true ]; }

find_leader() {
  for LEADER in "${!PIDS[@]}"; do leads "$LEADER" && return 0; done
  return 1
}

# buy MEMBER: a line for each request, with the ticket or the error
buy() {
  until [ -e "$WORK/$PROTOCOL.stop" ]; do
    http "$1" "events/$EVENT/tickets?request=[1-10]" -X POST -w '\n' 2>&1
  done
}
tickets() { cat "$STATE/$PROTOCOL"-buyer-*; }
has_sold() { [ "$(tickets | wc -l)" -ge "$1" ]; }

equal_states() {
  concordat status --cluster "$PROTOCOL" --group tickets -o json \
    | jq -es --argjson members "$1" 'map(.stateHash // empty | select(. != "")) | length == $members and (unique | length) == 1'
}

# a_run PROTOCOL MEMBERS
a_run() {
  local members=$2 member buyer killed sold
  PROTOCOL=$1
  PORT=$(free_base_port)
  concordat init "$PROTOCOL" --protocol "$PROTOCOL" --group tickets --base-port "$PORT" > /dev/null || return 1
  for member in $(seq "$members"); do start_member "$member"; done
  for member in $(seq "$members"); do expect "$PROTOCOL: Actuator reports member $member ready" await ready "$member"; done
  # The first requests of a JVM are slow, and may change the leader.
  for member in $(seq "$members"); do http "$member" events/rehearsal/tickets -X POST > /dev/null || return 1; done
  await find_leader || return 1
  killed=$LEADER

  # The buyers avoid the process that dies, so that every request must be answered.
  for member in $(seq "$members"); do
    [ "$member" = "$killed" ] && continue
    for buyer in 1 2 3; do
      buy "$member" > "$STATE/$PROTOCOL-buyer-$member-$buyer" &
      BUYERS+=($!)
    done
  done
  expect "$PROTOCOL: tickets are sold" await has_sold "$TICKETS"
  expect "$PROTOCOL: member $killed leads when it is killed" leads "$killed"
  { kill -9 "${PIDS[killed]}"; wait "${PIDS[killed]}"; } 2> /dev/null
  unset "PIDS[killed]"
  expect "$PROTOCOL: the sale continues" await has_sold $(($(tickets | wc -l) + TICKETS))
  expect "$PROTOCOL: another member leads" await find_leader
  touch "$WORK/$PROTOCOL.stop"
  wait "${BUYERS[@]}"
  BUYERS=()
  sold=$(tickets | wc -l)
  expect "$PROTOCOL: $sold requests got the tickets 1 to $sold" cmp <(tickets | sort -n) <(seq "$sold")

  start_member "$killed"
  expect "$PROTOCOL: member $killed returns" await ready "$killed"
  for member in $(seq "$members"); do
    expect "$PROTOCOL: member $member counts all tickets" is "$(http "$member" "events/$EVENT/sold")" "$sold"
  done
  expect "$PROTOCOL: all members have the same state" await equal_states "$members"

  kill "${PIDS[@]}"
  for member in $(seq "$members"); do
    expect "$PROTOCOL: member $member ends on SIGTERM" await test ! -e "/proc/${PIDS[member]}"
    expect "$PROTOCOL: it has sealed its log" test -e "$PROTOCOL/node-$member/data/SEAL"
  done
  [ ${#FAILURES[@]} = 0 ] && PIDS=()
  STATISTICS="${STATISTICS:+$STATISTICS,}\"$PROTOCOL\":{\"members\":$members,\"tickets\":$sold}"
}

STATISTICS=""
expect "the user has no name" has_no_name
expect "the example builds against the installed artifacts" build
[ ${#FAILURES[@]} = 0 ] && expect "raft runs" a_run raft 3
[ ${#FAILURES[@]} = 0 ] && expect "pbft runs" a_run pbft 4
[ ${#FAILURES[@]} = 0 ] || say "the logs are in $STATE"
finish "{$STATISTICS}"
