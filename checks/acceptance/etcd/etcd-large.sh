#!/usr/bin/env bash
# Shows: a node with the default heap survives very large numbers and sizes of requests, responses, watchers and keys, even on all its ports at once; needs `node`
# Scale: 1
#
# Ten times the loads that once ended a node, against one node with the default heap. Each call is answered or refused, and the node
# runs out of no memory. The scale multiplies the numbers. Needs Node.js. PARTS chooses among:
#   etcd   4,500 puts of 1 MB at once, 30 reads of 100 MB, a delete of 100 MB under 5,300 watchers that do not read, a store that is
#          full of empty values, and 2,000 requests that never end
#   ports  the same puts to a store of 100 MB, while 350 native clients do not finish a request of 1.5 MB, 350 do not read their
#          replies, and 1,050 do not read the metrics
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/etcd.sh"
needs node curl
ulimit -n "$(ulimit -Hn)"
program_classpath
compile_driver etcd.PortFlood

# clients NAME STAGE...
clients() {
  expect "the clients of $1 come to their end" step "$1" timeout 900 node "$ROOT/checks/acceptance/etcd/etcd-large.js" "${URL##*:}" "$SCALE" "${@:2}"
  expect "no answer is wrong" jq -e '.wrong == []' "$STATE/$1"
}

part_etcd() { clients etcd bulkLoad fill largeReads largeDelete fullOfSmallKeys halfRequests; }

has_slow_readers() { "$CONCORDAT" status --cluster "$WORK/ports" -o json | jq -es 'any(.slowReaders > 0)'; }

part_ports() {
  clients fill fill
  mkfifo "$WORK/go"
  java -Xmx2g "${DRIVER[@]}" "$WORK/ports" "$SCALE" < "$WORK/go" > "$STATE/flood" &
  local flood=$!
  exec 3> "$WORK/go"
  until grep -q connected "$STATE/flood"; do kill -0 "$flood" && sleep 0.5 || exit 1; done
  echo >&3
  clients bulk bulkLoad
  # A client is cut off when the node has no room for its replies, or 30 s after the kernel's buffer for it has filled.
  expect "clients that do not read are disconnected" within 180 has_slow_readers
  clients bulk-again bulkLoad
  exec 3>&-
  expect "the flood comes to its end" wait "$flood"
  "$CONCORDAT" status --cluster "$WORK/ports" -o json > "$STATE/status"
  tail -n 1 "$STATE/flood" | jq -c --slurpfile etcd "$STATE/bulk" --slurpfile status "$STATE/status" \
    '. + {etcd: $etcd[0].bulkLoad} + ($status[0] | {framesWithoutRoom, slowReaders})' > "$STATE/ports"
  expect "requests without room are refused as BUSY" jq -e '.refusedBUSY > 0' "$STATE/ports"
  expect "a correct client is served meanwhile" jq -e '.correctWrites > 0 and (keys | any(startswith("wrong")) | not)' "$STATE/ports"
}

FIGURES={}
for part in ${PARTS:-etcd ports}; do
  new_cluster "$part" --nodes 1 --set services=$SERVICES --set http.enabled=true || exit 1
  URL=$(endpoints "$part")
  within 30 curl -f "$URL/health" || exit 1
  "part_$part"
  expect "the node still serves" within 10 curl -f "$URL/health"
  cp "$WORK/$part/node-1/node.log" "$STATE/$part.log"
  expect "its log has no error" test "$(grep -c -E 'OutOf\w*Memory|ERROR' "$STATE/$part.log")" = 0
  "$CONCORDAT" cluster down "$WORK/$part" > /dev/null
  FIGURES=$(jq -c --arg part "$part" --slurpfile seen "$STATE/$part" '.[$part] = $seen[0]' <<< "$FIGURES")
done
finish "$FIGURES"
