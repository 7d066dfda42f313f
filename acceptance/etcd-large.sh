#!/usr/bin/env bash
# Ten times the loads that once ended a node, against one node with the default heap: 4,500 puts of 1 MB at once, 30 reads of 100 MB,
# a delete of 100 MB under 5,300 watchers that do not read, a store that is full of empty values, and 2,000 requests that never end.
# Each call is answered or refused, and the node runs out of no memory. The scale multiplies the numbers. Needs Node.js.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/etcd.sh"
needs node curl
new_cluster c --nodes 1 --set services=$SERVICES || exit 1
URL=$(endpoints c)
within 30 curl -f "$URL/health" || exit 1
ulimit -n "$(ulimit -Hn)"

expect "the clients come to their end" step result timeout 900 node "$ROOT/acceptance/etcd-large.js" "${URL##*:}" "$SCALE"
cp "$WORK/c/node-1/node.log" "$STATE/"
expect "no answer is wrong" jq -e '.wrong == []' "$STATE/result"
expect "the node still serves" within 10 curl -f "$URL/health"
expect "its log has no error" test "$(grep -c -E 'OutOf\w*Memory|ERROR' "$STATE/node.log")" = 0
finish "$(cat "$STATE/result")"
