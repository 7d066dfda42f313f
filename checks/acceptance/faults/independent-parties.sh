#!/usr/bin/env bash
# Shows: the page on founding runs as printed, and each company gets exactly its notices, in order, through a lying member, a kill, a key's rotation and a second version
# Scale: 1
#
# The script compiles the example itself, and changes the page's ports. Company c runs a program that lies, three shops
# trade in the background, and d's member is paused for 20 s when the upgrade is approved. SCALE has no effect.
. "$(dirname "$0")/../lib/lib.sh"
trap 'kill -9 $(jobs -p) 2> /dev/null; wait 2> /dev/null; keep_logs; tidy_up' EXIT
spare_few_cores
program_classpath
compile_example Company
compile_driver faults.LyingCompany
compile_driver faults.RegistryTrade
CLASSES=$WORK/classes LIBRARIES=$PROGRAM_CLASSPATH
BASE=$(free_base_port)
PAUSE=20
mkdir "$WORK/page" && cd "$WORK/page" || exit 1

keep_logs() { cp --parents ?/*.log ?/notices.txt "$STATE" 2> /dev/null; }

# Only for the background, because it replaces its shell.
java() {
  [ "${5:-}" != c/node ] || set -- "$1" "$2" io.concordat.acceptance.faults.LyingCompany c/node c
  exec java -Xmx1g "-Djava.io.tmpdir=$WORK" ${CONCORDAT_NODE_OPTIONS:-} "$@"
}

# Records each command with its exit code and its seconds.
concordat() {
  local began=$SECONDS code
  if [[ $* == upgrade*a/admin* ]]; then
    kill -STOP "$(cat d/node.pid)"
    { command sleep $PAUSE; kill -CONT "$(cat d/node.pid)"; } &
  fi
  "$CONCORDAT" "$@"
  code=$?
  echo "$code $((SECONDS - began)) $*" >> "$STATE/commands"
  return $code
}

refuted() { expect "$1" false; finish null; }

# The page's loops wait without a limit.
sleep() {
  [ $SECONDS -lt "$DEADLINE" ] || refuted "a wait ends within 90 s"
  command sleep "$@"
}

# run_command TEXT: in this shell, and checks it against its comment
run_command() {
  local wanted=0 code
  DEADLINE=$((SECONDS + 90))
  say "$SECONDS s: ${1%%$'\n'*}"
  set +u
  if [[ $1 == *'# prints '* ]]; then eval "$1" > "$WORK/printed"; else eval "$1" >&2; fi
  code=$?
  set -u
  [[ $1 != *'# exits with '* ]] || wanted=${1##* }
  [ $code = "$wanted" ] || refuted "it exits with $wanted, not $code"
  if [[ $1 == *'# prints '* ]]; then
    cat "$WORK/printed" >&2
    expect "it prints ${1##*# prints }" grep -qF -- "${1##*# prints }" "$WORK/printed"
  fi
}

# follow FIRST NEXT: runs the commands from the one heading to the other
follow() {
  local commands text
  mapfile -d '' commands < <(sed -n "/^## $1\$/,/^## $2\$/p" "$ROOT/docs/operate/founding.md" \
    | sed -n '/^```console$/,/^```$/{/^```/!p}' | sed -E 's/^\$ /\x0/; s/:74([0-9])0 /:$((BASE + \10)) /')
  [ ${#commands[@]} -gt 1 ] || refuted "the page has commands under '$1'"
  for text in "${commands[@]:1}"; do run_command "${text%$'\n'}"; done
}

exits() { grep -- "$1" "$STATE/commands" | cut -d' ' -f1 | xargs; }
due() { grep -E "^Notice.*(from=$1,|to=$1])" "$STATE/trade"; }
notices() { sed 's/^[^ ]* //; s/ [^ ]*$//' "$1/notices.txt"; }
due_from_page() {
  [[ $1 == [bc] ]] || printf 'Notice[what=%s, number=%s, from=%s, to=%s]\n' offered 1 a d accepted 1 a d offered 2 d a withdrawn 2 d a
}

follow 'Prepare the shell' Trade
expect "one round of approval precedes production" test "$(exits --cluster)" = '9 9 0'
follow Trade 'Replace a lost key'
java "${DRIVER[@]}" > "$STATE/trade" 2> "$STATE/trade.log" &
TRADE=$!
run_command 'await offered c/notices.txt'
follow 'Replace a lost key' 'Admit a fifth member'
waited=$(grep -m 1 ' upgrade ' "$STATE/commands" | cut -d' ' -f2)
expect "the approval waits for the paused voter" test "$(exits ' upgrade ')" = '9 9 0' -a "$waited" -ge $PAUSE
follow 'Admit a fifth member' 'Correct a founding'
touch over
expect "no command of the shops fails" wait $TRADE

for company in a b c d; do
  DEADLINE=$((SECONDS + 90))
  total=$({ due $company; due_from_page $company; } | wc -l)
  until [ "$(notices $company | wc -l)" -ge "$total" ]; do sleep 1; done
  expect "$company: the numbers run from 1 to $total" cmp <(cut -d' ' -f1 $company/notices.txt) <(seq "$total")
  expect "$company: the page's notices, in order" cmp <(notices $company | grep 'number=[12],') <(due_from_page $company)
  expect "$company: the shops' notices, in order, and no other" cmp <(notices $company | grep -v 'number=[12],') <(due $company)
  expect "$company: the member has lied to it" grep -q "forged a notice for $company" c/node.log
done
finish "{\"notices\":$(cat ?/notices.txt | wc -l),\"forgedSinceRestart\":$(grep -c '^forged' c/node.log),\"approvalSeconds\":$waited}"
