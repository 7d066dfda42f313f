# For scripts that follow a page in the unpacked archive; sourced after lib.sh.

unpack() {
  if [ -z "${ARCHIVE:-}" ]; then
    (cd "$ROOT" && mvn -B -q install -Dmaven.test.skip=true -DskipTests -Dmaven.javadoc.skip -pl library/bom,cli -am) || return 1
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
