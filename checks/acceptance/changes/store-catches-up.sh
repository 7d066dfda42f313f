#!/usr/bin/env bash
# Shows: with a store of 1 GiB and a new key every five seconds, a new member needs one transfer, and a voter that has missed changes needs none; needs 15 GB of disk
# Scale: 0.1
#
# In each part, a voter is down during a `member add` and two new keys, and then the added member starts. Writes go on.
#   plain: nothing else happens
#   kill:  both get SIGKILL while they execute the missed epochs
# At scale 1, run one protocol at a time.
#   [PARTS="plain kill"] [PROTOCOLS="raft pbft"] checks/acceptance/run store-catches-up
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
program_classpath
PARTS=${PARTS:-plain kill}
MEBIBYTES=$(scaled 1024 40)
compile_driver speed.StoreRestart
# Only SHA-256 needs the optimizing compiler, which would otherwise take most of a small machine.
[ "$(nproc)" -gt 4 ] || CONCORDAT_NODE_OPTIONS=${CONCORDAT_NODE_OPTIONS:--XX:+UseSerialGC -XX:+UnlockDiagnosticVMOptions -XX:-DisplayVMOutput -XX:CompilerDirectivesFile=$ROOT/.mvn/test-compiler.json}

c() { "$CONCORDAT" "$@" --cluster "$DIR" --timeout 120s; }
client() { exec java -XX:TieredStopAtLevel=1 "${DRIVER[@]}" "$1" "$DIR" "${@:2}" 2>> "$FILES-client.log"; }
add_keys() { (client keys "$DIR/enough-${PART:-}" "$1"); }
start() { start_program "$1" "$FILES-$1" 512m member "$DIR/node-$1" 0 0; }
logged() { grep -c "group blocks: .*$2" "$FILES-$1.log" || true; }
transfers() { grep -c 'fetching the durable store' "$FILES-$1.log"; }
is_ready() { grep -q '^{' "${OUTPUTS[$1]}"; }
is_held() { grep -q '^held' "${OUTPUTS[$1]}"; }
equal_states() {
  c status -o json | jq -se "map(select(.group == \"blocks\").stateHash | values) | length == $1 and (unique | length) == 1" > /dev/null
}

await() {
  local deadline=$((SECONDS + 90 + MEBIBYTES / 4))
  until "$@"; do
    [ $SECONDS -lt $deadline ] && all_run || return 1
    sleep 0.2
  done
}

# catch_up NODE
catch_up() {
  local began=$SECONDS
  if [ "$PART" = kill ]; then
    CONCORDAT_NODE_OPTIONS="${CONCORDAT_NODE_OPTIONS:-} -Dhold.roll-forward=true" start "$1"
    await is_held "$1" || return 1
    kill_programs "$1"
    [ "$MEBIBYTES" -gt 256 ] || expect "$NAME: the directory of the killed node $1 is intact" "$CONCORDAT" verify "$DIR/node-$1" -o json
  fi
  start "$1"
  await is_ready "$1" || return 1
  say "$NAME: node $1 is ready after $((SECONDS - began)) s"
  FIGURES="$FIGURES,\"$NAME-node-$1\":{\"seconds\":$((SECONDS - began)),\"transfers\":$(transfers "$1"),\"replayedEpochs\":$(logged "$1" 'executes the missed')}"
}

part() {
  local away=$VOTERS added=$((++LAST_NODE)) token keys
  client steady "$DIR/enough-$PART" > "$FILES-calls" &
  PIDS[load]=$!
  kill_programs "$away"
  token=$(c member add --all --host 127.0.0.1) && "$CONCORDAT" join "$token" "$DIR/node-$added" --no-start > /dev/null || return 1
  add_keys 2 && catch_up "$away" || return 1
  client keys "$DIR/enough-$PART" 100 &
  keys=$!
  catch_up "$added" || { kill "$keys"; return 1; }
  expect "$NAME: the voter needs no transfer" test "$(transfers "$away")" = 0
  expect "$NAME: the new member needs one transfer" test "$(transfers "$added")" = 1
  expect "$NAME: that transfer has outlasted a change" test "$(logged "$added" 'executes the missed')" -gt 0
  touch "$DIR/enough-$PART"
  expect "$NAME: no call fails" wait "${PIDS[load]}"
  unset 'PIDS[load]'
  expect "$NAME: no change fails" wait "$keys"
  expect "$NAME: the states are equal" equal_states $((VOTERS + 1))
  c member remove "$added" > /dev/null || return 1
  kill_programs "$added"
  rm -rf "$DIR/node-$added"
}

# A transfer takes at least 16 s at any scale. At scale 1, that rate is the default.
begin() {
  local node
  "$CONCORDAT" init "$DIR" --protocol "$PROTOCOL" --group blocks --base-port "$(free_base_port 100)" \
    --set jvm.heap=512MiB --set "snapshot.transfer-rate=$((MEBIBYTES * 64))KiB" > /dev/null || return 1
  for node in $(seq "$VOTERS"); do start "$node"; done
  (client fill "$MEBIBYTES") > /dev/null && c snapshot save --all --group blocks > /dev/null || return 1
  # A member that is killed while it executes epoch 0 fetches the store.
  [[ $PARTS == plain* ]] || add_keys 1
}

FIGURES=
for PROTOCOL in ${PROTOCOLS:-raft pbft}; do
  VOTERS=$([ "$PROTOCOL" = raft ] && echo 3 || echo 4)
  DIR="$WORK/$PROTOCOL" FILES="$STATE/$PROTOCOL" LAST_NODE=$VOTERS
  begin || exit 1
  for PART in $PARTS; do
    NAME="$PROTOCOL-$PART" FILES="$STATE/$PROTOCOL-$PART"
    say "$NAME begins after $SECONDS s"
    part || { say "$NAME has not run to its end: see $STATE"; exit 1; }
  done
  kill_programs "${!PIDS[@]}"
  rm -rf "$DIR"
done
finish "{\"mebibytes\":$MEBIBYTES$FIGURES}"
