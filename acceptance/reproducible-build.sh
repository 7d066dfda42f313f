#!/usr/bin/env bash
# Two builds of one commit, in two directories, give equal jars, sources, Javadoc and archive, byte by byte.
. "$(dirname "$0")/lib.sh"

# build NAME: the checksums of all that is published
build() {
  mkdir "$WORK/$1" && git -C "$ROOT" archive HEAD | tar xf - -C "$WORK/$1" || return 1
  (cd "$WORK/$1" && mvn -B -q verify -DskipTests -Dmaven.test.skip=true -Dspotless.check.skip >&2 \
    && find . -path '*/target/concordat-*' \( -name '*.jar' -o -name '*.tar.gz' \) -exec sha256sum {} + | sort -k 2)
}

expect "the first build" step first build first
expect "the second build" step second build second
expect "equal jars" cmp "$STATE/first" "$STATE/second"
finish "{\"jars\":$(wc -l < "$STATE/first")}"
