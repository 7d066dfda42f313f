#!/usr/bin/env bash
# Shows: metrics, log and status page name the causes of nine incidents, without monitoring code in the machine, and show no data
# Scale: 1
#
# Three Raft processes host a shop in the heap and on disk. An incident is named if the series that has grown most is its cause.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
needs curl
program_classpath
BASE=$(free_base_port)
"$CONCORDAT" init "$WORK/c" --base-port "$BASE" --set groups=shop,warehouse --set http.enabled=true --set jvm.heap=1GiB > /dev/null || exit 1
compile_driver incidents.ShopMember
for member in 1 2 3; do start_program "$member" "$STATE/member-$member" 1200m "$WORK/c" "$member"; done
compile_driver incidents.Incidents
for member in 1 2 3; do result "$member" > /dev/null || exit 1; done
step causes java -XX:TieredStopAtLevel=1 "${DRIVER[@]}" "$WORK/c" "$BASE" || exit 1
for port in $((BASE + 2)) $((BASE + 12)) $((BASE + 22)); do
  curl -sf "http://127.0.0.1:$port/metrics" "http://127.0.0.1:$port/page.json" || exit 1
done > "$STATE/pages"

for incident in leak-shop leak-warehouse declined flood growing timers saturated scan cache stall; do
  line=$(grep "^$incident " "$STATE/causes")
  expect "$incident: the cause is ${line#* * * * }" test "$(cut -d' ' -f4 <<< "$line")" = true
done
SHARE=$(awk '$1 == "saturated" { printf "%.2f", $2 / $3 }' "$STATE/causes")
expect "queries make the thread busy: $SHARE" jq -ne "$SHARE > 0.8"
expect "the log names the slow query" grep -qF 'query(Report) of client batch took' "$STATE"/member-*.log
expect "the page names the store" grep -qF '"call":"store.write"' "$STATE/pages"
expect "no data is shown" test -z "$(grep -lE 'private-customer|(cart|order|file)-[0-9]' "$STATE/pages" "$STATE"/member-*.log)"
finish "{\"busyShare\":$SHARE}"
