#!/usr/bin/env bash
# Shows: with one Byzantine process, nothing is lost, and at least 40 % of the normal throughput remains
# Scale: 0.25
#
# Four node processes. The first primary is Byzantine and shows each behaviour for 20 s under load. Everything acknowledged is
# read back, fences grow, and throughput stays at 40 % or more of a cluster without Byzantine nodes. Flooding nodes send a
# stated number of messages per second to each of the others. The Byzantine node logs how often it deviated from the
# protocol; the logs of the others show what they refused or kept as evidence.
. "$(dirname "$0")/../lib/lib.sh"
TIME=$(scaled 20 5)
FLOOD=${FLOOD:-500}
KINDS=${KINDS:-"equivocating-proposal double-vote equivocating-view-change silent selectively-silent slow-primary
  forged-signature foreign-key replay wrong-digest wrong-checkpoint false-transfer garbage malformed-lengths flood
  far-future censor colluding-client false-replies state-loss mutation"}
OVERCOME=" silent selectively-silent slow-primary censor false-replies state-loss "
EASILY_MISSED=" double-vote wrong-checkpoint "

# byzantine DIR KIND: node 1, in the background; waits until it is ready
byzantine() {
  "$CONCORDAT" node "$1/node-1" --byzantine "$2" --unsafe --flood-rate $FLOOD >> "$1/node-1/node.log" 2>&1 &
  local tries=0
  until [ -f "$1/node-1/pid" ] || [ $((tries += 1)) -gt 150 ]; do sleep 0.2; done
}
fence() { "$CONCORDAT" lock acquire fence-probe --cluster "$1" --wait 20s --ttl 1s --timeout 20s -o json | json fence; }

# load DIR: the bench's line; fences taken before, during and after must grow
load() {
  local before during after bench
  before=$(fence "$1")
  "$CONCORDAT" bench --cluster "$1" --service counter --sessions 16 --outstanding 256 --warmup 3s \
    --duration "${TIME}s" -o json > "$WORK/bench" &
  bench=$!
  sleep $((TIME / 2 + 3))
  during=$(fence "$1")
  wait $bench || return 1
  after=$(fence "$1")
  say "fences $before $during $after"
  [ -n "$before" ] && [ "$before" -lt "${during:-0}" ] && [ "$during" -lt "${after:-0}" ] || return 1
  cat "$WORK/bench"
}

# fresh NAME: a cluster's directory, nothing started
fresh() {
  rm -rf "${WORK:?}/$1"
  "$CONCORDAT" init "$WORK/$1" --protocol pbft --nodes 4 --base-port "$(free_base_port)" > /dev/null || return 1
  CLUSTERS+=("$WORK/$1")
}
faultless() {
  fresh honest && "$CONCORDAT" cluster up "$WORK/honest" > /dev/null || return 1
  load "$WORK/honest"
  local exit=$?
  "$CONCORDAT" cluster down "$WORK/honest" > /dev/null 2>&1
  return $exit
}

# notices LOG...: how many lines say that node 1 has misbehaved
notices() { cat "$@" | grep -cE 'node 1 (sent|is cut off|signed|was dropped)|of node 1 was dropped'; }

# until_noticed DIR: a member ignores a vote or checkpoint that comes after a quorum's, and so can miss a contradiction.
# Without node 4, each quorum waits for node 1.
until_noticed() {
  local end=$((SECONDS + 120))
  kill "$(cat "$1/node-4/pid")"
  until [ "$(notices "$1"/node-[234]/node.log)" -gt 0 ] || [ $SECONDS -ge $end ]; do
    "$CONCORDAT" bench --cluster "$1" --service counter --sessions 1 --outstanding 1 --warmup 0s --duration 5s > /dev/null
  done
}

attacked() {
  local dir="$WORK/$1" exit forgetting=
  fresh "$1" || return 1
  byzantine "$dir" "$1"
  "$CONCORDAT" cluster up "$dir" > /dev/null || return 1
  if [ "$1" = state-loss ]; then
    ( while sleep 4; do kill -9 "$(cat "$dir/node-1/pid")"; rm -f "$dir/node-1/pid"; byzantine "$dir" "$1"; done ) > /dev/null 2>&1 &
    forgetting=$!
  fi
  load "$dir"
  exit=$?
  [ -n "$forgetting" ] && kill $forgetting 2> /dev/null
  [[ $EASILY_MISSED != *" $1 "* ]] || until_noticed "$dir"
  "$CONCORDAT" cluster down "$dir" > /dev/null 2>&1
  mkdir -p "$STATE/logs/$1"
  for i in 1 2 3 4; do cp "$dir/node-$i/node.log" "$STATE/logs/$1/$i.log"; done
  return $exit
}

yardstick > /dev/null
expect "without Byzantine nodes" step faultless faultless
BASE=$(json opsPerSecond < "$STATE/faultless" 2> /dev/null)
WORST=100 SHOWN=0 ALL=0
for kind in $KINDS; do
  ALL=$((ALL + 1))
  expect "$kind" step "$kind" attacked "$kind" || true
  [ -f "$STATE/$kind" ] || continue
  rate=$(json opsPerSecond < "$STATE/$kind")
  acknowledged=$(json acknowledged < "$STATE/$kind") back=$(json readBack < "$STATE/$kind")
  expect "$kind: acknowledged $acknowledged = read back $back" test -n "$acknowledged" -a "$acknowledged" = "$back"
  percent=$(awk -v r="$rate" -v b="${BASE:-0}" 'BEGIN { printf "%.0f", (b > 0 ? 100 * r / b : 0) }')
  expect "$kind: $percent % of $BASE per second, at least 40" test "$percent" -ge 40
  [ "$percent" -lt "$WORST" ] && WORST=$percent
  actions=$(grep -hoE '[0-9]+ Byzantine actions' "$STATE/logs/$kind/1.log" | sort -n | tail -n 1 | cut -d' ' -f1)
  noticed=$(notices "$STATE/logs/$kind/"[234].log)
  case "$OVERCOME" in *" $kind "*) ok=$([ "${actions:-0}" -gt 0 ] && echo yes) ;; *)
    ok=$([ "${actions:-0}" -gt 0 ] && [ "$noticed" -gt 0 ] && echo yes) ;; esac
  expect "$kind: at least ${actions:-0} Byzantine actions, $noticed lines of it in the others' logs" test -n "$ok"
  [ -n "$ok" ] && SHOWN=$((SHOWN + 1))
  printf '%-26s %10s per second %4s %%  actions %8s  noticed %4s\n' "$kind" "$rate" "$percent" "${actions:-0}" "$noticed" \
    | tee -a "$STATE/table.part" >&2
done
mv "$STATE/table.part" "$STATE/table" 2> /dev/null
finish "{\"seconds\":$TIME,\"kinds\":$ALL,\"shown\":$SHOWN,\"baseline\":${BASE:-null},\"worstPercent\":$WORST,\"floodPerSecondAndPeer\":$FLOOD}"
