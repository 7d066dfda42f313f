#!/usr/bin/env bash
# Shows: ordinary seeds reach each rare path that `simulator-paths.txt` lists, as measured by line coverage
# Scale: 1
#
# Ordinary seeds of `concordat sim` reach the rare paths that simulator-paths.txt names: 240 seeds of Raft, 120 of PBFT and 120 beside
# a Byzantine member run under JaCoCo, with all faults and changes. They run in rounds, and end when every path has run.
. "$(dirname "$0")/../lib/lib.sh"
needs mvn jar
SEEDS=$(scaled 120 4)
ROUND=20
JACOCO=0.8.13
PATHS="$ROOT/checks/acceptance/simulator/simulator-paths.txt"

for artifact in "agent:$JACOCO:jar:runtime" "cli:$JACOCO:jar:nodeps"; do
  (cd "$ROOT" && mvn -B -q -N dependency:copy -Dartifact="org.jacoco:org.jacoco.$artifact" -DoutputDirectory="$WORK") >&2 || exit 1
done
program_classpath
# Only the project's own classes: its jars also hold libraries.
mkdir -p "$WORK/classes/io"
while read -r entry; do
  if [ -d "$entry/io/concordat" ]; then
    cp -r "$entry/io/concordat" "$WORK/classes/io"
  elif [[ ${entry##*/} == concordat-*.jar ]]; then
    (cd "$WORK/classes" && jar xf "$entry" io/concordat) || exit 1
  fi
done < <(tr : '\n' <<< "$PROGRAM_CLASSPATH")

run() {
  local agent="$WORK/org.jacoco.agent-$JACOCO-runtime.jar=destfile=$STATE/seeds.exec"
  CONCORDAT_JAVA_OPTIONS="${CONCORDAT_JAVA_OPTIONS:-} -javaagent:$agent,includes=io.concordat.*,excludes=io.concordat.simulation.*:*.wire.*" \
    "$CONCORDAT" sim --seeds "$1..$2" --faults all,changes --sim-time 10s --shrink 0s -o json "${@:3}"
}

# $STATE/lines has "io/concordat/…/Name.java NUMBER MISSED COVERED" for each line with code; the last two count instructions.
report() {
  java -jar "$WORK/org.jacoco.cli-$JACOCO-nodeps.jar" report "$STATE/seeds.exec" --classfiles "$WORK/classes" --xml "$STATE/coverage.xml" --quiet >&2 || exit 1
  tr '<' '\n' < "$STATE/coverage.xml" | awk -F'"' '
    /^package name/ { package = $2 }
    /^sourcefile name/ { file = $2 }
    /^line nr/ { print package "/" file, $2, $4, $6 }' > "$STATE/lines"
}

# Prints the paths that have not run, with the reason.
missing() {
  local row file text source numbers
  while read -r row text; do
    file=${row#"~"}
    source=$(ls "$ROOT"/{*,library/*}/src/main/java/io/concordat/"$file".java 2> /dev/null)
    numbers=$(grep -nF -- "$text" "${source:-/dev/null}" | cut -d: -f1)
    if [ "$(wc -w <<< "$numbers")" != 1 ]; then
      echo "$file: not exactly one line has: $text"
    elif ! awk -v f="io/concordat/$file.java" -v n="$numbers" -v partly="${row%"$file"}" '
      $1 == f && $2 >= n { ran = $4 > 0 && (partly || $3 == 0); exit }
      END { exit !ran }' "$STATE/lines"; then
      echo "$file:$numbers has not run: $text"
    fi
  done < <(grep '^[a-z~]' "$PATHS")
}

for ((first = 1; first <= SEEDS; first += ROUND)); do
  last=$((first + ROUND - 1 < SEEDS ? first + ROUND - 1 : SEEDS))
  expect "raft: seeds $((2 * first - 1))..$((2 * last)) pass" step "raft-$first" run $((2 * first - 1)) $((2 * last)) --protocol raft
  expect "pbft: seeds $first..$last pass" step "pbft-$first" run "$first" "$last" --protocol pbft
  # Other seeds, because a seed has the same mix under both.
  expect "pbft beside a Byzantine member: seeds $((1000 + first))..$((1000 + last)) pass" \
    step "byzantine-$first" run $((1000 + first)) $((1000 + last)) --protocol pbft --byzantine all
  report
  missing > "$STATE/missing"
  say "$(wc -l < "$STATE/missing") paths are missing after $((4 * last)) seeds"
  [ -s "$STATE/missing" ] || break
done
cat "$STATE/missing" >&2
expect "every path has run" test ! -s "$STATE/missing"
finish "{\"seeds\":$((4 * last)),\"paths\":$(grep -c '^[a-z~]' "$PATHS"),\"missing\":$(wc -l < "$STATE/missing")}"
