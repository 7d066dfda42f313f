#!/usr/bin/env bash
# Shows: `etcdctl` copies the keys of a real etcd to Concordat, and `restore` reads the snapshots of both; needs `etcd` and `etcdctl`
# Scale: 1
#
# The steps of docs/use/etcd.md with etcdctl: make-mirror copies a real etcd and follows its changes, and the snapshots of both
# are restored. Needs etcd and etcdctl (Debian: apt-get install etcd-server etcd-client).
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/etcd.sh"
needs etcd etcdctl curl
new_cluster c --set services=$SERVICES || exit 1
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

# restores NAME URL: its keys come back with their revisions, versions and leases
restores() {
  local dir=$WORK/$1 keys='.kvs | sort_by(.key)'
  at "$2" put --lease "$(at "$2" lease grant 600 | awk '{ print $2 }')" /leased x > /dev/null && at "$2" snapshot save "$dir.db" \
    && "$CONCORDAT" restore "$dir.db" "$dir" --nodes 1 --base-port "$(free_base_port)" || return 1
  CLUSTERS+=("$dir")
  "$CONCORDAT" cluster up "$dir" && within 30 curl -f "$(endpoints "$1")/health" \
    && [ "$(at "$2" get --prefix '' -w json | jq -c "$keys")" = "$(at "$(endpoints "$1")" get --prefix '' -w json | jq -c "$keys")" ] \
    && at "$(endpoints "$1")" lease list | grep -q 'found 1 leases' && at "$(endpoints "$1")" put /new x
}
kill "${STARTED[1]}"
expect "Concordat's snapshot is restored" restores ours "$NEW"
"$CONCORDAT" cluster down "$WORK/ours" > /dev/null
for command in "user add root:secret" "user grant-role root root" "role add shop" "role grant-permission shop --prefix read /app/" \
  "user add shop:word" "user grant-role shop shop" "auth enable"; do
  at "$OLD" $command > /dev/null || exit 1
done
ETCDCTL_USER=root:secret expect "etcd's snapshot is restored" restores theirs "$OLD"
as_shop() { at "$(endpoints theirs)" --user shop:word "$@" 2>&1; }
expect "a user of etcd keeps its password" grep -q changed <(as_shop get /app/2)
expect "and gets no further right" grep -q 'permission denied' <(as_shop put /app/2 again)
head -c -512 "$WORK/theirs.db" > "$WORK/short.db"
"$CONCORDAT" restore "$WORK/short.db" "$WORK/short"
expect "a snapshot that was cut short is refused" test $? = 7 -a ! -e "$WORK/short"
expect "a command runs under a lock" at "$NEW" lock job true
expect "the member list leads to healthy endpoints" at "$NEW" endpoint health --cluster
expect "all have the same hash" test "$(at "$NEW" endpoint hashkv --cluster | awk '{ print $2 }' | sort -u | wc -l)" = 1
finish "{\"keys\":$(at "$NEW" get --prefix '' --keys-only | grep -c .)}"
