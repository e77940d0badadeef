#!/usr/bin/env bash
# Calls SwiftPM with the flags that all make targets share, so that none of them compiles again what another has built.
# Usage: scripts/swift.sh build|test CONFIGURATION [more arguments]
#        scripts/swift.sh build-tests CONFIGURATION   builds the tests without running them
#        scripts/swift.sh system CONFIGURATION        prints the build system: native or swiftbuild
#
# The build system is the toolchain's default, unless I2VBENCH_BUILD_SYSTEM names one. With either, .build/CONFIGURATION
# leads to the products of the last build.
#
# Only the modules with numerical loops are optimised (see Package.swift). I2VBENCH_QUICK=0 optimises all of them, for the
# packages or to find a loop that is in the wrong module; it compiles several times as long.
#
# I2VBENCH_INCREMENTAL=1 compiles the large modules file by file. That shortens the builds after an edit, but not the first one.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

readonly usage='usage: scripts/swift.sh build|build-tests|test|system CONFIGURATION [more arguments]'
readonly action="${1:?$usage}" configuration="${2:?$usage}"
shift 2
export I2VBENCH_QUICK="${I2VBENCH_QUICK:-1}"

flags=(--configuration "$configuration")
[[ -z ${I2VBENCH_BUILD_SYSTEM:-} ]] || flags+=(--build-system "$I2VBENCH_BUILD_SYSTEM")

# SwiftPM does not print its build system. The native one names the products' folder after the configuration, and Swift Build
# has names such as Release-linux.
products="$(swift build "${flags[@]}" --show-bin-path)"
if [[ ${products##*/} == "$configuration" ]]; then
    system=native
    tests=(--product i2vbenchPackageTests)
else
    system=swiftbuild
    tests=(--build-tests)
    unset I2VBENCH_INCREMENTAL
fi

mapfile -t -O "${#flags[@]}" flags < <(scripts/library-flags.sh)
if [[ $configuration == release ]]; then
    # Debug information slows the compiler, and the packages drop it anyway. Backtraces still name the functions.
    flags+=(-debug-info-format none)
    if [[ $I2VBENCH_QUICK == 1 ]]; then
        flags+=(-Xswiftc -Onone -Xswiftc -no-emit-module-separately-wmo)
        # These only check the compiler itself, and do not change the machine code.
        for flag in -disable-llvm-verify -sil-verify-none -disable-sil-ownership-verifier; do
            flags+=(-Xswiftc -Xfrontend -Xswiftc "$flag")
        done
    fi
fi

case $action in
system) exec echo "$system" ;;
test) exec swift test "${flags[@]}" "$@" ;;
build) command=(swift build "${flags[@]}" "$@") ;;
build-tests) command=(swift build "${flags[@]}" "${tests[@]}" "$@") ;;
*) printf '%s\n' "$usage" >&2 && exit 64 ;;
esac

# The compiler spends much of its time in malloc and page faults. Tests must see the usual allocator.
export GLIBC_TUNABLES="${GLIBC_TUNABLES-glibc.malloc.hugetlb=1:glibc.malloc.top_pad=33554432:glibc.malloc.tcache_count=1000}"

# On Linux, SwiftPM itself occasionally dies of a segmentation fault (see https://github.com/swiftlang/swift/issues/87033).
# What it has built stays valid. An error in the sources, or a crash of the compiler, ends it with exit code 1 instead.
readonly segmentation_fault=139 attempts=3
for ((attempt = 1; ; attempt++)); do
    status=0
    "${command[@]}" || status=$?
    ((status != 0)) || break
    ((status == segmentation_fault && attempt < attempts)) || exit "$status"
    printf 'SwiftPM crashed; continuing the build (attempt %d of %d)\n' "$((attempt + 1))" "$attempts" >&2
done

# The manual and the other scripts use this link, which Swift Build does not make in every version.
ln --symbolic --force --no-dereference --relative "$products" ".build/$configuration"
