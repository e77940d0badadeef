#!/usr/bin/env bash
# Prints the flags with which the compiler finds the modules of a finished build, one a line.
# Usage: scripts/module-flags.sh BUILD   (in the root of the checkout)
set -euo pipefail

readonly build="${1:?usage: scripts/module-flags.sh BUILD}"

# The native build system has a folder for the modules. Swift Build keeps them beside the products, and their maps elsewhere.
if [[ -d $build/Modules ]]; then
    printf '%s\n' -I "$build/Modules"
    generated=("$build"/*.build/module.modulemap)
else
    printf '%s\n' -I "$build"
    generated=("$build"/../../Intermediates.noindex/GeneratedModuleMaps*/C*.modulemap)
fi
scripts/library-flags.sh | sed --quiet '/^-Xcc$/ { N; p }'
# C modules that Swift modules import: those with system libraries, and those that were compiled.
for map in Sources/System/*/module.modulemap; do printf '%s\n' -I "$(dirname "$map")"; done
for map in "${generated[@]}" .build/checkouts/{Yams,GRDB.swift}/Sources/*/{include/,}module.modulemap \
    .build/checkouts/FlyingFox/*/include/module.modulemap; do
    [[ ! -f $map ]] || printf '%s\n' -Xcc "-fmodule-map-file=$map"
done
