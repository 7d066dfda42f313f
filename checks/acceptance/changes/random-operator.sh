#!/usr/bin/env bash
# Shows: the manual's procedures, in a random order and partly at the same time, lose nothing and cause no needless transfer
# Scale: 0.2
#
# 20 seeds of 25 steps, half of which begin under PBFT. Members stop in an orderly way: there are no kills and no network faults.
# Each seed prints its plan. To shrink a failure, pass that as PLAN and delete steps. A plan fixes the order, but not the timing.
#   [SEEDS="3 8"] checks/acceptance/run random-operator
#   PLAN='raft,disk,large away:1 set:0 back' checks/acceptance/run random-operator
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/operator.sh"

if [ -n "${PLAN:-}" ]; then
  expect "the plan" operate plan "$PLAN"
else
  for seed in ${SEEDS:-$(seq "$(scaled 20 2)")}; do
    expect "seed $seed" operate "seed-$seed" "$seed" 25
  done
fi
finish "$(jq -cs 'def total(key): reduce (.[] | key | to_entries[]) as $each ({}; .[$each.key] += $each.value);
  {faults: total(.faults), counts: ({"needless transfers": 0} + total(.counts))}' "$STATE"/*.json)"
