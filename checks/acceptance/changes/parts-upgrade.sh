#!/usr/bin/env bash
# Shows: a program of release 0.15 with an index, timers and outboxes reaches engine revision 11 node by node, under load and with kills, and loses and repeats nothing; needs the git history or `RELEASE_HOME`
# Scale: 1
#
# Each member places orders, and runs both kinds of relay. RELEASE_HOME names a checkout of the release. SCALE has no effect.
#   [RELEASE_HOME=DIR] [PROTOCOLS="raft pbft"] checks/acceptance/run parts-upgrade
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/changes.sh"
. "$ROOT/checks/acceptance/lib/programs.sh"
spare_few_cores
program_classpath
if [ -z "${RELEASE_HOME:-}" ]; then
  needs git mvn
  RELEASE_HOME="$WORK/release"
  mkdir "$RELEASE_HOME" && git -C "$ROOT" archive 667c76e51 | tar xf - -C "$RELEASE_HOME" || exit 2
fi
old() { env -u CONCORDAT_CLASSPATH "$RELEASE_HOME/bin/concordat" "$@"; }
old --version >&2 || exit 1

compile_driver changes.UpgradedShop
NEW=("-Djava.io.tmpdir=$WORK" "${DRIVER[@]}")
sources=$ROOT/checks/acceptance/src/main/java/io/concordat/acceptance/changes
libraries=$(cat "$RELEASE_HOME/cli/target/launch/classpath")
mkdir "$WORK/old"
sed -e '/outbox.trustingMembers/d' -e '/OutboxRelay.of("notices"/d' \
  -e 's/OutboxRelay.of("out".*/OutboxRelay.of(CODEC, "out", Codec.UTF8, Sent::new).trustingMembers();/' \
  -e 's/relay.startForParty(shop, PARTY,/OutboxRelay.startForParty(shop, new Notices(), Seen::new,/' \
  -e 's,100\, receiver::receive,100\, batch -> receiver.receive("shop/out"\, batch),' \
  -e 's,receiver::receive,batch -> receiver.receive("shop/notices/office"\, batch),' \
  "$sources/UpgradedShop.java" > "$WORK/old/UpgradedShop.java"
javac -proc:none -cp "$libraries" -d "$WORK/old" "$WORK/old/UpgradedShop.java" "$sources/FileReceiver.java" >&2 || exit 1
OLD=("-Djava.io.tmpdir=$WORK" -cp "$libraries:$WORK/old" "${DRIVER[2]}")

# member NODE OLD|NEW
member() {
  local -n program=$2
  DRIVER=("${program[@]}")
  start_program "$1" "$STATE/$protocol-$1-$((++runs))" 512m "$DIR/node-$1" "$SHARED"
}
serves() { reaches 20 grep '^ordered' "${OUTPUTS[$1]}"; }
delivers() { reaches $(($(wc -l < "$SHARED/out") + 50)) cat "$SHARED/out"; }
kept() { sed -n "s/^[^,]*,[0-9]*,$2 //p" "$SHARED/$1" | sort; }
acknowledged() { sed -n 's/^ordered \(.*\) true$/\1/p' "$STATE/$protocol"-*.out | sort; }
is_settled() {
  cmp -s <(kept out ordered) <(kept out shipped) && cmp -s <(kept out ordered) <(kept notices ordered) \
    && [ "$(tail -n 1 "${OUTPUTS[1]}")" = "shipped $(kept out ordered | wc -l)" ]
}
in_revision() { c status | jq -se --argjson wanted "$1" 'all(.revision == $wanted)' > /dev/null; }
equal_states() {
  c status | jq -es --argjson nodes "$nodes" \
    'map(select(.group == "shop") | .stateHash // empty) | length == $nodes and (unique | length == 1)' > /dev/null
}

runs=0 orders=0
for protocol in ${PROTOCOLS:-raft pbft}; do
  nodes=3
  [ "$protocol" = pbft ] && nodes=4
  DIR=$WORK/$protocol SHARED=$STATE/$protocol-receivers
  rm -rf "$SHARED" && mkdir "$SHARED" && : > "$SHARED/out"
  old init "$DIR" --protocol "$protocol" --group shop --base-port "$(free_base_port)" > /dev/null || exit 1
  for node in $(seq $nodes); do member "$node" OLD; done
  serves 1 && delivers || exit 1

  for node in $(seq $nodes); do
    if [ "$node" = 2 ]; then kill_programs "$node"; else signal_programs TERM "$node"; fi
    member "$node" NEW
    expect "$protocol: node $node serves with this build" serves "$node"
    expect "$protocol: messages arrive" delivers
  done
  expect "$protocol: upgrade" c upgrade
  leader=$(c status --group shop | jq -s 'map(select(.role == "leader" or .role == "primary")) | .[0].node // 1')
  kill_programs "$leader"
  member "$leader" NEW
  expect "$protocol: the killed leader serves again" serves "$leader"
  expect "$protocol: all nodes run engine revision 11" soon in_revision 11
  expect "$protocol: messages arrive" delivers

  : > "$SHARED/over"
  expect "$protocol: each order has both messages, its notice and its entry in the index" soon is_settled
  expect "$protocol: no acknowledged order is lost" test -z "$(comm -23 <(acknowledged) <(kept out ordered))"
  expect "$protocol: no message is repeated" test -z "$(kept out ordered | uniq -d)"
  expect "$protocol: messages of both revisions have arrived" \
    test "$(grep -c '^shop/' "$SHARED/out")" -gt 0 -a "$(grep -vc '^shop/' "$SHARED/notices")" -gt 0
  expect "$protocol: no command has failed in the machine" test -z "$(grep -l 'Correct the state machine' "$STATE/$protocol"-*.log)"
  expect "$protocol: the states are equal" soon equal_states
  orders=$((orders + $(acknowledged | wc -l)))
  kill_programs $(seq $nodes)
done
finish "{\"orders\":$orders}"
