#!/usr/bin/env bash
# The general adversary finds at least six of eight defects that reviews once found and no test. They are planted one at a time. Only
# a replica that changes any field looks for them (no behaviour from the catalogue), in at most 2,000 seeds each. A failed seed counts
# only if it passes without the defect, and also without the attacks. ALL=1 continues after six, which takes up to half an hour.
. "$(dirname "$0")/lib.sh"
. "$ROOT/acceptance/planting.sh"
SEEDS=$(scaled 2000 20)
BUGS="F12 F24 F04 F15 F07 F03 F14 F05"
LEAST=6

# attack BUG OPTIONS...: "none" plants nothing
attack() {
  CONCORDAT_CLASSPATH="$SCRATCH/plant/$1/classes:$(base_classes)$(cat "$SCRATCH/cli/target/tests-classpath")" \
    "$SCRATCH/bin/concordat" sim --protocol pbft --byzantine any-field --faults client-crash,client-flood,reset \
    --sim-time 6s --stop-at-first --shrink 0s "${@:2}" 2>&1 < /dev/null
}

search() {
  local bug=$1 found seed
  [ -f "$SCRATCH/plant/$bug/failure" ] && { cat "$SCRATCH/plant/$bug/failure"; return; }
  found=$(attack "$bug" --seeds "1..$SEEDS" | tee "$STATE/$bug.log" | grep -oE '\bseed [0-9]+ broke [a-z-]+' | sort -k2n | head -n 1)
  [ -n "$found" ] || { echo survived; return; }
  seed=$(cut -d' ' -f2 <<< "$found")
  attack none --seed "$seed" > /dev/null || { echo "also without the defect: $found"; return; }
  attack "$bug" --seed "$seed" --only-messages none > /dev/null || { echo "also without the attacks: $found"; return; }
  echo "$found"
}

build_scratch || { say "the scratch copy does not build"; exit 1; }
plant $BUGS || exit 1
FOUND=0
JUDGED=""
for bug in $BUGS; do
  [ "$FOUND" -ge "$LEAST" ] && [ -z "${ALL:-}" ] && break
  once "$bug" search "$bug"
  JUDGED="$JUDGED $bug"
  say "$bug, $(header "$bug" "$bug"): $(cat "$STATE/$bug")"
  grep -q '^seed' "$STATE/$bug" && FOUND=$((FOUND + 1))
done
expect "$FOUND are found, at least $LEAST" test "$FOUND" -ge "$LEAST"
finish "{\"found\":$FOUND,\"planted\":$(wc -w <<< "$BUGS"),\"seeds\":$SEEDS,\"foundBy\":$(verdicts $JUDGED)}"
