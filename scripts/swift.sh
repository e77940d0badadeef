#!/usr/bin/env bash
# Calls SwiftPM with the flags that all make targets share, so that none of them compiles again what another has built.
# Usage: scripts/swift.sh build|test CONFIGURATION [more arguments]
#
# With I2VBENCH_QUICK=1, only the modules with numerical loops are optimised (see Package.swift). With 0, all are.
# The default is 1, unless the checkout already has a fully optimised build, which a test run should not replace.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

readonly usage='usage: scripts/swift.sh build|test CONFIGURATION [more arguments]'
readonly action="${1:?$usage}" configuration="${2:?$usage}"
shift 2
readonly marker=.build/fully-optimised

default=1
[[ ! -e $marker ]] || default=0
export I2VBENCH_QUICK="${I2VBENCH_QUICK:-$default}"

flags=()
if [[ $configuration == release ]]; then
    # Debug information slows the compiler, and the packages drop it anyway. Backtraces still name the functions.
    flags+=(-debug-info-format none)
    mkdir -p .build
    if [[ $I2VBENCH_QUICK == 1 ]]; then
        flags+=(-Xswiftc -Onone -Xswiftc -no-emit-module-separately-wmo)
        rm -f "$marker"
    else
        touch "$marker"
    fi
fi
exec swift "$action" --configuration "$configuration" "${flags[@]}" "$@"
