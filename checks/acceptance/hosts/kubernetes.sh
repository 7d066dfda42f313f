#!/usr/bin/env bash
# Shows: kube-apiserver accepts the StatefulSet; the commands that its pods run can form, repair and grow a cluster; needs `etcd`, `kubectl`, `kube-apiserver`, `kube-controller-manager`
# Scale: 1
#
# A real kube-apiserver validates the manifest of the archive under the "restricted" pod security level, and the StatefulSet
# controller creates its pods. Each pod's command then runs as a process on a loopback address of its own: the cluster forms,
# a wiped first pod replaces itself, a fourth pod joins and leaves, the etcd port opens, and the maintenance pod inspects
# and recovers a member. No container runs. At most 6 minutes.
# Needs etcd, kubectl, kube-apiserver and kube-controller-manager (conda-forge: etcd, kubernetes). PORT: the first of 30 ports.
. "$(dirname "$0")/../lib/lib.sh"
needs etcd kubectl kube-apiserver kube-controller-manager openssl curl
PORT=${PORT:-$(free_base_port)}
SERVERS=()
PODS=()
trap 'kill -9 ${PODS[@]+"${PODS[@]}"} ${SERVERS[@]+"${SERVERS[@]}"} 2> /dev/null; wait 2> /dev/null; tidy_up' EXIT
"$CONCORDAT" --version > /dev/null || exit 1

k() { kubectl --kubeconfig "$WORK/kubeconfig" --cache-dir "$WORK/cache" --namespace test "$@"; }

# within SECONDS COMMAND...: repeats it until it succeeds
within() {
  local end=$((SECONDS + $1))
  shift
  until "$@" > /dev/null 2>&1; do
    [ "$SECONDS" -lt "$end" ] || { "$@"; return; }
    sleep 1
  done
}

start_control_plane() {
  local token store="http://127.0.0.1:$PORT"
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" > "$WORK/tokens"
  openssl genrsa -out "$WORK/accounts.key" 2048 2> /dev/null
  jq -n --arg server "https://127.0.0.1:$((PORT + 2))" --arg token "$token" --arg ca "$WORK/tls/apiserver.crt" '{
    apiVersion: "v1", kind: "Config", "current-context": "c", contexts: [{name: "c", context: {cluster: "c", user: "u"}}],
    clusters: [{name: "c", cluster: {server: $server, "certificate-authority": $ca}}],
    users: [{name: "u", user: {token: $token}}]}' > "$WORK/kubeconfig"
  etcd --data-dir "$WORK/etcd" --listen-client-urls "$store" --advertise-client-urls "$store" \
    --listen-peer-urls "http://127.0.0.1:$((PORT + 1))" --initial-advertise-peer-urls "http://127.0.0.1:$((PORT + 1))" \
    --initial-cluster "default=http://127.0.0.1:$((PORT + 1))" > "$STATE/etcd.log" 2>&1 &
  SERVERS+=($!)
  kube-apiserver --etcd-servers "$store" --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --secure-port $((PORT + 2)) \
    --endpoint-reconciler-type none --cert-dir "$WORK/tls" --token-auth-file "$WORK/tokens" --authorization-mode RBAC \
    --service-cluster-ip-range 10.0.0.0/24 --service-account-issuer test --service-account-key-file "$WORK/accounts.key" \
    --service-account-signing-key-file "$WORK/accounts.key" > "$STATE/apiserver.log" 2>&1 &
  SERVERS+=($!)
  within 120 k get --raw /readyz || return 1
  kube-controller-manager --kubeconfig "$WORK/kubeconfig" --controllers statefulset,serviceaccount --leader-elect=false \
    --secure-port 0 > "$STATE/controller.log" 2>&1 &
  SERVERS+=($!)
  k create namespace test && k label namespace test pod-security.kubernetes.io/{enforce,warn}=restricted
}

address() { echo "127.0.0.$((10 + $1))"; }
publish() { echo "$(address "$1") concordat-$1.concordat.test.svc" >> "$WORK/hosts"; }

