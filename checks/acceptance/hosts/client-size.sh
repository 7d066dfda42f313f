#!/usr/bin/env bash
# Shows: a remote client needs at most 13.5 MB of libraries and 4 MB of our own jars, no RocksDB, and no library that it has not needed so far
# Scale: 1
. "$(dirname "$0")/../lib/lib.sh"
JARS="$WORK/jars"
# A new one can clash with a program's own libraries, and a program may have come to rely on any of these.
LIBRARIES="bcprov-jdk18on commons-io jspecify netty-buffer netty-codec-base netty-common netty-handler netty-resolver netty-transport
  netty-transport-classes-epoll netty-transport-native-epoll netty-transport-native-unix-common protobuf-java slf4j-api tomlj"

# Only the class path of `remote` counts: the modules below it are compiled with another version of protobuf.
# Micrometer is optional, so a program does not get it.
collect() {
  local jars
  (cd "$ROOT" && mvn -B -q package dependency:build-classpath -Dmaven.test.skip=true -pl library/client -am \
    -DincludeScope=runtime -DexcludeGroupIds=io.micrometer -Dmdep.outputFile=target/runtime-classpath) >&2 || return 1
  IFS=: read -r -a jars <<< "$(cat "$ROOT/library/client/target/runtime-classpath")"
  [ ${#jars[@]} -gt 0 ] && mkdir "$JARS" && cp "${jars[@]}" "$(ls -t "$ROOT"/library/client/target/concordat-client-*[0-9].jar | head -1)" "$JARS"
}
libraries() { ls "$JARS" | sed '/^concordat-/d; s/-[0-9].*//' | LC_ALL=C sort -u; }

expect "the client's dependencies can be collected" collect
BYTES=$(cat "$JARS"/*.jar | wc -c)
for jar in "$JARS"/*.jar; do say "$(wc -c < "$jar") ${jar##*/}"; done
OWN=$(cat "$JARS"/concordat-*.jar | wc -c)
expect "the libraries have at most 13.5 MB: $((BYTES - OWN))" test $((BYTES - OWN)) -le 13500000
expect "our own jars have at most 4 MB: $OWN" test "$OWN" -le 4000000
expect "no new library" diff <(printf '%s\n' $LIBRARIES) <(libraries)
expect "no RocksDB, no engine" test -z "$(find "$JARS" -name '*rocksdb*' -o -name 'concordat-engine*')"
finish "{\"bytes\":$BYTES,\"ownBytes\":$OWN,\"jars\":$(find "$JARS" -name '*.jar' | wc -l)}"
