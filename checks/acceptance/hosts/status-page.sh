#!/usr/bin/env bash
# Shows: a browser shows the members, the plots and a killed node, and displays markup in a name as plain text; needs `chromium`
# Scale: 1
#
# Chromium opens the status page of a cluster under load, and again after a node was killed. One group has markup as its name.
# Pictures of the page, wide and narrow, stay beside the logs. Needs the program chromium (Debian: apt-get install chromium).
. "$(dirname "$0")/../lib/lib.sh"
needs chromium
DIR="$WORK/c"
BASE=$(free_base_port)
"$CONCORDAT" init "$DIR" --nodes 3 --base-port "$BASE" --set http.enabled=true --set jvm.heap=1GiB > /dev/null || exit 1
for file in "$DIR/cluster.toml" "$DIR"/node-*/cluster.toml; do
  printf '\n[[group]]\nid = 1\nname = "<img src=x onerror=alert(1)>"\nservices = ["counter"]\n' >> "$file"
done
CLUSTERS+=("$DIR")
"$CONCORDAT" cluster up "$DIR" > /dev/null || exit 1

# browse OPTIONS...: opens the page of node 1, and lets its timers run for five seconds
browse() {
  local sandbox=()
  [ "$(id -u)" = 0 ] && sandbox=(--no-sandbox) # Chromium does not start as root with it
  chromium --headless --disable-gpu --disable-quic --no-first-run --disable-background-networking --disable-component-update \
    --disable-sync --hide-scrollbars ${sandbox[@]+"${sandbox[@]}"} --user-data-dir="$WORK/browser" --enable-logging=stderr \
    --virtual-time-budget=5000 "$@" "http://127.0.0.1:$((BASE + 2))/" 2>> "$STATE/chromium.log"
}

# shows TEXT: waits until the page has it, and keeps that page
shows() {
  for _ in $(seq 15); do
    browse --dump-dom > "$STATE/page.html" && grep -qF -- "$1" "$STATE/page.html" && return 0
    sleep 1
  done
  return 1
}
count() { grep -oE -- "$1" "$STATE/page.html" | wc -l; }

expect "the cluster serves" step bench "$CONCORDAT" bench --service counter --cluster "$DIR" --warmup 1s --duration 8s --rate 500
expect "all members are ready" shows '>all members ready<'
expect "one leads, two follow" test "$(count '>leader</td>') $(count '>follower</td>')" = "1 2"
expect "throughput and disk latency are plotted" test "$(count '<path class="[a-z]+" d="M[^"]*L')" -ge 2
expect "the name of the group is text" grep -qF '>&lt;img src=x onerror=alert(1)&gt;</option>' "$STATE/page.html"
expect "the busiest calls and largest maps are listed" test "$(count '>apply <small|>service counter</td>')" -ge 2
expect "the page has no element of that name" test "$(count '<img src="')" = 0
browse --window-size=1100,1300 --screenshot="$STATE/wide.png" > /dev/null

kill -9 "$(cat "$DIR/node-3/pid")"
expect "the killed node is named" shows 'Node 3 does not answer'
expect "the others serve" shows '>2 of 3<'
browse --window-size=500,2100 --screenshot="$STATE/narrow.png" > /dev/null
expect "there are two pictures" test -s "$STATE/wide.png" -a -s "$STATE/narrow.png"
ERRORS=$(grep -c ':CONSOLE' "$STATE/chromium.log")
expect "the browser reports no error" test "$ERRORS" = 0
finish "{\"browserErrors\":$ERRORS}"
