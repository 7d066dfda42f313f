#!/usr/bin/env bash
# Shows: Knossos and the native checker agree; needs Knossos
# Scale: 0.5
#
# Three register runs of 60 s are valid for the native checker and for Knossos. With one changed read they are invalid for both.
# Knossos is downloaded at its first use, unless CONCORDAT_KNOSSOS names its class path.
. "$(dirname "$0")/../lib/lib.sh"

record() {
  "$CONCORDAT" jepsen run --protocol raft --workload register --nemesis "$1" --time "$(scaled 60 15)s" --out "$STATE/$1" -o json >&2
}

# both_say true|false FILE
both_say() {
  local line
  line=$("$CONCORDAT" jepsen check "$2" --model cas-register --initial 0 --checker both -o json)
  [ "$(jq -c '[.valid, .knossos]' <<< "$line")" = "[$1,$1]" ]
}

"$CONCORDAT" jepsen check "$ROOT/jepsen/src/test/resources/histories/run" --model cas-register --checker knossos >&2 || exit
for nemesis in ${NEMESES:-kill pause partition}; do
  expect "a run with $nemesis is valid" record "$nemesis"
  expect "both accept its history" both_say true "$STATE/$nemesis"
  awk '!changed && /:type :ok/ && /:f :read/ { changed = sub(/:value [^,}]*/, ":value -1") } 1' \
    "$STATE/$nemesis/history.edn" > "$STATE/$nemesis.edn"
  expect "both refute a changed read" both_say false "$STATE/$nemesis.edn"
done
finish '{"checker":"both"}'
