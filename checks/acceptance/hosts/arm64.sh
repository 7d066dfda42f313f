#!/usr/bin/env bash
# Shows: embedded members and TestCluster work on Linux for ARM64; needs qemu-user and ARM64_JAVA_HOME
# Scale: 1
#
# QEMU loads the real native libraries, but on x86-64 it does not reorder memory accesses as an ARM processor does.
# If libc, libstdc++ and zlib for ARM64 are not installed, set QEMU_LD_PREFIX to the absolute path of a root that has them.
. "$(dirname "$0")/../lib/lib.sh"
. "$ROOT/checks/acceptance/lib/platform.sh"
QEMU=$(command -v qemu-aarch64-static || echo qemu-aarch64)
needs "$QEMU"
"$QEMU" "${ARM64_JAVA_HOME:-}/bin/java" -version 2> "$STATE/java.log" \
  || { say "needs ARM64_JAVA_HOME: a JDK for Linux on ARM64, with its libraries; see $STATE/java.log"; exit 2; }

tour : "$QEMU" "$(realpath "$ARM64_JAVA_HOME")/bin/java"
[[ $STEPS != *pbft* ]] || expect "signatures use native code" grep -q "signatures use native code" "$STATE/tour.log"
finish "$FIGURES"
