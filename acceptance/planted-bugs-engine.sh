#!/usr/bin/env bash
# Bugs around the protocols, planted one at a time: in changes of the cluster, repairs and restores (H), unordered reads (U),
# sleeping groups (Q), the write buffer (W), the limiter (L), the transport (N), rights (A) and listeners (C). At least 95 % are
# caught, and a harmless change survives. The simulator alone finds those that name an invariant under "# breaks:".
# The rest as in planted-bugs.sh.
. "$(dirname "$0")/lib.sh"
. "$ROOT/acceptance/planting.sh"

build_scratch || { say "the scratch copy does not build"; exit 1; }
for bug in $(planted HA); do
  [ -n "$(header "$bug" breaks)" ] || continue
  plant "$bug" && step "$bug" first_seed "$bug" $(header "$bug" sim)
  expect "the simulator finds $bug: $(cat "$STATE/$bug")" caught "$bug"
done
judge_catalogue HUQWLNAC harmless-engine
