#!/usr/bin/env bash
# Makes the documentation of the library from a finished build. A broken link in it is an error.
# Usage: scripts/docs.sh FOLDER [CONFIGURATION]
set -euo pipefail

folder="${1:?usage: scripts/docs.sh FOLDER [CONFIGURATION]}"
build=".build/${2:-release}"
scratch="$(mktemp -d)"
trap 'rm -rf "$scratch"' EXIT

mapfile -t includes < <(scripts/module-flags.sh "$build")

archives=()
for catalog in Sources/*/*.docc Sources/*/*/*.docc Metrics/*.docc Benchmarks/Demo/*.docc Reports/*.docc; do
    module="$(basename "$catalog" .docc)"
    mkdir -p "$scratch/symbols/$module"
    # `I2VBenchKit` and `Reports` pass on the names of other modules.
    passed_on=Workflows,Harness,Planning,Running,Results,StoredWork
    [[ $module != Reports ]] || passed_on=Analysis
    swift symbolgraph-extract -module-name "$module" "${includes[@]}" -target "$(uname -m)-unknown-linux-gnu" \
        -experimental-allowed-reexported-modules="$passed_on" -minimum-access-level public \
        -output-dir "$scratch/symbols/$module"
    # Comments describe the parameters that need it.
    docc convert "$catalog" --additional-symbol-graph-dir "$scratch/symbols/$module" \
        --fallback-bundle-identifier "i2vbench.$module" --fallback-default-module-kind Module \
        --disable-parameters-and-returns-validation --warnings-as-errors \
        --output-dir "$scratch/$module.doccarchive"
    archives+=("$scratch/$module.doccarchive")
done
rm -rf "$folder"
docc merge "${archives[@]}" --synthesized-landing-page-name I2VBench --output-path "$folder"
echo "documentation: $folder (serve it with: python3 -m http.server --directory $folder)"
