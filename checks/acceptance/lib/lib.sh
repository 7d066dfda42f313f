# What all acceptance scripts share; sourced, not run. ../README.md describes their arguments and results.
set -u
export LC_NUMERIC=C
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd -P)
SCALE=${1:-${SCALE:-1}}
ROW=$(basename "$0" .sh)
COMMIT=$(git -C "$ROOT" describe --always --dirty 2> /dev/null || echo unknown)
# Emptied at every start, so that no verdict rests on an earlier run.
STATE="$ROOT/target/acceptance/$ROW"
rm -rf "$STATE" && mkdir -p "$STATE" || exit 1
CONCORDAT="$ROOT/bin/concordat"
FAILURES=()
QUIET=true

awk -v s="$SCALE" 'BEGIN { exit !(s >= 0.01 && s <= 1) }' || { echo "SCALE is 0.01 to 1, not $SCALE" >&2; exit 2; }

say() { echo "[$ROW] $*" >&2; }

# needs PROGRAM...: ends with 2 if one is missing
needs() {
  local program
  for program in "$@"; do
    command -v "$program" > /dev/null || { say "needs the program $program on the PATH"; exit 2; }
  done
}
needs jq

# scaled FULL LEAST: FULL x SCALE rounded, but at least LEAST
scaled() { awk -v f="$1" -v l="$2" -v s="$SCALE" 'BEGIN { n = int(f * s + 0.5); print (n < l ? l : n) }'; }

# expect DESCRIPTION COMMAND...: records a failure instead of stopping, so that a row shows all that is wrong
expect() {
  local what=$1
  shift
  if "$@" >&2; then say "ok: $what"; else say "FAILED: $what"; FAILURES+=("$what"); fi
}

# step NAME COMMAND...: keeps its stdout in $STATE/NAME, or in $STATE/NAME.part if it fails
step() {
  local name=$1
  shift
  if "$@" > "$STATE/$name.part"; then mv "$STATE/$name.part" "$STATE/$name"; else return 1; fi
}

# commit_seeds NAME SIM-OPTION...: simulates seeds that follow from the commit, because the fixed ranges find little that is new.
# COMMIT_SEEDS sets their number. Sets RANGE to FIRST..LAST.
commit_seeds() {
  local name=$1 sum first
  shift
  sum=$(echo "$(git -C "$ROOT" rev-parse HEAD 2> /dev/null) $ROW" | cksum)
  first=$(((${sum%% *} + 1) * 100000))
  RANGE=$first..$((first + ${COMMIT_SEEDS:-$(scaled 300 4)} - 1))
  say "$name: the seeds of commit $COMMIT are $RANGE"
  expect "$name: no violation in seeds $RANGE" step "commit-$name" "$CONCORDAT" sim --seeds "$RANGE" -o json "$@"
}

# every_role SEEDS LEAST ROLE... < results of `sim`: from LEAST seeds on, a fault that is aimed at replicas at all must meet each role
every_role() {
  local missing
  [ "$1" -ge "$2" ] || { say "not checked with fewer than $2 seeds: whether every fault meets ${*:3}"; return; }
  missing=$(jq -rs '[.[].faultsFiredByRole // {} | to_entries[]] | if length == 0 then "all" else group_by(.key)[]
    | (map(.value | keys[]) - ["world", "down"]) as $met | select($met != []) | "\(.[0].key)/\(($ARGS.positional - $met)[])" end' \
    --args "${@:3}") || missing=unreadable
  expect "every fault met ${*:3} (missing: $(xargs <<< "${missing:-none}"))" test -z "$missing"
}

# json_all KEY < lines: of each line that is a JSON object, the outermost value under KEY
json_all() { jq -Rr --arg key "$1" 'fromjson? | first(.. | objects | select(has($key))) | .[$key] | tostring'; }
json() { json_all "$1" | sed -n 1p; }

# median and range of the numbers on stdin: {"median":…,"min":…,"max":…,"runs":…}
spread() {
  sort -g | awk '{ v[NR] = $1 } END { if (NR == 0) { print "null"; exit }
    m = NR % 2 ? v[(NR + 1) / 2] : (v[NR / 2] + v[NR / 2 + 1]) / 2
    printf "{\"median\":%s,\"min\":%s,\"max\":%s,\"runs\":%d}", m, v[1], v[NR], NR }'
}

percentile() { sort -g | awk -v p="$1" '{ v[NR] = $1 } END { i = int(NR * p / 100 + 0.9999); print v[i < 1 ? 1 : i] }'; }

busy_ticks() { awk '/^cpu / { print $2 + $3 + $4 + $7 + $8 }' /proc/stat; }

# Other programs use less than 5 % of the machine for 10 s; waits up to QUIET_TIMEOUT seconds, then says "quiet":false.
await_quiet() {
  local timeout=${QUIET_TIMEOUT:-120} cores used waited=0
  cores=$(nproc)
  while [ "$waited" -lt "$timeout" ]; do
    local before after
    before=$(busy_ticks)
    sleep 10
    waited=$((waited + 10))
    after=$(busy_ticks)
    used=$(( (after - before) * 100 / (10 * $(getconf CLK_TCK) * cores) ))
    [ "$used" -lt 5 ] && return 0
    say "waiting for a quiet machine: $used % busy"
  done
  QUIET=false
}

