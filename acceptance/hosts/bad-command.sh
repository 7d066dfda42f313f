#!/usr/bin/env bash
# Shows: an operator finds a bad command and goes back to before it, as docs/operate/inspect.md prints it, from the archive
# Scale: 1
#
# Only the ports and the protocol differ from what a reader types. ARCHIVE names an archive, and saves the build.
#   [ARCHIVE=FILE] [PROTOCOL=raft|pbft] acceptance/run bad-command
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/acceptance/lib/archive.sh"
spare_few_cores && export JDK_JAVA_OPTIONS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"

expect "the archive unpacks" unpack
for protocol in ${PROTOCOL:-raft pbft}; do
  sed "s/^PROTOCOL=raft$/PROTOCOL=$protocol/" "$WORK/"docs/operate/inspect.md > "$WORK/page"
  out=$STATE/$protocol
  expect "$protocol: the commands succeed" step "$protocol" follow "$WORK/page"
  expect "$protocol: the log names the command and its caller" grep -q 'payroll.*"account":"alice","amount":-100' "$out"
  expect "$protocol: the earlier state has the balance" grep -q 'key="alice".value=100$' "$out"
  expect "$protocol: the recovered member has it too" grep -qx 100 <(sed -n '/^recovered /,$p' "$out")
  expect "$protocol: there are four voters again" test "$(tail -4 "$out" | grep -c voter)" = 4
  tail -n 200 "$WORK"/bank/*.log > "$out.log"
  rm -rf "$WORK/bank"
done
finish "{\"seconds\":$SECONDS}"
