#!/usr/bin/env bash
# Shows: each alert rule fires when it should, and not before; needs `promtool`
# Scale: 1
#
# promtool checks the alert rules, and runs them on the series of alert-cases.yml. Needs the program promtool (Debian: apt-get
# install prometheus). StatusPageTest shows that a node exports every metric that they name.
. "$(dirname "$0")/../lib/lib.sh"
needs promtool
RULES="$ROOT/docs/operate/alerts.yml"
CASES="$ROOT/checks/acceptance/hosts/alert-cases.yml"
expect "the rules are valid" promtool check rules --lint-fatal "$RULES"
expect "they fire in the right cases" promtool test rules "$CASES"
NAMES=$(sed -n 's/^ *- alert: //p' "$RULES")
for name in $NAMES; do
  expect "$name has a case in which it fires" grep -q -- "- alertname: $name\$" "$CASES"
done
finish "{\"rules\":$(wc -w <<< "$NAMES")}"