# free_base_port [COUNT]: a run of 70 or COUNT free ports below the ephemeral range, or within PORTS=FIRST-LAST
free_base_port() {
  local base port taken count=${1:-70} range=${PORTS:-10000-30099}
  taken=$(cat /proc/net/tcp /proc/net/tcp6 2> /dev/null | sed -nE 's/^ *[0-9]+: [0-9A-F]+:([0-9A-F]{4}) .*/0x\1/p' | xargs printf '%d ')
  while :; do
    base=$((${range%-*} + RANDOM % (${range#*-} - ${range%-*} - count + 2)))
    for port in $(seq "$base" $((base + count - 1))); do
      case " $taken" in *" $port "*) continue 2 ;; esac
    done
    echo "$base"
    return
  done
}

# For scripts that restart nodes and measure no speed. All nodes share this machine, and on few cores a starting node would
# get no CPU beside the optimising compilers of the others. Returns whether the cores are few.
spare_few_cores() {
  [ "$(nproc)" -le 4 ] || return 1
  export CONCORDAT_NODE_OPTIONS=${CONCORDAT_NODE_OPTIONS:--XX:TieredStopAtLevel=1}
  BENCH_OPTIONS=-XX:TieredStopAtLevel=1
}

WORK=$(mktemp -d)
CLUSTERS=()
tidy_up() {
  local dir
  for dir in ${CLUSTERS[@]+"${CLUSTERS[@]}"}; do "$CONCORDAT" cluster down "$dir" > /dev/null 2>&1; done
  rm -rf "$WORK"
}
trap tidy_up EXIT
trap 'exit 130' INT TERM

# new_cluster NAME INIT-OPTIONS...: makes and starts one of $PROTOCOL (raft); its directory is $WORK/NAME
new_cluster() {
  local dir="$WORK/$1"
  shift
  "$CONCORDAT" init "$dir" --protocol "${PROTOCOL:-raft}" --base-port "$(free_base_port)" \
    ${LOG_STORE:+--set "log.store=$LOG_STORE"} "$@" > /dev/null || return 1
  CLUSTERS+=("$dir")
  "$CONCORDAT" cluster up "$dir" > /dev/null
}

# Sets PROGRAM_CLASSPATH to the classes and libraries of the program, which is built if need be.
program_classpath() {
  "$CONCORDAT" --version > /dev/null || exit 1
  PROGRAM_CLASSPATH=${CONCORDAT_CLASSPATH:-$(cat "$ROOT/cli/target/launch/classpath")}
}

# Also sets EXAMPLES_CLASSPATH, which adds the codec for records.
examples_classpath() {
  program_classpath
  [ -f "$ROOT/examples/target/classpath" ] \
    || (cd "$ROOT" && mvn -B -q -Dmaven.test.skip=true -pl examples -am package >&2) || exit 1
  EXAMPLES_CLASSPATH=$PROGRAM_CLASSPATH:$(cat "$ROOT/examples/target/classpath")
}

# compile_driver PACKAGE.CLASS [CLASSPATH]: sets DRIVER to the arguments of java that run this class of the module.
# It is compiled here, so that it fits whichever build of the program is under test.
compile_driver() {
  local sources="$ROOT/checks/acceptance/src/main/java" class="io.concordat.acceptance.$1" libraries=${2:-$PROGRAM_CLASSPATH}
  javac -J-XX:TieredStopAtLevel=1 -proc:none -encoding UTF-8 -d "$WORK/classes" -cp "$libraries" \
    -sourcepath "$sources:${EXAMPLE_SOURCES:-$ROOT/examples/src/main/java}" "$sources/${class//.//}.java" >&2 || exit 1
  DRIVER=(-cp "$libraries:$WORK/classes" "$class")
}

# compile_example CLASS: adds this class of the package example to the classes of the drivers
compile_example() {
  local sources="$ROOT/examples/src/main/java"
  javac -J-XX:TieredStopAtLevel=1 -proc:none -encoding UTF-8 -d "$WORK/classes" -cp "$PROGRAM_CLASSPATH" \
    -sourcepath "$sources" "$sources/example/$1.java" >&2 || exit 1
}

# The node that leads, or PBFT's primary of the highest view.
leader_of() {
  "$CONCORDAT" status --cluster "$1" -o json 2> /dev/null \
    | jq -s 'map(select(.group == "main" and (.role == "leader" or .role == "primary"))) | max_by(.term // .view) | .node // empty'
}

# Every node reachable, all state hashes equal.
equal_hashes() {
  local out
  out=$("$CONCORDAT" status --cluster "$1" -o json) || return 1
  echo "$out" >&2
  [ "$(echo "$out" | grep -c '"reachable":true')" = "$2" ] || return 1
  [ "$(echo "$out" | json_all stateHash | sort -u | wc -l)" = 1 ] || return 1
  [ -n "$(echo "$out" | json_all stateHash | head -n 1)" ]
}

# The machine's own yardstick, measured once per row.
yardstick() {
  [ -f "$STATE/yardstick" ] || step yardstick "$CONCORDAT" yardstick -o json > /dev/null
  cat "$STATE/yardstick"
}

# finish STATISTICS-JSON: prints the row's line and ends
finish() {
  local pass=true figures=$1
  # A step that failed, or a key that the program no longer prints, leaves a hole.
  jq empty <<< "$figures" 2> /dev/null || { expect "all figures are there: $figures" false; figures=null; }
  [ ${#FAILURES[@]} -gt 0 ] && pass=false
  printf '{"row":"%s","pass":%s,"scale":%s,"quiet":%s,"figures":%s,"commit":"%s"}\n' \
    "$ROW" "$pass" "$SCALE" "$QUIET" "$figures" "$COMMIT"
  [ "$pass" = true ] && exit 0
  exit 7
}
