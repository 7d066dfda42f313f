#!/usr/bin/env bash
# Shows: nodes of release 0.15 are upgraded one by one, and no command fails; needs the git history or `RELEASE_HOME`
# Scale: 1
#
# The nodes of a release are replaced by this build one by one, and `upgrade` follows. A bench of the release and one of
# this build run meanwhile: no command fails. The release is built from the history, unless RELEASE_HOME names a
# checkout or an unpacked archive of it.
#   [RELEASE_HOME=DIR] [PROTOCOLS="raft pbft"] checks/acceptance/run rolling-upgrade
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/changes.sh"
WARMUP=$(scaled 10 2)
RELEASE=0.15
if [ -z "${RELEASE_HOME:-}" ]; then
  needs git mvn
  RELEASE_HOME="$WORK/release"
  mkdir "$RELEASE_HOME" && git -C "$ROOT" archive 667c76e51 | tar xf - -C "$RELEASE_HOME" || exit 2
fi
old() { env -u CONCORDAT_CLASSPATH "$RELEASE_HOME/bin/concordat" "$@"; }
old --version >&2 || exit 1
version=$("$CONCORDAT" --version -o json) || exit 1
THIS=$(json version <<< "$version")
NEWEST=$(json newestRevision <<< "$version")

# Short benches follow each other, so that each reads its counters back.
old_load() {
  while [ ! -f "$WORK/over" ]; do
    CONCORDAT_JAVA_OPTIONS=${BENCH_OPTIONS:-} old bench --cluster "$DIR" --service counter --outstanding 8 --rate "${RATE:-0}" \
      --warmup 0s --duration 15s --timeout 30s -o json >> "$STATE/$1-old.bench" || return 1
  done
}
is_ready() { c status | jq -se --argjson node "$1" 'any(.node == $node and .ready == true)' > /dev/null; }
is_refused() {
  "$@"
  [ $? = 8 ]
}
all_whole() { jq -se 'length > 0 and all(.acknowledged == .readBack and .failed == 0 and .unknown == 0)' "$1"; }
# runs NODE RELEASE: 0.15 also stands for 0.15.0
runs() {
  c member ls | jq -se --argjson node "$1" --arg release "$2." 'any(.node == $node and (.release + "." | startswith($release)))' > /dev/null
}
all_in_newest_revision() { c status | jq -se --argjson newest "$NEWEST" 'all(.revision == $newest)' > /dev/null; }

# restart NODE RELEASE PROGRAM
restart() {
  stop_node "$1"
  expect "$protocol: node $1 starts with $2" "$3" cluster up "$DIR"
  expect "$protocol: node $1 is ready" soon is_ready "$1"
  expect "$protocol: member ls shows $2 for node $1" runs "$1" "$2"
}

# Only node 1 still runs the release.
while_mixed() {
  expect "$protocol: the upgrade is held back" is_refused c upgrade --dry-run
  expect "$protocol: a client is added" c client add --name mixed --all
  expect "$protocol: a setting changes" c config set limits.name-bytes 1KiB
  expect "$protocol: the release changes a setting" old config unset limits.name-bytes --cluster "$DIR" --timeout 60s
  expect "$protocol: snapshots are saved" c snapshot save --all
  restart 2 "$RELEASE" old
  restart 2 "$THIS" "$CONCORDAT"
}

for protocol in ${PROTOCOLS:-raft pbft}; do
  nodes=3
  [ "$protocol" = pbft ] && nodes=4
  DIR="$WORK/$protocol"
  old init "$DIR" --protocol "$protocol" --base-port "$(free_base_port)" > /dev/null || exit 1
  CLUSTERS+=("$DIR")
  old cluster up "$DIR" > /dev/null || exit 1
  fence=$(old lock acquire kept --ttl 10m --cluster "$DIR" --timeout 30s -o json | json fence)
  begin_load "$protocol"
  old_load "$protocol" &
  OLD_LOAD=$!

  for node in $(seq $nodes -1 1); do
    [ "$node" = 1 ] && while_mixed
    restart "$node" "$THIS" "$CONCORDAT"
  done
  if [ "$protocol" = raft ]; then
    expect "$protocol: upgrade" c upgrade
  else
    expect "$protocol: the release's program upgrades too" old upgrade --cluster "$DIR" --timeout 60s
  fi
  expect "$protocol: all nodes run engine revision $NEWEST" soon all_in_newest_revision

  end_load "$protocol" 1
  expect "$protocol: the benches of the release end with 0" wait "$OLD_LOAD"
  expect "$protocol: none of their commands has failed" all_whole "$STATE/$protocol-old.bench"
  expect "$protocol: the lock has its fence $fence" test "$(c lock info kept | json fence)" = "${fence:-none}"

  mkdir "$WORK/$protocol-client" && cp -p "$DIR/client.toml" "$DIR/cluster.toml" "$WORK/$protocol-client"
  expect "$protocol: a key is rotated" c member rotate-key 1
  expect "$protocol: the release's client works after that" old counter add after --cluster "$WORK/$protocol-client" --timeout 30s
  end_cluster "$protocol" $nodes
  expect "$protocol: the release refuses an upgraded directory" \
    is_refused timeout 60 env -u CONCORDAT_CLASSPATH "$RELEASE_HOME/bin/concordat" node "$DIR/node-2"
done
finish "{\"release\":\"$RELEASE\",$FIGURES}"
