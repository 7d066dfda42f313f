#!/usr/bin/env bash
# Shows: a remote client needs at most 15 MB of jars, and no RocksDB
# Scale: 1
. "$(dirname "$0")/../lib/lib.sh"
JARS="$WORK/jars"

# Only the class path of `remote` counts: the modules below it are compiled with another version of protobuf.
collect() {
  local jars
  (cd "$ROOT" && mvn -B -q package dependency:build-classpath -Dmaven.test.skip=true -pl remote -am \
    -DincludeScope=runtime -Dmdep.outputFile=target/runtime-classpath) >&2 || return 1
  IFS=: read -r -a jars <<< "$(cat "$ROOT/remote/target/runtime-classpath")"
  [ ${#jars[@]} -gt 0 ] && mkdir "$JARS" && cp "${jars[@]}" "$(ls -t "$ROOT"/remote/target/concordat-client-*[0-9].jar | head -1)" "$JARS"
}

expect "the client's dependencies can be collected" collect
BYTES=$(cat "$JARS"/*.jar | wc -c)
for jar in "$JARS"/*.jar; do say "$(wc -c < "$jar") ${jar##*/}"; done
expect "at most 15 MB: $BYTES" test "$BYTES" -le 15000000
expect "no RocksDB, no engine" test -z "$(find "$JARS" -name '*rocksdb*' -o -name 'concordat-engine*')"
finish "{\"bytes\":$BYTES,\"jars\":$(find "$JARS" -name '*.jar' | wc -l)}"
