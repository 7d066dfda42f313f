#!/usr/bin/env bash
# Shows: two builds produce identical jars, sources, Javadoc and archives
# Scale: 1
. "$(dirname "$0")/../lib/lib.sh"

# build NAME: the checksums of all that is published
build() {
  mkdir "$WORK/$1" && git -C "$ROOT" archive HEAD | tar xf - -C "$WORK/$1" || return 1
  (cd "$WORK/$1" && mvn -B -q verify -DskipTests -Dmaven.test.skip=true >&2 \
    && find . -path '*/target/concordat-*' \( -name '*.jar' -o -name '*.tar.gz' \) -exec sha256sum {} + | sort -k 2)
}

expect "the first build" step first build first
expect "the second build" step second build second
expect "equal jars" cmp "$STATE/first" "$STATE/second"
finish "{\"jars\":$(wc -l < "$STATE/first")}"
