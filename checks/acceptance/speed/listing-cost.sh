#!/usr/bin/env bash
# Shows: the time and memory with which `inspect` lists 100,000 and a million commands, and as many entries, in 256 MiB of heap
# Scale: 1
#
# With -o json and the JVM's start, on two shared cores, 100,000 commands take 2.6 s and 160 MiB resident, and a million
# 10.5 s and 169 MiB. As many entries take 2.8 s and 170 MiB, and 6.5 s and 205 MiB.
#   [LOG_STORE=rocksdb|segments] checks/acceptance/run listing-cost
. "$(dirname "$0")/../lib/lib.sh"
needs /usr/bin/time
program_classpath
compile_driver speed.LongLog
export CONCORDAT_JAVA_OPTIONS=-Xmx256m
set -o pipefail

# lists COUNT log|state OPTION...
lists() {
  local rows
  rows=$(/usr/bin/time -a -o "$STATE/figures" \
    -f "{\"of\":\"$2\",\"rows\":$1,\"seconds\":%e,\"userSeconds\":%U,\"systemSeconds\":%S,\"residentKiB\":%M}" \
    "$CONCORDAT" inspect "${@:2}" "$WORK/$1" -o json | wc -l) && [ "$rows" -eq "$1" ]
}

ends_quietly() { "$CONCORDAT" inspect log "$1" 2> "$STATE/head" | head -1 && [ ! -s "$STATE/head" ]; }

for count in "$(scaled 100000 1000)" "$(scaled 1000000 10000)"; do
  expect "$count commands are written" java -Xmx1g -Dconcordat.log=WARN "${DRIVER[@]}" "$WORK/$count" "$count" ${LOG_STORE:-}
  expect "$count commands are listed" lists "$count" log
  expect "$count entries are listed" lists "$count" state --entries
done
expect "head ends a listing quietly" ends_quietly "$WORK/$count"
finish "{\"listings\":$(jq -sc . "$STATE/figures")}"
