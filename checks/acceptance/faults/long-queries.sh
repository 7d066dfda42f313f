#!/usr/bin/env bash
# Shows: under PBFT, the long scans of a read-only key stop no write, even with one member down or lying
# Scale: 1
#
# Four processes keep their state on disk, and take 100 writes a second. Each phase has 4 rounds. In a round, one report
# times out after 6 s, and one takes 5.5 s. The lying member answers reports at once, with a false sum.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
needs curl
program_classpath
spare_few_cores
ROUNDS=$(scaled 4 1)
BASE=$(free_base_port)
"$CONCORDAT" init "$WORK/c" --protocol pbft --base-port "$BASE" --group books --set http.enabled=true \
  --set pbft.rotation-interval=off > /dev/null || exit 1
compile_driver reports.ReportLoad
LOAD=("${DRIVER[@]}")
compile_driver reports.Books

start() { start_program "$1" "$STATE/member-$1" 1g "$WORK/c/node-$1" "$2"; }
ready() { for member in "${!PIDS[@]}"; do curl -sf -m 10 -o /dev/null "http://127.0.0.1:$((BASE + 10 * member - 8))/readyz" && echo "$member"; done; }
status() { "$CONCORDAT" status --cluster "$WORK/c" --group books -o json | jq -sc "map(select(.group == \"books\")) | $1"; }

# phase NAME KIND: KIND is none, scan or sleep
phase() {
  local figures unready=0 reports=$ROUNDS
  [ "$2" = none ] && reports=0
  echo "$1 $2 $ROUNDS" >&3
  until figures=$(grep "^{.phase.:.$1.,.*}" "$STATE/phases"); do
    kill -0 "$LOAD_PID" 2> /dev/null || { say "the load has failed: see $STATE/load.log"; exit 7; }
    [ "$(ready | wc -l)" = "${#PIDS[@]}" ] || unready=$((unready + 1))
    sleep 1
  done
  expect "no write fails, and the reports are right: $figures" \
    jq -e ".failed == 0 and .rightReports == $reports and .timedOutReports == $reports" <<< "$figures"
  expect "$1: all members stay ready" test "$unready" = 0
}

for member in 1 2 3 4; do start "$member" honest; done
reaches 4 ready || exit 1
: > "$STATE/phases"
exec 3> >(exec java ${BENCH_OPTIONS:-} "${LOAD[@]}" "$WORK/c" >> "$STATE/phases" 2> "$STATE/load.log")
LOAD_PID=$!
echo "warm-up none 1" >&3
reaches 1 cat "$STATE/phases" || exit 1
VIEW=$(status 'map(.view) | max')
BACKUP=$(status 'map(select(.role == "backup").node) | max')
phase alone none
phase scans scan
phase sleeping sleep
signal_programs TERM "$BACKUP"
phase down scan
start "$BACKUP" lying
reaches 4 ready || exit 1
phase lying scan
expect "the view is still $VIEW" test "$(status 'map(.view) | max')" -eq "$VIEW"
finish "$(jq -sc '.[1:]' "$STATE/phases")"
