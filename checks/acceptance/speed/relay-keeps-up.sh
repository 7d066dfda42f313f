#!/usr/bin/env bash
# Shows: the outbox's relay trails a saturated group by at most 3 s, and keeps up although every hundredth call of its receiver fails
# Scale: 1
#
# Three Raft members run the example Payments on disk, in one process with real ports. Each case takes 60 seconds: 1,024 and
# 8,000 outstanding transfers with a receiver that needs 2 ms for a batch, then 40 transfers a second with the failing receiver.
# The delay runs from a booking's reply to the arrival of its message, and is sampled once a second. The load continues until
# the last sample has arrived. The failing receiver is allowed 5 s, because each failure adds a pause of one second.
. "$(dirname "$0")/../lib/lib.sh"
LOAD_SECONDS=$(scaled 60 10)
FIGURES={}

examples_classpath
compile_driver speed.RelayLoad "$EXAMPLES_CLASSPATH"

for load in ${CASES:-1024 8000 failing}; do
  "$CONCORDAT" init "$WORK/$load" --group payments --base-port "$(free_base_port)" > /dev/null || exit 1
  step "$load" java -Xmx2g "${DRIVER[@]}" "$WORK/$load" "$load" "$LOAD_SECONDS" 2> "$STATE/$load.log" \
    || { expect "$load: the messages arrive" false; continue; }
  result=$(grep '^{' "$STATE/$load")
  FIGURES=$(jq -c --arg load "$load" --argjson before "$FIGURES" '$before + {($load): .}' <<< "$result")
  limit=$([ "$load" = failing ] && echo 5000 || echo 3000)
  expect "$load: the relay trails by at most $limit ms" jq -e ".lastDelayMillis <= $limit" <<< "$result"
  expect "$load: no message is skipped" jq -e '.delivered > 0 and .gaps == 0' <<< "$result"
  expect "$load: the leader's gauge follows the relay" jq -e ".gaugeValues >= $LOAD_SECONDS / 5" <<< "$result"
done
finish "$FIGURES"
