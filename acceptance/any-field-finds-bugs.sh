#!/usr/bin/env bash
# The general adversary finds at least six of eight defects in what replicas accept from others. They are planted one at a time. Only
# a replica that changes any field looks for them (no behaviour from the catalogue), in at most 2,000 seeds each. A failed seed counts
# only if it breaks an invariant that the defect's file names, and passes without the defect, and also without the attacks.
# ALL=1 continues after six, which takes up to half an hour.
. "$(dirname "$0")/lib.sh"
. "$ROOT/acceptance/planting.sh"
SEEDS=$(scaled 2000 20)
BUGS="F12 F24 F04 F15 F07 F03 F14 F05"
LEAST=6

ATTACK=(--protocol pbft --byzantine any-field --faults client-crash,client-flood,reset)

search() {
  local found
  found=$(first_seed "$1" "${ATTACK[@]}")
  if [[ $found == seed* ]] && ! sim_with "$1" "${ATTACK[@]}" --seed "$(cut -d' ' -f2 <<< "$found")" --only-messages none > /dev/null; then
    found="also without the attacks: $found"
  fi
  echo "$found"
}

build_scratch || { say "the scratch copy does not build"; exit 1; }
plant $BUGS || exit 1
FOUND=0
JUDGED=""
for bug in $BUGS; do
  [ "$FOUND" -ge "$LEAST" ] && [ -z "${ALL:-}" ] && break
  step "$bug" search "$bug"
  JUDGED="$JUDGED $bug"
  say "$bug, $(header "$bug" "$bug"): $(cat "$STATE/$bug")"
  grep -q '^seed' "$STATE/$bug" && FOUND=$((FOUND + 1))
done
expect "$FOUND are found, at least $LEAST" test "$FOUND" -ge "$LEAST"
finish "{\"found\":$FOUND,\"planted\":$(wc -w <<< "$BUGS"),\"seeds\":$SEEDS,\"foundBy\":$(verdicts $JUDGED)}"
