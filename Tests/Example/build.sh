#!/usr/bin/env bash
# Builds the example programs against a copy of this checkout that has two more metrics, added as `docs/architecture.md`
# says. Prints the folder of the programs.
# Usage: Tests/Example/build.sh
set -euo pipefail

checkout="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
scratch="$(mktemp -d)"
trap 'rm -rf "$scratch"' EXIT
# shellcheck source=Tests/private-home.sh
source "$checkout/Tests/private-home.sh"
enter_private_home "$scratch/home"

copy="$checkout/.build/example/i2vbench"
rm -rf "$copy"
mkdir -p "$copy"
(cd "$checkout" && cp -a Package.* Sources Metrics Benchmarks Reports Plugins Tests scripts "$copy")
cp -r "$checkout/Tests/Example"/{FirstLastConsistency,MeanBrightness} "$copy/Metrics"
sed -i '/let ofWholeVideos: .* = \[$/a \        FirstLastConsistency(), MeanBrightness(),' "$copy/Metrics/MetricRegistry.swift"

# Modules with numerical loops are optimised, as in `make demo`.
build() {
    I2VBENCH_QUICK=1 swift build --package-path "$copy/Tests/Example" --scratch-path "$checkout/.build/example/build" \
        -Xcc -O2 -debug-info-format none --disable-index-store "$@"
}
build >&2
build --show-bin-path
