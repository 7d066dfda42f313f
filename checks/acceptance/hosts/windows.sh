#!/usr/bin/env bash
# Shows: embedded members and TestCluster work on a Windows JDK; needs wine and WINDOWS_JAVA_HOME
# Scale: 1
#
# Wine loads the real libraries and follows the rules of Windows for open files. It shows nothing about NTFS, access
# control or power cuts.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/platform.sh"
needs wine wineserver
# RocksDB can hang with Wine's own C++ runtime.
for file in java.exe msvcp140.dll vcruntime140.dll vcruntime140_1.dll; do
  [ -f "${WINDOWS_JAVA_HOME:-}/bin/$file" ] \
    || { say "needs WINDOWS_JAVA_HOME: a JDK for Windows on x86-64 with Microsoft's C++ runtime; bin/$file is missing"; exit 2; }
done

# Without mscoree and mshtml, Wine does not offer to download Mono and Gecko.
export WINEPREFIX=$WORK/wine WINEDEBUG=-all
export WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe=;msvcp140,vcruntime140,vcruntime140_1=n'
trap 'wineserver -k; tidy_up' EXIT
mkdir "$WINEPREFIX" && wineserver -p || exit 1
wine winecfg -v win10 > "$STATE/wine.log" 2>&1 || { say "Wine does not start; see $STATE/wine.log"; exit 1; }

tour ';' wine "$(realpath "$WINDOWS_JAVA_HOME")/bin/java.exe"
finish "$FIGURES"
