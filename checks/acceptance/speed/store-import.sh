#!/usr/bin/env bash
# Shows: three programs with 256 MiB of heap each import 20,000,000 accounts into RocksDbStore; a killed and an emptied one catch up; needs 10 GB of disk
# Scale: 0.1
#
# The ledger is that of ledger-import, and only jvm.heap is set. One program imports the accounts, and then updates 1,000,000 random
# ones. Another is killed at once, and the third then loses its data and its store. Each is timed until it is ready and has the last
# updates in its own state. For comparison, the same load runs in heaps of 3 GiB, with at most 2,000,000 accounts or HEAP_ACCOUNTS.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
UPDATES=$(scaled 1000000 200000)

examples_classpath
compile_driver speed.StoreImport "$EXAMPLES_CLASSPATH"

# start NAME TASK...
start() { start_program "$1" "$STATE/$PLACE-$1" "$HEAP" "$WORK/$PLACE" "$PEERS" "$PLACE" "$ACCOUNTS" "$@"; }

# load PLACE HEAP ACCOUNTS: starts a new cluster, and sets LOAD and RATES
load() {
  local base
  PLACE=$1 HEAP=$2 ACCOUNTS=$3
  base=$(free_base_port)
  PEERS="a=127.0.0.1:$base,b=127.0.0.1:$((base + 10)),c=127.0.0.1:$((base + 20))"
  (umask 077 && mkdir "$WORK/$PLACE" && head -c 32 /dev/urandom | base64 > "$WORK/$PLACE/secret")
  start a load "$UPDATES"
  start b serve
  start c serve
  LOAD=$(result a) || { expect "$PLACE: the load ends without a failure" false; finish null; }
  RATES=$(jq -c '{accounts: .import.imported, importRate: (.import.rates | length / (map(1 / .) | add) | floor),
    ratesByTenth: .import.rates, updateRate}' <<< "$LOAD")
  expect "$PLACE: every account is imported: $RATES" test "$(json accounts <<< "$RATES")" = "$ACCOUNTS"
}

# catch_up NAME: starts it again, and sets MILLIS
catch_up() {
  local began
  began=$(date +%s%3N)
  start "$1" check "$UPDATES" "$(jq .position <<< "$LOAD")"
  result "$1" > /dev/null || { expect "program $1 has the balances" false; finish "$RATES"; }
  MILLIS=$(($(date +%s%3N) - began))
  say "program $1 has the balances after $MILLIS ms"
}

await_quiet
load store 256m "$(scaled 20000000 200000)"
kill_programs c
catch_up c
RESTART=$MILLIS
kill_programs b
rm -r "$WORK/store/b/data" "$WORK/store/b-store" || exit 1
catch_up b
expect "all programs still run" all_run
STORE=$(jq -c --argjson restart "$RESTART" --argjson emptied "$MILLIS" --argjson disk "$(du -sm "$WORK/store/a-store" | cut -f 1)" \
  --argjson resident "$(awk '/^VmHWM/ { printf "%d", $2 / 1024 }' "/proc/${PIDS[a]}/status")" \
  '. + {restartSeconds: ($restart / 1000), emptiedSeconds: ($emptied / 1000), diskMiB: $disk, peakResidentMiB: $resident}' <<< "$RATES")
kill_programs a b c

load heap 3g "${HEAP_ACCOUNTS:-$((ACCOUNTS < 2000000 ? ACCOUNTS : 2000000))}"
finish "{\"store\":$STORE,\"heap\":$RATES}"
