#!/usr/bin/env bash
# The steps of docs/use/etcd.md with etcdctl: make-mirror copies a real etcd and follows its changes, and a saved snapshot is loaded
# into another cluster. Needs etcd and etcdctl (Debian: apt-get install etcd-server etcd-client).
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/etcd.sh"
needs etcd etcdctl curl
new_cluster c --set services=$SERVICES && new_cluster restored --nodes 1 --set services=etcd || exit 1
NEW=$(endpoints c | cut -d, -f1)
PORT=$(($(free_base_port) + 60))
OLD=http://127.0.0.1:$PORT
PEER=http://127.0.0.1:$((PORT + 1))
etcd --data-dir "$WORK/etcd" --listen-client-urls "$OLD" --advertise-client-urls "$OLD" --listen-peer-urls "$PEER" \
  --initial-advertise-peer-urls "$PEER" --initial-cluster "default=$PEER" > "$STATE/etcd.log" 2>&1 &
STARTED=($!)
trap 'kill "${STARTED[@]}" 2> /dev/null; tidy_up' EXIT
within 30 curl -f "$OLD/health" && within 30 curl -f "$NEW/health" || exit 1
at() { etcdctl --endpoints "$@"; }
equal() { [ "$(at "$1" get --prefix '' | cksum)" = "$(at "$2" get --prefix '' | cksum)" ]; }

for i in $(seq 100); do at "$OLD" put "/app/$i" "value $i" > /dev/null; done
head -c 1000000 /dev/zero | tr '\0' x | at "$OLD" put /app/large > /dev/null
etcdctl --endpoints "$OLD" make-mirror "$NEW" > "$STATE/mirror.log" 2>&1 &
STARTED+=($!)
expect "the keys are copied" within 60 equal "$OLD" "$NEW"
at "$OLD" del --prefix /app/1 > /dev/null
at "$OLD" put /app/2 changed > /dev/null
expect "changes follow" within 30 equal "$OLD" "$NEW"

expect "a snapshot is saved" at "$NEW" snapshot save "$WORK/keys.db"
head -c -32 "$WORK/keys.db" | grep . | while read -r call body; do
  curl -sSf -o /dev/null "$(endpoints restored)/v3/$call" -d @- <<< "$body"
done
expect "it restores the keys" equal "$OLD" "$(endpoints restored)"
expect "a command runs under a lock" at "$NEW" lock job true
expect "the member list leads to healthy endpoints" at "$NEW" endpoint health --cluster
expect "all have the same hash" test "$(at "$NEW" endpoint hashkv --cluster | awk '{ print $2 }' | sort -u | wc -l)" = 1
finish "{\"keys\":$(at "$NEW" get --prefix '' --keys-only | grep -c .)}"