# in_pod I ARGUMENT...: becomes the program with the environment of pod I. Mount points and ports are moved,
# and 0.0.0.0 becomes its own address.
in_pod() {
  local i=$1 variables=()
  shift
  mapfile -t variables < <(jq -r --arg ip "$(address "$i")" --arg root "$WORK/pod-$i" --arg port ":$((PORT + 20))" '
    . as $pod | {"metadata.name": .metadata.name, "metadata.namespace": .metadata.namespace, "status.podIP": $ip} as $fields
    | reduce $pod.spec.containers[0].env[] as $variable ({}; . as $known | .[$variable.name] =
        ($variable.value // $fields[$variable.valueFrom.fieldRef.fieldPath]
         | gsub("\\$\\((?<name>\\w+)\\)"; $known[.name]) | gsub(":7400"; $port) | gsub("0\\.0\\.0\\.0"; $ip)
         | gsub("(?<start>^|=)/"; "\(.start)\($root)/")))
    | to_entries[] | "\(.key)=\(.value)"' "$WORK/pod-$i.json")
  exec env -u CONCORDAT_CLUSTER "${variables[@]}" CONCORDAT_JAVA_OPTIONS="-Djdk.net.hosts.file=$WORK/hosts" "$CONCORDAT" "$@"
}

# start_pod I: what a kubelet does with the pod that the controller has created
start_pod() {
  local root="$WORK/pod-$1" arguments=() mount
  within 60 k get pod "concordat-$1" && k get pod "concordat-$1" -o json > "$root.json" || return 1
  for mount in $(jq -r '.spec.containers[0].volumeMounts[].mountPath' "$root.json"); do mkdir -p "$root$mount"; done
  mkdir -p "$root/node/lost+found"
  mount=$root$(jq -r '.spec.containers[0].volumeMounts[] | select(.name == "secret").mountPath' "$root.json")
  rm -f "$mount/secret"
  k get secret concordat -o json | jq -j '.data.secret | @base64d' > "$mount/secret"
  chmod "$(printf %o "$(jq '.spec.volumes[] | select(.name == "secret").secret.defaultMode' "$root.json")")" "$mount/secret"
  mapfile -t arguments < <(jq -r --arg root "$root" '.spec.containers[0].args[] | sub("^/"; $root + "/")' "$root.json")
  in_pod "$1" "${arguments[@]}" >> "$STATE/pod-$1.log" 2>&1 &
  PODS[$1]=$!
}

# stop_pod I: SIGTERM; the status is that of the process
stop_pod() {
  local pid=${PODS[$1]}
  unset "PODS[$1]"
  kill "$pid" && wait "$pid"
}

# probe I KIND
probe() {
  curl -fsS --noproxy '*' --max-time 5 \
    "http://$(address "$1"):$((PORT + 22))$(jq -r ".spec.containers[0].$2Probe.httpGet.path" "$WORK/pod-$1.json")"
}
ready() { for i in "$@"; do within 90 probe "$i" startup && probe "$i" liveness && within 60 probe "$i" readiness || return 1; done; }
run() { (in_pod 1 "$@" --timeout 30s -o json); }
logged() { within 60 grep -F "$2" "$STATE/pod-$1.log"; }
counts() { [ "$(run counter add hits | json value)" = "$1" ]; }
voters() { [ "$(run member ls | jq -sc 'map(select(.role == "voter").node)')" = "$1" ]; }
cluster_ids() { cat "$WORK"/pod-*/node/cluster.toml | grep '^id = "' | sort -u | wc -l; }

start_control_plane >&2 || { say "the control plane does not start; see $STATE"; exit 1; }
VERSION=$(k version -o json 2> /dev/null | jq -r .serverVersion.gitVersion)
k create secret generic concordat --from-literal=secret="$(openssl rand -hex 32)" >&2
MANIFEST="$ROOT/cli/src/archive/share/kubernetes.yaml"
expect "the server refuses a misspelt field" \
  grep -q podManagementPolicie <(sed 's/podManagementPolicy/podManagementPolicie/' "$MANIFEST" | k apply --dry-run=server -f - 2>&1)
expect "$VERSION accepts the manifest without a warning" k apply --validate=strict --warnings-as-errors -f "$MANIFEST"

for i in 0 1; do publish "$i"; expect "pod $i is created while no pod is ready" start_pod "$i"; done
expect "pod 0 names the peer that does not resolve" logged 0 "'concordat-2.concordat.test.svc' does not resolve"
expect "SIGTERM ends a pod that waits with 0" stop_pod 0
start_pod 0
publish 2
start_pod 2
expect "three pods are ready" ready 0 1 2
expect "a command in a pod finds the cluster" counts 1

stop_pod 0
rm -rf "$WORK/pod-0"
start_pod 0
expect "the wiped first pod is ready" ready 0
expect "it votes in place of node 1" within 60 voters '[2,3,4]'
expect "there is one cluster" test "$(cluster_ids)" = 1
expect "the data is there" counts 2

k scale statefulset concordat --replicas 4 >&2
publish 3
start_pod 3
expect "a fourth pod is ready" ready 3
expect "it votes" within 60 voters '[2,3,4,5]'
expect "it is removed" run member remove 5
k scale statefulset concordat --replicas 3 >&2
expect "it stops with 0" stop_pod 3
expect "pod 2 stops with 0" stop_pod 2
start_pod 2
expect "it is ready again" ready 2
expect "as the same member" voters '[2,3,4]'
expect "the data is there" counts 3

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=etcd -days 1 \
  -addext "subjectAltName=IP:$(address 1)" -keyout "$WORK/tls.key" -out "$WORK/tls.crt" 2> /dev/null
cp "$WORK/tls.crt" "$WORK/ca.crt"
for i in 0 1 2; do cp "$WORK"/{tls.key,tls.crt,ca.crt} "$WORK/pod-$i/etc/concordat-etcd/"; done
expect "the running pods add the service etcd" run config set services counter,lock,limiter,etcd
expect "its port serves a client with a certificate" within 30 curl -fsS --noproxy '*' --max-time 5 --cacert "$WORK/ca.crt" \
  --cert "$WORK/tls.crt" --key "$WORK/tls.key" "https://$(address 1):$((PORT + 23))/health"

# maintain ARGUMENT...: runs the program with the environment of the maintenance pod, on the volumes of pod 2
maintain() {
  k get pod concordat-maintenance -o json > "$WORK/pod-2.json" && (in_pod 2 "$@")
}
for i in 0 1 2; do stop_pod "$i"; done
expect "the maintenance pod is accepted" k apply --validate=strict --warnings-as-errors -f "${MANIFEST%.yaml}-maintenance.yaml"
expect "its claim exists" k get pvc "$(k get pod concordat-maintenance -o jsonpath='{..claimName}')"
expect "it lists the log" maintain inspect log "$WORK/pod-2/node"
expect "it recovers the member" maintain recover "$WORK/pod-2/node" --yes
expect "it shows the recovered data" grep -q hits <(maintain inspect state "$WORK/pod-2/node" --map counter)
rm -rf "$WORK"/pod-{0,1}/{node,tmp}
for i in 0 1 2; do start_pod "$i"; done
expect "the emptied pods join the survivor" ready 0 1 2
expect "the data is there" counts 4
finish "{\"kubernetes\":\"$VERSION\",\"seconds\":$SECONDS}"
