#!/usr/bin/env bash
# Shows: four parties' relays get every notice at full load, and what they cost the registry in commands a second
# Scale: 0.4
#
# Four PBFT members run on disk, and one further process has all clients and relays. Each of eight turns takes 20 s,
# after a warm-up as long as all of them.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
program_classpath
compile_driver speed.PartyRelayLoad
LOAD=("${DRIVER[@]}")
compile_example Company
"$CONCORDAT" init "$WORK/c" --protocol pbft --group registry --base-port "$(free_base_port)" > /dev/null || exit 1
await_quiet

DRIVER=("-Djava.io.tmpdir=$WORK" "${LOAD[@]:0:2}" example.Company)
for node in 1 2 3 4; do start_program $node "$STATE/member-$node" 1g member "$WORK/c/node-$node"; done
reaches 4 grep 'ready to serve' "${OUTPUTS[@]}" || exit 1
DRIVER=("${LOAD[@]}")
start_program load "$STATE/load" 512m "$WORK/c" "$(scaled 20 1)"
step rates result load || exit 1
expect "every notice arrives" jq -e '.due > 0 and .due == .received' "$STATE/rates"
finish "$(cat "$STATE/rates")"
