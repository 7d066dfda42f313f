#!/usr/bin/env bash
# Shows: the time to check large histories
# Scale: 1
#
# Reads and checks generated histories of ten clients: 100,000 operations (registers: 20,000) within 3 s and 512 MiB, and
# 1,000,000 (times the scale) within 15 s and 2 GiB. Each figure is the median of three runs, each in a new JVM.
. "$(dirname "$0")/../lib/lib.sh"

# generate MODEL OPERATIONS: a valid history. Each operation takes effect at a random moment between its call and its return.
generate() {
  awk -v model="$1" -v total="$2" '
    function event(type, value) { printf "{:process %d, :type :%s, :f :%s, :value %s}\n", p, type, f[p], value }
    function call(reads) {
      if (model == "fenced-mutex") { f[p] = holder == p ? "release" : "acquire"; result[p] = p }
      else if (model == "counter") { f[p] = reads ? "read" : "add"; result[p] = reads ? "nil" : 1 }
      else {
        key[p] = int(calls / 200); f[p] = reads ? "read" : "write"
        result[p] = "[" key[p] " " (reads ? "nil" : int(rand() * 5)) "]"
      }
      event("invoke", result[p])
    }
    function execute() {
      if (f[p] == "acquire") { if (holder) return 0; holder = p; result[p] = "[" p " " (++count) "]" }
      else if (f[p] == "release") holder = 0
      else if (f[p] == "add") count++
      else if (f[p] == "write") stored[key[p]] = result[p]
      else if (model == "counter") result[p] = count + 0
      else if (key[p] in stored) result[p] = stored[key[p]]
      return 1
    }
    BEGIN {
      srand(1)
      while (calls < total) {
        p = 1 + int(rand() * 10)
        if (phase[p] == 0) { call(rand() < 0.5); calls++; phase[p] = 1 }
        else if (phase[p] == 1) phase[p] += execute()
        else { event("ok", result[p]); phase[p] = 0 }
      }
    }'
}

# measure HEAP MODEL: the seconds of each run; fails unless the verdict is valid
measure() {
  local line
  for _ in $(seq "$(scaled 3 1)"); do
    line=$(JAVA_TOOL_OPTIONS="-Xmx$1" "$CONCORDAT" jepsen check "$WORK/history.edn" --model "$2" -o json) || return 1
    json seconds <<< "$line"
  done
}

# within SECONDS HEAP MODEL OPERATIONS
within() {
  local name=$3-$4 median
  generate "$3" "$4" > "$WORK/history.edn"
  expect "$name is valid" step "$name" measure "$2" "$3"
  [ -f "$STATE/$name" ] || return
  median=$(percentile 50 < "$STATE/$name")
  FIGURES="$FIGURES,\"$name\":$median"
  expect "$name: $median s, at most $1 s" awk -v m="$median" -v l="$1" 'BEGIN { exit !(m != "" && m <= l) }'
}

FIGURES=""
await_quiet
within 3 512m counter 100000
within 3 512m fenced-mutex 100000
within 3 512m register 20000
within 15 2g fenced-mutex "$(scaled 1000000 10000)"
finish "{${FIGURES#,}}"
