#!/usr/bin/env bash
# The nodes of a release are replaced by this build one by one, and `upgrade` follows. A bench of the release and one of
# this build run meanwhile: no command fails. The release is built from the history, unless RELEASE_HOME names a checkout.
#   [RELEASE=067ddcb0] [PROTOCOLS="raft pbft"] acceptance/rolling-upgrade.sh [SCALE]
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/changes.sh"
WARMUP=$(scaled 10 2)
RELEASE=${RELEASE:-067ddcb0}
if [ -z "${RELEASE_HOME:-}" ]; then
  needs git mvn
  RELEASE_HOME="$WORK/release"
  mkdir "$RELEASE_HOME" && git -C "$ROOT" archive "$RELEASE" | tar xf - -C "$RELEASE_HOME" || exit 2
fi
old() { env -u CONCORDAT_CLASSPATH "$RELEASE_HOME/bin/concordat" "$@"; }
old --version >&2 || exit 1

# The bench of the release cannot be ended, so short ones follow each other.
old_load() {
  while [ ! -f "$WORK/over" ]; do
    old bench --cluster "$DIR" --service counter --outstanding 8 --warmup 0s --duration 15s --timeout 30s -o json \
      >> "$STATE/$1-old.bench" || return 1
  done
}
is_ready() { c status | jq -se --argjson node "$1" 'any(.node == $node and .ready == true)' > /dev/null; }
is_refused() {
  c upgrade
  [ $? = 8 ]
}
all_whole() { jq -se 'length > 0 and all(.acknowledged == .readBack and .failed == 0 and .unknown == 0)' "$1"; }

for protocol in ${PROTOCOLS:-raft pbft}; do
  nodes=3
  [ "$protocol" = pbft ] && nodes=4
  DIR="$WORK/$protocol"
  old init "$DIR" --protocol "$protocol" --base-port "$(free_base_port)" > /dev/null || exit 1
  CLUSTERS+=("$DIR")
  old cluster up "$DIR" > /dev/null || exit 1
  fence=$(old lock acquire kept --ttl 10m --cluster "$DIR" -o json | json fence)
  begin_load "$protocol"
  old_load "$protocol" &
  OLD_LOAD=$!

  for node in $(seq $nodes -1 1); do
    [ "$node" = 1 ] && expect "$protocol: upgrade is refused while node 1 runs the release" is_refused
    stop_node "$node"
    expect "$protocol: node $node starts with this build" "$CONCORDAT" cluster up "$DIR"
    expect "$protocol: node $node is ready" soon is_ready "$node"
    sleep 2
  done
  expect "$protocol: upgrade" c upgrade

  end_load "$protocol" 1
  expect "$protocol: the benches of the release end with 0" wait "$OLD_LOAD"
  expect "$protocol: none of their commands has failed" all_whole "$STATE/$protocol-old.bench"
  expect "$protocol: the lock has its fence $fence" test "$(c lock info kept | json fence)" = "${fence:-none}"

  mkdir "$WORK/$protocol-client" && cp -p "$DIR/client.toml" "$WORK/$protocol-client"
  expect "$protocol: a key is rotated" c member rotate-key 1
  expect "$protocol: a fresh file is exported" c config export "$WORK/$protocol-client/cluster.toml"
  expect "$protocol: the release's client works with it" old counter add after --cluster "$WORK/$protocol-client"
  end_cluster "$protocol" $nodes
done
finish "{\"release\":\"$RELEASE\",$FIGURES}"
