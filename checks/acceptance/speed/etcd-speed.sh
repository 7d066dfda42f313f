#!/usr/bin/env bash
# Shows: puts and reads through jetcd, compared with a real etcd; needs `etcd`
# Scale: 1
#
# Puts and reads through jetcd, on three members of etcd and then on three Raft nodes, all on this machine. Each starts cold and gets
# nine passes (times the scale); a figure is the median of the last three. It fails if a call fails, never because of a rate.
# Needs the program etcd (Debian: apt-get install etcd-server).
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/etcd.sh"
needs etcd curl
build_etcd_tests
MEMBERS=()
trap 'kill -9 ${MEMBERS[@]+"${MEMBERS[@]}"} 2> /dev/null; tidy_up' EXIT

# measure NAME URLS
measure() {
  within 30 curl -f "${2%%,*}/health" || exit 1
  step "$1" java -Xmx1g -cp "$ETCD_TEST_CLASSPATH" io.concordat.etcd.JetcdLoad "$2" "$(scaled 9 3)" 3 2> "$STATE/$1.log" || exit 1
  expect "$1 answers every call" jq -se 'all(.perSecond > 0 and .failed == 0)' "$STATE/$1"
}

await_quiet
PORT=$(free_base_port)
url() { echo "http://127.0.0.1:$((PORT + $1))"; }
for i in 1 2 3; do
  etcd --name "m$i" --data-dir "$WORK/etcd-$i" --listen-client-urls "$(url "$i")" --advertise-client-urls "$(url "$i")" \
    --listen-peer-urls "$(url "1$i")" --initial-advertise-peer-urls "$(url "1$i")" \
    --initial-cluster "m1=$(url 11),m2=$(url 12),m3=$(url 13)" > "$STATE/etcd-$i.log" 2>&1 &
  MEMBERS+=($!)
done
measure etcd "$(url 1),$(url 2),$(url 3)"
VERSION=$(curl -s "$(url 1)/version" | json etcdserver)
kill -9 "${MEMBERS[@]}"
wait "${MEMBERS[@]}" 2> /dev/null
MEMBERS=()

new_cluster c --set services=$SERVICES || exit 1
measure concordat "$(endpoints c)"
finish "$(jq -nc --arg version "$VERSION" --slurpfile theirs "$STATE/etcd" --slurpfile ours "$STATE/concordat" '
  def warm: group_by([.load, .outstanding]) | map(.[-3:] | sort_by(.perSecond) | .[1]);
  {etcd: $version, points: ([($ours | warm), ($theirs | warm)] | transpose | map(.[1] as $etcd | .[0]
    | {load, outstanding, perSecond, etcd: $etcd.perSecond, ratio: ((.perSecond / $etcd.perSecond * 100 | round) / 100),
       clientCpuMicros, clientCpuMicrosAtEtcd: $etcd.clientCpuMicros}))}')"
