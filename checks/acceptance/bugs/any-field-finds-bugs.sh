#!/usr/bin/env bash
# Shows: the general adversary finds six of eight planted defects
# Scale: 1
#
# The general adversary finds at least six of eight defects in what replicas accept from others. They are planted one at a time. Only
# a replica that changes any field looks for them (no behaviour from the catalogue), in at most 2,000 seeds each. A failed seed counts
# only if it breaks an invariant that the defect's file names, and passes without the defect, and also without the attacks.
# ALL=1 continues after six, which takes up to half an hour.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/bugs.sh"
SEEDS=$(scaled 2000 20)
SIM="--protocol pbft --byzantine any-field --faults client-crash,client-flood,reset --sim-time 6s"
LEAST=6

found=()
for bug in F12 F24 F04 F15 F07 F03 F14 F05; do
  [ ${#found[@]} -ge "$LEAST" ] && [ -z "${ALL:-}" ] && break
  verdict=$(plant "$STATE/$bug" "$bug")
  say "$verdict"
  [[ $verdict =~ caught:\ seed\ ([0-9]+) ]] || continue
  if with_bug "$STATE/$bug/$bug" sim $SIM --shrink 0s --seed "${BASH_REMATCH[1]}" --only-messages none > /dev/null; then
    found+=("$bug")
  else
    say "$bug does not count, because the seed fails even without the attacks"
  fi
done
expect "${#found[@]} are found, at least $LEAST" test ${#found[@]} -ge "$LEAST"
finish "{\"found\":${#found[@]},\"bugs\":\"${found[*]}\",\"seeds\":$SEEDS}"
