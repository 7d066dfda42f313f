#!/usr/bin/env bash
# Shows: a Maven project embeds members from the installed artifacts, and survives the loss of its leader
# Scale: 1
#
# A Maven project of a user (examples/ledger) depends on the installed artifacts alone and hosts a state machine of its own:
# three processes with Raft, four with PBFT. The process that leads is killed while another one submits commands. Each
# command is executed once, and the killed process returns with the same balances. At most 4 minutes.
. "$(dirname "$0")/../lib/lib.sh"
PIDS=()
trap 'kill -9 ${PIDS[@]+"${PIDS[@]}"} 2> /dev/null; tidy_up' EXIT
COMMANDS=$(scaled 300 60)

# Installs the artifacts as a release would publish them, and builds the program as its user would.
build_program() {
  "$CONCORDAT" --version > /dev/null || return 1
  (cd "$ROOT" && mvn -B -q install -Dmaven.test.skip=true -pl library/node,library/records,library/simulation,library/bom -am) >&2 || return 1
  cp -r "$ROOT/examples/ledger" "$WORK/ledger" \
    && mvn -B -q -f "$WORK/ledger/pom.xml" package dependency:build-classpath -Dmdep.outputFile=target/classpath >&2 \
    && CLASSPATH="$WORK/ledger/target/classes:$(cat "$WORK/ledger/target/classpath")" && export CLASSPATH
}

# start_member DIR I: starts the program for node I and waits until it is ready
start_member() {
  local in="$WORK/in-$2" out="$WORK/out-$2" line
  rm -f "$in" "$out"
  mkfifo "$in" "$out"
  java -Xmx256m -cp "$CLASSPATH" example.LedgerMember "$1/node-$2" \
    < "$in" > "$out" 2>> "$1/node-$2.log" &
  PIDS[$2]=$!
  exec {IN[$2]}> "$in" {OUT[$2]}< "$out"
  read -r -t 60 -u "${OUT[$2]}" line && [ "$line" = "ready $2" ]
}

# ask I REQUEST: the answer of member I
ask() {
  local line
  echo "$2" >&"${IN[$1]}" && read -r -t 40 -u "${OUT[$1]}" line && echo "$line"
}

is() { [ "$1" = "$2" ] || { say "expected $2, found $1"; return 1; }; }

# a_run PROTOCOL NODES: the only difference between the two runs is the first word
a_run() {
  local protocol=$1 nodes=$2 dir="$WORK/$1" node leader other i answer wrong=0 began gap=0 longest=0
  local IN=() OUT=()
  "$CONCORDAT" init "$dir" --protocol "$protocol" --group ledger --base-port "$(free_base_port)" > /dev/null || return 1
  for node in $(seq "$nodes"); do
    expect "$protocol: member $node starts" start_member "$dir" "$node"
  done
  for node in $(seq "$nodes"); do
    expect "$protocol: member $node executes a command" is "$(ask "$node" "add alice 1")" "$node"
  done
  leader=$(ask 1 leader)
  other=$((leader % nodes + 1))
  for i in $(seq "$COMMANDS"); do
    [ "$i" = $((COMMANDS / 2)) ] && { kill -9 "${PIDS[$leader]}"; wait "${PIDS[$leader]}"; } 2> /dev/null
    began=$(date +%s%N)
    answer=$(ask "$other" "add bob 1")
    gap=$((($(date +%s%N) - began) / 1000000))
    [ "$gap" -gt "$longest" ] && longest=$gap
    [ "$answer" = "$i" ] || { wrong=$((wrong + 1)); say "command $i was answered with '$answer'"; }
  done
  expect "$protocol: $COMMANDS commands, each executed once, while member $leader was killed" is "$wrong" 0
  expect "$protocol: another member leads" test "$(ask "$other" leader)" != "$leader"
  exec {IN[$leader]}>&- {OUT[$leader]}<&-
  expect "$protocol: member $leader returns" start_member "$dir" "$leader"
  expect "$protocol: it has the balance of alice" is "$(ask "$leader" "get alice")" "$nodes"
  expect "$protocol: it has the balance of bob" is "$(ask "$leader" "get bob")" "$COMMANDS"
  # All at once, because each process has inherited the pipes of those that started before it.
  for node in $(seq "$nodes"); do exec {IN[$node]}>&-; done
  for node in $(seq "$nodes"); do
    wait "${PIDS[$node]}"
    expect "$protocol: member $node ends by itself" is "$?" 0
    exec {OUT[$node]}<&-
  done
  PIDS=()
  [ ${#FAILURES[@]} = 0 ] || tail -n 20 "$dir"/node-*.log >&2
  STATISTICS="${STATISTICS:+$STATISTICS,}\"$protocol\":{\"members\":$nodes,\"commands\":$COMMANDS,\"wrong\":$wrong,\"longestMillis\":$longest}"
}

STATISTICS=""
expect "the program builds against the installed artifacts" build_program
[ ${#FAILURES[@]} = 0 ] && expect "raft runs" a_run raft 3
[ ${#FAILURES[@]} = 0 ] && expect "pbft runs" a_run pbft 4
finish "{$STATISTICS}"
