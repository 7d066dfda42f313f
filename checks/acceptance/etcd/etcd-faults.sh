#!/usr/bin/env bash
# Shows: jetcd's registers, locks and watchers stay correct under kills, pauses and partitions
# Scale: 1
#
# jetcd's clients use registers and locks for 60 s each (times the scale) under both protocols, while nodes are killed, paused and
# cut off. The histories are linearizable, and watchers that move between the nodes lose and repeat no event.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/etcd.sh"
build_etcd_tests
compile_driver etcd.JetcdRun "$ETCD_TEST_CLASSPATH"
spare_few_cores
for protocol in ${PROTOCOL:-raft pbft}; do
  for workload in register lock; do
    run=$protocol-$workload
    step "$run.out" java ${BENCH_OPTIONS:-} "${DRIVER[@]}" "$protocol" "$workload" kill,pause,partition \
      "$(scaled 60 20)" "$(free_base_port)" "$STATE/$run" 2> "$STATE/$run.log" || exit 1
    tail -n 1 "$STATE/$run.out" | jq -c '{workload, protocol, valid, reasons, ok, unknown, nemeses, eventsPerWatcher, resumes}' > "$STATE/$run.json"
    expect "$run is valid" jq -e '.valid == true' "$STATE/$run.json"
    expect "its watchers got events, and moved" jq -e '.eventsPerWatcher > 100 and .resumes > 0' "$STATE/$run.json"
  done
done
finish "$(jq -cs . "$STATE"/*.json)"
