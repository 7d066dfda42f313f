#!/usr/bin/env bash
# Each scripted behaviour or condition of the simulator finds the defect that it aims at. Each is planted and run with the options under
# "# script:" in its file. The invariant under "# breaks:" must fail, and the same seed must pass without the defect.
. "$(dirname "$0")/lib.sh"
. "$ROOT/acceptance/planting.sh"
SEEDS=$(scaled 200 60)
BUGS=$(cd "$MUTANTS" && grep -l '^# script: ' ./*.bug | sed 's|^\./||; s/\.bug$//')

build_scratch || { say "the scratch copy does not build"; exit 1; }
plant $BUGS || exit 1
for bug in $BUGS; do
  step "$bug" first_seed "$bug" $(header "$bug" script)
  expect "$bug, $(header "$bug" "$bug"): $(cat "$STATE/$bug")" caught "$bug"
done
finish "{\"planted\":$(wc -w <<< "$BUGS"),\"foundBy\":$(verdicts $BUGS)}"
