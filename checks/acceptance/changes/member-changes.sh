#!/usr/bin/env bash
# Shows: the cluster grows by two members, replaces members, and shrinks again. Nothing is lost, and no gap exceeds 1 s, or 5 s if nodes are also killed
# Scale: 0.25
#
# Under one bench, a cluster grows by two, has original members replaced, and shrinks by two: nothing is lost, and no
# answer takes over a second. Then the same while a member gets SIGKILL every 5 s, with no gap above 5 s.
# The scale is the share of the members that are replaced, so the nightly run replaces all.
# PROTOCOLS (raft pbft) and KILLS (false true) choose some of the four runs.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/changes.sh"
WARMUP=20

# Without kills each command must succeed at once.
change() { if [ "$kills" = true ]; then soon "$@"; else "$@"; fi; }
invite() { c member add --host 127.0.0.1 --base-port $((BASE + 10 * ($1 - 1))) "${@:2}" > "$WORK/token"; }
enter() { [ -f "$DIR/node-$1/node.toml" ] || "$CONCORDAT" join "$(json token < "$WORK/token")" "$DIR/node-$1"; }
add() { change invite "$@" && change enter "$1"; }
voters() { c member ls | jq -sc 'map(select(.role == "voter") | .node)'; }
votes() { voters | jq -e "index($1)" > /dev/null; }
has_voters() { [ "$(voters | jq length)" = "$1" ]; }

kill_members() {
  local victim
  while sleep 5; [ ! -f "$WORK/over" ]; do
    victim=$(leader_of "$DIR")
    [ -n "$victim" ] && [ $((RANDOM % 2)) = 0 ] || victim=$(c member ls | json_all node | shuf -n 1)
    kill -9 "$(cat "$DIR/node-$victim/pid" 2> /dev/null)" 2> /dev/null && echo "$victim" >> "$STATE/$name.kills"
    "$CONCORDAT" cluster up "$DIR" > /dev/null
  done
}

one_run() {
  local nodes=3 replaced old new leaving killer
  [ "$protocol" = pbft ] && nodes=4
  replaced=$(scaled $nodes 1)
  DIR="$WORK/$name"
  BASE=$(free_base_port 100)
  "$CONCORDAT" init "$DIR" --protocol "$protocol" --base-port "$BASE" --set jvm.heap=256MiB > /dev/null || exit 1
  CLUSTERS+=("$DIR")
  "$CONCORDAT" cluster up "$DIR" > /dev/null || exit 1
  begin_load "$name"
  [ "$kills" = true ] && { kill_members & killer=$!; }

  expect "$name: node $((nodes + 1)) joins" add $((nodes + 1))
  expect "$name: it is promoted" change c member promote $((nodes + 1))
  expect "$name: node $((nodes + 2)) joins" add $((nodes + 2)) --promote
  expect "$name: it promotes itself" soon votes $((nodes + 2))
  for old in $(seq 1 "$replaced"); do
    new=$((nodes + 2 + old))
    expect "$name: node $new joins" add $new
    expect "$name: it replaces node $old" change c member replace "$old" --with $new
    stop_node "$old"
  done
  for _ in 1 2; do
    leaving=$(leader_of "$DIR")
    leaving=${leaving:-$(voters | jq '.[0]')}
    expect "$name: node $leaving, the leader, is removed" change c member remove "$leaving"
    stop_node "$leaving"
  done

  end_load "$name" $((3 * (replaced + 2) + 2))
  if [ "$kills" = true ]; then
    wait "$killer"
    expect "$name: nodes were killed: $(xargs < "$STATE/$name.kills")" test -s "$STATE/$name.kills"
    expect "$name: no gap over 5 s" jq -e '.longestGapMillis <= 5000' "$STATE/$name.bench"
    "$CONCORDAT" cluster up "$DIR" > /dev/null
  else
    expect_short_gap "$name"
  fi
  expect "$name: $nodes voters" has_voters $nodes
  end_cluster "$name" $nodes
}

await_quiet
for kills in ${KILLS:-false true}; do
  for protocol in ${PROTOCOLS:-raft pbft}; do
    name=$protocol
    [ "$kills" = true ] && name=$protocol-kills
    one_run
  done
done
finish "{$FIGURES}"
