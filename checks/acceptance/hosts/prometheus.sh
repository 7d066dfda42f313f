#!/usr/bin/env bash
# Shows: a Prometheus server sees a change of leader; needs `prometheus`
# Scale: 1
#
# A Prometheus server scrapes three nodes while the leader is killed: its query results show the change of leader, the lag and
# the duration of synced writes. Needs the program prometheus (Debian: apt-get install prometheus).
. "$(dirname "$0")/../lib/lib.sh"
needs prometheus curl
new_cluster c --nodes 3 --set http.enabled=true || exit 1
DIR="$WORK/c"
PORT=$(($(free_base_port) + 60))
TARGETS=$(sed -n 's/^peer-port *= *//p' "$DIR/cluster.toml" | awk '{ printf "%s\"127.0.0.1:%d\"", (NR > 1 ? "," : ""), $1 + 2 }')
printf 'global: {scrape_interval: 1s}\nscrape_configs:\n- job_name: concordat\n  static_configs: [{targets: [%s]}]\n' "$TARGETS" \
  > "$WORK/prometheus.yml"
prometheus --config.file="$WORK/prometheus.yml" --storage.tsdb.path="$WORK/tsdb" --web.listen-address="127.0.0.1:$PORT" \
  > "$WORK/prometheus.log" 2>&1 &
PROMETHEUS=$!
trap 'kill "$PROMETHEUS" 2> /dev/null; tidy_up' EXIT

# ask QUERY: the values of the result, one on each line
ask() {
  curl -sG "http://127.0.0.1:$PORT/api/v1/query" --data-urlencode "query=$1" | grep -oE '"value":\[[^]]*\]' | grep -oE '"[0-9.e+-]+"\]' | tr -d '"]'
}

# until_is EXPECTED QUERY: waits up to 30 s
until_is() {
  for _ in $(seq 60); do [ "$(ask "$2" | head -n 1)" = "$1" ] && return 0; sleep 0.5; done
  say "$2 is $(ask "$2")"
  return 1
}

load() { for _ in $(seq 20); do "$CONCORDAT" counter add hits --cluster "$DIR" --timeout 20s > /dev/null || return 1; done; }

expect "the cluster serves" load
expect "three nodes are scraped" until_is 3 'count(concordat_ready{group="main"} == 1)'
expect "one of them leads" until_is 1 'sum(concordat_leader{group="main"})'
BEFORE=$(ask 'max(concordat_term{group="main"})')
LEADER=$("$CONCORDAT" status --cluster "$DIR" -o json | grep '"role":"leader"' | json node)
kill -9 "$(cat "$DIR/node-$LEADER/pid")"
expect "the cluster serves without node $LEADER" load
expect "another node leads" until_is 1 'sum(concordat_leader{group="main"} * on(instance) up)'
expect "two nodes are up" until_is 2 'sum(up)'
AFTER=$(ask 'max(concordat_term{group="main"})')
expect "the term has grown from $BEFORE to $AFTER" test "$AFTER" -gt "$BEFORE"
LAG=$(ask 'max(concordat_lag_batches{group="main"})')
SYNC=$(ask 'max(concordat_sync_seconds)')
expect "lag and sync time are known: $LAG batches, $SYNC s" test -n "$LAG" -a -n "$SYNC"
finish "{\"termBefore\":$BEFORE,\"termAfter\":$AFTER,\"lagBatches\":$LAG,\"syncSeconds\":$SYNC}"
