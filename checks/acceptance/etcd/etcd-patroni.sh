#!/usr/bin/env bash
# Shows: Patroni fails over, and the death of Concordat's leader changes no role in PostgreSQL; needs `patroni` and PostgreSQL
# Scale: 1
#
# Patroni keeps two PostgreSQL servers on Concordat. The death of Concordat's leader changes no role; when the primary dies, the
# replica takes over with all rows; without a quorum of Concordat the primary steps down, and it returns with the quorum.
# Needs patroni and PostgreSQL (Debian: apt-get install patroni python3-etcd postgresql). As root it runs them as the user postgres.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/etcd.sh"
needs patroni psql curl
BIN=$(ls -d /usr/lib/postgresql/*/bin 2> /dev/null | sort -V | tail -n 1)
[ -x "$BIN/postgres" ] || { say "needs PostgreSQL's server in /usr/lib/postgresql"; exit 2; }
new_cluster c --set services=$SERVICES || exit 1
PORT=$(($(free_base_port) + 60))
PG="$WORK/pg"
mkdir "$PG"
AS_USER=()
if [ "$(id -u)" = 0 ]; then
  chmod 711 "$WORK" && chown postgres "$PG" && AS_USER=(setpriv --reuid postgres --regid postgres --init-groups env "HOME=$PG")
fi

PATRONI=()
start() {
  cat > "$PG/$1.yml" <<YAML
scope: acceptance
name: pg$1
restapi: {listen: "127.0.0.1:$((PORT + $1))", connect_address: "127.0.0.1:$((PORT + $1))"}
etcd3: {hosts: "$(endpoints c | sed 's|http://||g')"}
bootstrap:
  dcs: {ttl: 20, loop_wait: 3, retry_timeout: 5, postgresql: {use_pg_rewind: true}}
  initdb: [data-checksums, no-sync]
  pg_hba: ["local all all trust", "host all all 127.0.0.1/32 trust", "host replication all 127.0.0.1/32 trust"]
postgresql:
  listen: 127.0.0.1:$((PORT + 2 + $1))
  connect_address: 127.0.0.1:$((PORT + 2 + $1))
  data_dir: $PG/data$1
  bin_dir: $BIN
  pgpass: $PG/pass$1
  authentication: {superuser: {username: postgres, password: test}, replication: {username: copy, password: test}}
  parameters: {unix_socket_directories: "$PG", shared_buffers: 16MB, fsync: "off"}
watchdog: {mode: "off"}
YAML
  (cd "$PG" && exec ${AS_USER[@]+"${AS_USER[@]}"} patroni "$PG/$1.yml") >> "$STATE/patroni-$1.log" 2>&1 &
  PATRONI[$1]=$!
}
crash() {
  kill -9 "${PATRONI[$1]:-}" 2> /dev/null
  [ -f "$PG/data$1/postmaster.pid" ] && kill -QUIT "$(head -n 1 "$PG/data$1/postmaster.pid")" 2> /dev/null
}
trap 'crash 0; crash 1; tidy_up' EXIT
is() { curl -sf -m 3 -o /dev/null "http://127.0.0.1:$((PORT + $1))/$2"; }
sql() { psql -qAt -h 127.0.0.1 -p $((PORT + 2 + $1)) -U postgres -c "$2"; }
has_rows() { [ "$(sql "$1" 'select count(*) from items')" = 1000 ]; }
is_read_only() { [ "$(sql "$1" 'select pg_is_in_recovery()')" != f ]; }
keeps_roles() {
  for _ in $(seq 30); do is 0 primary && is 1 replica && sleep 1 || return 1; done
  ! grep -qi demot "$STATE/patroni-0.log"
}

start 0
within 90 is 0 primary || { say "pg0 did not become the primary"; exit 1; }
start 1
within 90 is 1 replica || { say "pg1 did not become a replica"; exit 1; }
sql 0 'create table items as select generate_series(1, 1000)'
expect "the replica has the rows" within 30 has_rows 1

kill -9 "$(cat "$WORK/c/node-$(leader_of "$WORK/c")/pid")"
expect "for 30 s after the death of Concordat's leader no role changes" keeps_roles
"$CONCORDAT" cluster up "$WORK/c" > /dev/null

crash 0
BEGAN=$SECONDS
expect "the replica becomes the primary" within 40 is 1 primary
FAILOVER=$((SECONDS - BEGAN))
expect "it has all rows" has_rows 1
start 0
expect "the old primary returns as a replica" within 90 is 0 replica

kill -9 "$(cat "$WORK/c/node-1/pid")" "$(cat "$WORK/c/node-2/pid")"
BEGAN=$SECONDS
expect "without a quorum the primary steps down within its ttl" within 20 is_read_only 1
STEP_DOWN=$((SECONDS - BEGAN))
"$CONCORDAT" cluster up "$WORK/c" > /dev/null
BEGAN=$SECONDS
any_primary() { is 0 primary || is 1 primary; }
expect "with the quorum there is a primary again" within 40 any_primary
finish "{\"failoverSeconds\":$FAILOVER,\"stepDownSeconds\":$STEP_DOWN,\"returnSeconds\":$((SECONDS - BEGAN))}"
