#!/usr/bin/env bash
# Shows: the cost of a write at 3,000,000 keys compared with 10,000; the cost of scans, snapshots and heap; needs 8 GB
# Scale: 1
#
# At 1,000,000 keys: a scan with one hit costs at most 5 gets, a snapshot writes at most 20 bytes per changed byte, and a key takes
# at most 0.7 of the heap that it takes in buckets. At 3,000,000 keys the leader stays, under both protocols. The CPU time of a write
# there, compared with 10,000 keys, is reported as "ratio" and not judged: it depends on the processor's caches.
# PARTS chooses some of "structure raft pbft".
. "$(dirname "$0")/../lib/lib.sh"
program_classpath
compile_driver speed.LargeState
await_quiet

measured() {
  java -Xms6g -Xmx6g -Xmn256m -XX:MaxGCPauseMillis=30 -XX:-ClassUnloadingWithConcurrentMark \
    "${DRIVER[@]}" "$@" 2>> "$STATE/log" | grep '^{'
}
holds() { jq -e "$2" "$STATE/$1" > /dev/null; }

FIGURES=
for part in ${PARTS:-structure raft pbft}; do
  if [ "$part" = structure ]; then
    step structure measured structure "$(scaled 1000000 100000)" || exit 1
    expect "a scan with one hit" holds structure '.scanOverGet <= 5'
    expect "bytes of snapshots" holds structure '.snapshotPerChangedByte <= 20'
    expect "heap" holds structure '.heapRatio <= 0.7'
  else
    step "$part" measured cluster "$part" "$WORK/$part" "$(free_base_port)" "$(scaled 3000000 100000)" || exit 1
    say "$part: a write costs $(json ratio < "$STATE/$part") times the CPU that it costs at 10,000 keys"
    expect "$part: no change of leader or view" holds "$part" '.leaderChanges == 0'
  fi
  FIGURES="$FIGURES,\"$part\":$(cat "$STATE/$part")"
done
finish "{${FIGURES#,}}"
