#!/usr/bin/env bash
# Shows: three programs with 3 GiB of heap each import 10,000,000 accounts without a failure, and two restart; needs 10 GB
# Scale: 1
#
# The programs form their cluster, and set only limits.state-bytes. One imports the accounts with submitAll. It is stopped in an
# orderly way at once, and another one is killed after a quiet minute. A restart lasts until the program is ready and answers for the last
# account from its own state. RELEASE=DIR runs the same programs on the libraries of another built clone.
#
# The rates are those of the first and the
# last tenth: at full scale, up to one million and up to ten million. The first includes the warm-up, so all ten are reported too.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
needs jcmd
ACCOUNTS=$(scaled 10000000 10000)
BASE=$(free_base_port)
PEERS="a=127.0.0.1:$BASE,b=127.0.0.1:$((BASE + 10)),c=127.0.0.1:$((BASE + 20))"

if [ -n "${RELEASE:-}" ]; then
  EXAMPLES_CLASSPATH=$(cat "$RELEASE/cli/target/launch/classpath"):$(cat "$RELEASE/examples/target/classpath") || exit 1
else
  examples_classpath
fi
compile_driver speed.LedgerImport "$EXAMPLES_CLASSPATH"
(umask 077 && head -c 32 /dev/urandom | base64 > "$WORK/secret")

# start NAME TASK...
start() { start_program "$1" "$STATE/$1" 3g "$WORK" "$PEERS" "$@"; }

live_mib() { jcmd "${PIDS[$1]}" GC.class_histogram | awk '/^Total/ { printf "%d", $3 / 1048576 }'; }

await_quiet
start a import "$ACCOUNTS"
start b serve
start c serve
IMPORT=$(result a) || { expect "the import ends without a failure" false; finish null; }
expect "every account is imported" test "$(json imported <<< "$IMPORT")" = "$ACCOUNTS"

# restart NAME: sets RESTART to its milliseconds
restart() {
  local began
  began=$(date +%s%3N)
  start "$1" check "$ACCOUNTS" "$(json position <<< "$IMPORT")"
  result "$1" > /dev/null || { expect "the restarted program $1 has the accounts" false; finish "$IMPORT"; }
  RESTART=$(($(date +%s%3N) - began))
}

IMPORTED=$(date +%s%3N)
signal_programs TERM a
STOP=$(($(date +%s%3N) - IMPORTED))

# The snapshots of the other two would take the cores from a restart, so that waits for the end of the minute too.
sleep $((STOP < 60000 ? 60 - STOP / 1000 : 0))
kill_programs c
restart c
AFTER_CRASH=$RESTART
restart a

LIVE="[$(live_mib a),$(live_mib b),$(live_mib c)]"
expect "all programs still run" all_run
finish "$(jq -c --argjson live "$LIVE" --argjson crash "$AFTER_CRASH" --argjson stop "$STOP" --argjson restart "$RESTART" \
  '{accounts: .imported, firstRate: .rates[0], lastRate: .rates[9], rates, liveMiB: $live,
    restartSeconds: ($crash / 1000), stopSeconds: ($stop / 1000), restartAfterStopSeconds: ($restart / 1000)}' <<< "$IMPORT")"
