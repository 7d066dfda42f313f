#!/usr/bin/env bash
# Shows: three programs with 3 GiB of heap each import 10,000,000 accounts without a failure, and one restarts; needs 10 GB
# Scale: 1
#
# The programs form their cluster, and set only limits.state-bytes. One imports the accounts with submitAll. Then another one is
# killed, and its restart lasts until it answers for the last account from its own state. The rates are those of the first and the
# last tenth: at full scale, up to one million and up to ten million. The first includes the warm-up, so all ten are reported too.
. "$(dirname "$0")/../lib/lib.sh"
needs jcmd
declare -A PIDS=()
trap 'kill -9 ${PIDS[@]+"${PIDS[@]}"} 2> /dev/null; tidy_up' EXIT
ACCOUNTS=$(scaled 10000000 10000)
BASE=$(free_base_port)
PEERS="a=127.0.0.1:$BASE,b=127.0.0.1:$((BASE + 10)),c=127.0.0.1:$((BASE + 20))"

examples_classpath
compile_driver speed.LedgerImport "$EXAMPLES_CLASSPATH"
(umask 077 && head -c 32 /dev/urandom | base64 > "$WORK/secret")

# start NAME TASK...
start() {
  : > "$STATE/$1.out"
  java -Xmx3g -XX:+ExitOnOutOfMemoryError ${CONCORDAT_NODE_OPTIONS:-} "${DRIVER[@]}" "$WORK" "$PEERS" "$@" \
    >> "$STATE/$1.out" 2>> "$STATE/$1.log" &
  PIDS[$1]=$!
}

all_run() { for pid in "${PIDS[@]}"; do kill -0 "$pid" 2> /dev/null || return 1; done; }

# result NAME: waits for the line of its task
result() {
  local deadline=$((SECONDS + 1800))
  until grep '^{' "$STATE/$1.out"; do
    [ "$SECONDS" -lt "$deadline" ] && all_run || return 1
    sleep 0.2
  done
}

live_mib() { jcmd "${PIDS[$1]}" GC.class_histogram | awk '/^Total/ { printf "%d", $3 / 1048576 }'; }

await_quiet
start a import "$ACCOUNTS"
start b serve
start c serve
IMPORT=$(result a) || { expect "the import ends without a failure" false; finish null; }
expect "every account is imported" test "$(json imported <<< "$IMPORT")" = "$ACCOUNTS"

kill -9 "${PIDS[c]}"
wait "${PIDS[c]}" 2> /dev/null
BEGAN=$(date +%s%3N)
start c check "$ACCOUNTS" "$(json position <<< "$IMPORT")"
result c > /dev/null || { expect "the restarted program has the accounts" false; finish "$IMPORT"; }
RESTART=$(($(date +%s%3N) - BEGAN))

LIVE="[$(live_mib a),$(live_mib b),$(live_mib c)]"
expect "all programs still run" all_run
finish "$(jq -c --argjson live "$LIVE" --argjson restart "$RESTART" \
  '{accounts: .imported, firstRate: .rates[0], lastRate: .rates[9], rates, liveMiB: $live, restartSeconds: ($restart / 1000)}' <<< "$IMPORT")"
