#!/usr/bin/env bash
# Shows: with turns of 5 s, a PBFT group of real processes keeps most of its rate beside a hung or malicious member
# Scale: 0.5
#
# Rows of `concordat robustness`, with four node processes. Node 1 has each fault for whole cycles of turns. The rate is compared
# with the mean of the rates before and after all faults, and no command may fail. All processes share this machine, so a
# rate varies more than in the simulator, and the bound is 60 %.
#   [FAULTS="hang BEHAVIOUR,..."] checks/acceptance/run faulty-member
. "$(dirname "$0")/../lib/lib.sh"
TIME=$((20 * $(scaled 2 1)))
FAULTS=${FAULTS:-"hang late-quorums pretended-loss,late-views,padded-batches"}
DIR=$WORK/cluster
spare_few_cores

load() {
  CONCORDAT_JAVA_OPTIONS=${BENCH_OPTIONS:-} "$CONCORDAT" bench --cluster "$DIR" --service counter --sessions 4 --outstanding 4 \
    --warmup "${1:-5s}" --duration "${TIME}s" --timeout 10s -o json
}
is_whole() { jq -e '.acknowledged == .readBack and .failed == 0 and .unknown == 0' "$1" > /dev/null; }

while_hung() {
  local pid code
  pid=$(cat "$DIR/node-1/pid") && kill -STOP "$pid" || return 1
  load
  code=$?
  kill -CONT "$pid"
  return $code
}

while_byzantine() {
  local tries=0
  "$CONCORDAT" cluster down "$DIR/node-1" >&2 || return 1
  "$CONCORDAT" node "$DIR/node-1" --byzantine "$1" --unsafe > "$STATE/$1.log" 2>&1 &
  until grep -qs '^ready' "$STATE/$1.log" || [ $((tries += 1)) -gt 300 ]; do sleep 0.2; done
  load && grep -q 'Byzantine actions' "$STATE/$1.log"
}

PROTOCOL=pbft new_cluster cluster || exit 1
step before load 15s || exit 1
for fault in $FAULTS; do
  [ "$fault" = hang ] && run=while_hung || run=while_byzantine
  expect "the load runs beside $fault" step "$fault" $run "$fault"
done
"$CONCORDAT" cluster down "$DIR/node-1" >&2 && "$CONCORDAT" cluster up "$DIR" >&2 && step after load || exit 1

usual=$(jq -s 'map(.opsPerSecond) | add / length | round' "$STATE/before" "$STATE/after")
percents=
for fault in $FAULTS; do
  [ -f "$STATE/$fault" ] || continue
  percent=$(jq --argjson usual "$usual" '100 * .opsPerSecond / $usual | round' "$STATE/$fault")
  expect "$fault: no command fails" is_whole "$STATE/$fault"
  expect "$fault: $percent % of $usual a second" test "$percent" -ge 60
  percents+="${percents:+,}\"$fault\":$percent"
done
finish "{\"seconds\":$TIME,\"perSecond\":$usual,\"percent\":{$percents}}"
