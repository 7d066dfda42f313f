#!/usr/bin/env bash
# Shows: the signed bundle for Maven Central is complete, GnuPG accepts its signatures, and the archive lists its libraries and has no dead link; needs `gpg`
# Scale: 1
#
# checks/release/bundle builds a bundle that meets Maven Central's rules, and GnuPG accepts every signature in it. The key is
# thrown away. The archive of the same build lists every library, has no dead link, runs, and has RocksDB for
# Linux and macOS only.
. "$(dirname "$0")/../lib/lib.sh"
needs gpg gpgconf jar
unset CONCORDAT_CLASSPATH
export GNUPGHOME="$WORK/gnupg" CONCORDAT_SIGNING_PASSPHRASE=throwaway
mkdir -m 700 "$GNUPGHOME" "$WORK/clone" "$WORK/repository" "$WORK/archive" || exit 1
git -C "$ROOT" archive HEAD | tar xf - -C "$WORK/clone" || exit 1

new_key() {
  local gpg=(gpg --batch --quiet --pinentry-mode loopback --passphrase "$CONCORDAT_SIGNING_PASSPHRASE")
  "${gpg[@]}" --quick-generate-key Throwaway rsa3072 sign 1d && "${gpg[@]}" --export-secret-keys --armor > "$WORK/key.asc"
  local status=$?
  gpgconf --kill gpg-agent
  return $status
}

signatures_are_valid() (
  cd "$WORK/repository" && jar xf "$(cat "$STATE/bundle")" || exit 1
  find . -name '*.jar' -o -name '*.pom' | tee "$STATE/files" | while read -r file; do
    gpg --batch --no-autostart --verify "$file.asc" "$file" 2> /dev/null || exit 1
  done && [ -s "$STATE/files" ]
)

libraries_are_listed() {
  local jar
  sed -nE 's/^[^ :]+:([^ :]+):([^ :]+)$/\1-\2/p' "$WORK/archive/THIRD-PARTY.txt" > "$STATE/listed" || return 1
  for jar in $(ls "$WORK/archive/lib") $(jar tf "$WORK/archive/lib/concordat-cli.jar" | grep '\.jar$'); do
    [[ ${jar##*/} == concordat-* ]] || grep -qFf "$STATE/listed" <<< "$jar" || { say "not listed: $jar"; return 1; }
  done
}

links_lead_to_files() (
  cd "$WORK/archive" && grep -roE --include='*.md' '\]\([^):# ]+[#)]' . > "$STATE/links" || exit 1
  while IFS= read -r link; do
    page=${link%%:*} target=${link#*](}
    [ -e "${page%/*}/${target%?}" ] || { say "dead link: $link"; exit 1; }
  done < "$STATE/links"
)

natives() { jar tf "$WORK"/archive/lib/rocksdbjni-*.jar | sed -n 's/^librocksdbjni-//p' | LC_ALL=C sort | xargs; }

expect "a throwaway key" new_key
expect "the bundle" step bundle "$WORK/clone/checks/release/bundle" "$WORK/key.asc" "$WORK/out"
expect "GnuPG accepts the signatures" signatures_are_valid
expect "the archive unpacks" tar xzf "$WORK"/clone/cli/target/concordat-*.tar.gz -C "$WORK/archive" --strip-components 1
expect "the archive lists every library" libraries_are_listed
expect "the archive has no dead link" links_lead_to_files
expect "RocksDB is there for Linux and macOS" test "$(natives)" = \
  "linux-aarch64-musl.so linux-aarch64.so linux64-musl.so linux64.so osx-arm64.jnilib osx-x86_64.jnilib"
expect "the archive runs the demo" "$WORK/archive/bin/concordat" demo -o json
finish "{\"signedFiles\":$(wc -l < "$STATE/files" || echo 0)}"
