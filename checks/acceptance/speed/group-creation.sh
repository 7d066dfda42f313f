#!/usr/bin/env bash
# Shows: while a group is created beside 10, 100 or 1,000 others, no command of another group fails; reports both times
# Scale: 1
#
# Three Raft members run in one JVM, as a TestCluster, so neither disks nor sockets count. SCALE multiplies the numbers of groups.
# The state limit is so small that no creation lowers it, which would pause every group.
. "$(dirname "$0")/../lib/lib.sh"
program_classpath
compile_driver speed.GroupCreation

measure() { java -Xmx3g "${DRIVER[@]}" "$@" 2> "$STATE/members.log"; }

await_quiet
expect "all groups are created, and all commands are answered" \
  step times measure "$(scaled 10 2)" "$(scaled 100 10)" "$(scaled 1000 20)"
finish "$(jq -Rnc '{medians: [inputs | fromjson? | objects]}' "$STATE"/times*)"
