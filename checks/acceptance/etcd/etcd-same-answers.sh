#!/usr/bin/env bash
# Shows: a real etcd and Concordat give equal answers and watch events to 10,000 random requests; needs `etcd`
# Scale: 1
#
# 10,000 random requests (times the scale) go to a real etcd and to a follower of Concordat: answers and watch events are equal,
# but for what CompareWithEtcd leaves out. SEED chooses them. Needs the program etcd (Debian: apt-get install etcd-server).
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/etcd.sh"
needs etcd curl
build_etcd_tests
new_cluster c --set services=$SERVICES || exit 1
OURS=$(endpoints c | cut -d, -f$(($(leader_of "$WORK/c") % 3 + 1)))
PORT=$(($(free_base_port) + 60))
THEIRS=http://127.0.0.1:$PORT
PEER=http://127.0.0.1:$((PORT + 1))
etcd --data-dir "$WORK/etcd" --listen-client-urls "$THEIRS" --advertise-client-urls "$THEIRS" --listen-peer-urls "$PEER" \
  --initial-advertise-peer-urls "$PEER" --initial-cluster "default=$PEER" > "$STATE/etcd.log" 2>&1 &
ETCD=$!
trap 'kill "$ETCD" 2> /dev/null; tidy_up' EXIT
within 30 curl -f "$THEIRS/health" && within 30 curl -f "$OURS/health" || exit 1

SEED=${SEED:-1}
step result java -cp "$ETCD_TEST_CLASSPATH" io.concordat.etcd.CompareWithEtcd "$PORT" "${OURS##*:}" "$SEED" "$(scaled 10000 500)" || exit 1
RESULT=$(tail -n 1 "$STATE/result")
expect "no difference with seed $SEED" test "$(json differences <<< "$RESULT")" = 0
step users java -cp "$ETCD_TEST_CLASSPATH" io.concordat.etcd.CompareUsersWithEtcd "$PORT" "${OURS##*:}" "$SEED" "$(scaled 3000 300)" || exit 1
expect "no difference in users and roles with seed $SEED" test "$(tail -n 1 "$STATE/users" | json differences)" = 0
finish "$(jq -c --arg etcd "$(curl -s "$THEIRS/version" | json etcdserver)" '.etcd = $etcd' <<< "$RESULT")"
