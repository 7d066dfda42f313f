#!/usr/bin/env bash
# Shows: the commands in the READMEs of the examples run as printed, from the unpacked archive
# Scale: 1
#
# Only the ports differ from what a reader types. ARCHIVE names an archive whose libraries are already installed, and saves the build.
#   [ARCHIVE=FILE] acceptance/run archive-examples
. "$(dirname "$0")/../lib/lib.sh"
needs openssl

unpack() {
  if [ -z "${ARCHIVE:-}" ]; then
    (cd "$ROOT" && mvn -B -q install -Dmaven.test.skip=true -Dspotless.check.skip -Dmaven.javadoc.skip -pl bom,cli -am) || return 1
    ARCHIVE=$(ls -t "$ROOT"/cli/target/concordat-*.tar.gz | head -1)
  fi
  tar -xzf "$ARCHIVE" -C "$WORK" --strip-components 1
}

# follow README: runs its sh blocks in one shell, which ends at the first failure and leaves no process behind
follow() (
  cd "$(dirname "$1")" || exit 1
  commands=$(sed -n '/^```sh$/,/^```$/{/^```/!p}' "$1" | sed -E "s/^concordat init [^ ]+/& --base-port $(free_base_port)/")
  unset CONCORDAT_CLASSPATH
  PATH="$WORK/bin:$PATH" timeout 600 bash -exc "trap 'jobs -pr | xargs -r kill; wait' EXIT; $commands"
)

expect "the archive unpacks" unpack
followed=0
for readme in "$WORK"/examples/*/README*; do
  grep -qs '^```sh$' "$readme" || continue
  example=$(basename "$(dirname "$readme")")
  expect "the commands of $example succeed" step "$example" follow "$readme"
  followed=$((followed + 1))
done
expect "a tenant's value is written and read" grep -q value=alice <(grep '^Entry' "$STATE/tenants" | tail -1)
expect "a leader reports the usage" grep -q '^usage .* acme ' "$STATE/tenants"
finish "{\"examples\":$followed}"
