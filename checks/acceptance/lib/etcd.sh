# What the scripts with etcd's clients share; sourced after lib.sh.
SERVICES=counter,lock,limiter,etcd
export ETCDCTL_API=3

# endpoints NAME: the URLs of the cluster $WORK/NAME, with commas between them
endpoints() { sed -n 's/^peer-port *= *//p' "$WORK/$1/cluster.toml" | awk '{ printf "%shttp://127.0.0.1:%d", (NR > 1 ? "," : ""), $1 + 3 }'; }

# within SECONDS COMMAND...: repeats it until it succeeds
within() {
  local end=$((SECONDS + $1))
  shift
  until "$@" > /dev/null 2>&1; do
    [ "$SECONDS" -lt "$end" ] || return 1
    sleep 0.5
  done
}

# Sets ETCD_TEST_CLASSPATH to the tests of the module etcd, with jetcd and the module jepsen, unless it is set.
build_etcd_tests() {
  [ -n "${ETCD_TEST_CLASSPATH:-}" ] && return 0
  needs mvn
  (cd "$ROOT" && mvn -B -q -Pfast test-compile dependency:build-classpath -pl library/etcd,jepsen -am \
    -Dmdep.outputFile=target/test-classpath) >&2 || exit 1
  ETCD_TEST_CLASSPATH="$ROOT/library/etcd/target/test-classes:$ROOT/library/etcd/target/classes:$ROOT/jepsen/target/classes"
  ETCD_TEST_CLASSPATH+=":$(cat "$ROOT/library/etcd/target/test-classpath")"
}
