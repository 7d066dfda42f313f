#!/usr/bin/env bash
# Shows: each nemesis, used alone, has an effect and breaks nothing; takes about an hour
# Scale: 0.25
#
# Every nemesis, 60 s each, on every protocol it can strike, with counter and lock: nothing invalid, nothing undecided, and
# every nemesis has hurt something, or shown elsewhere while operations were under way (a Byzantine node in what others refuse).
# A short run strikes once or twice, and clients may not notice a fault of a follower. Such a nemesis gets one more run, of 60 s and
# aimed at the leader, as the result advises.
# A table at the end. NEMESES and PROTOCOLS choose some of them.
. "$(dirname "$0")/../lib/lib.sh"
TIME=$(scaled 60 15)
SKIPS="$ROOT/jepsen/src/test/resources/expected-skips.txt"

"$CONCORDAT" jepsen nemeses -o json > "$STATE/nemeses" || exit 1
NEMESES=${NEMESES:-$(grep '"works":true' "$STATE/nemeses" | json_all nemesis)}
while read -r line; do
  [ -n "$line" ] || continue
  expect "skipped as expected: $line" grep -qxF "$line" "$SKIPS"
done < <(grep '"works":false' "$STATE/nemeses" | sed -E 's/.*"nemesis":"([^"]*)".*"why":"([^"]*)".*/\1: \2/')
PROTOCOLS=${PROTOCOLS:-raft pbft}
# has NEMESIS KEY WORD: whether the word is among its protocols or its targets
has() { grep "\"nemesis\":\"$1\"" "$STATE/nemeses" | json "$2" | tr , '\n' | grep -qxF "$3"; }
# part KEY NEMESIS: that nemesis' number under a key of the result
part() { sed -nE 's/.*"'"$1"'":\{"'"$2"'":([0-9]+).*/\1/p'; }

# one PROTOCOL WORKLOAD NEMESIS SECONDS: the run's directory is kept when it is not valid
one() {
  local out="$STATE/runs/$1-$2-${3/:/-}-$4s"
  rm -rf "$out" && mkdir -p "$STATE/runs"
  "$CONCORDAT" jepsen run --protocol "$1" --workload "$2" --nemesis "$3" --time "$4s" --out "$out" -o json
  local exit=$?
  [ $exit = 0 ] && rm -rf "$out"
  return $exit
}

rm -f "$STATE/table.part"
RUNS=0
INVALID=0
UNDECIDED=0
UNHURT=()
# judged PROTOCOL WORKLOAD NEMESIS[:TARGET] SECONDS: one run, which is counted and gets a line of the table
judged() {
  local name="$1-$2-${3/:/-}-$4s" nemesis=${3%:*} line hurt signs
  expect "$name" step "$name" one "$@"
  line=$(cat "$STATE/$name" 2> /dev/null || cat "$STATE/$name.part")
  RUNS=$((RUNS + 1))
  case $(echo "$line" | json valid) in true) ;; false) INVALID=$((INVALID + 1)) ;; *) UNDECIDED=$((UNDECIDED + 1)) ;; esac
  hurt=$(echo "$line" | part hurt "$nemesis")
  signs=$(echo "$line" | part signs "$nemesis")
  HURT=$((HURT + ${hurt:-0} + ${signs:-0}))
  printf '%-8s %-8s %-18s %2s s valid %-7s %6s operations, struck %3s, hurt %5s, other signs %4s\n' "$@" \
    "$(echo "$line" | json valid)" "$(echo "$line" | json operations)" \
    "$(echo "$line" | part nemeses "$nemesis")" "${hurt:-?}" "${signs:-0}" | tee -a "$STATE/table.part" >&2
}

for protocol in $PROTOCOLS; do
  for nemesis in $NEMESES; do
    has "$nemesis" protocols "$protocol" || continue
    HURT=0
    for workload in counter lock; do judged "$protocol" "$workload" "$nemesis" "$TIME"; done
    aimed=$nemesis
    has "$nemesis" targets leader && aimed=$nemesis:leader
    [ "$HURT" -gt 0 ] || judged "$protocol" counter "$aimed" 60
    [ "$HURT" -gt 0 ] || UNHURT+=("$protocol-$nemesis")
  done
done
mv "$STATE/table.part" "$STATE/table"
expect "every nemesis hurt something (not: ${UNHURT[*]-})" test ${#UNHURT[@]} -eq 0
cat "$STATE/table" >&2
finish "{\"protocols\":\"$PROTOCOLS\",\"runs\":$RUNS,\"seconds\":$TIME,\"invalid\":$INVALID,\"undecided\":$UNDECIDED,\"unhurt\":${#UNHURT[@]}}"
