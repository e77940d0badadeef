#!/usr/bin/env bash
# Builds the example programs against the modules of a finished build. Only `Metrics` is compiled again, with two more
# metrics that are added as `Sources/README.md` says. Prints the folder of the programs.
# Usage: Tests/Example/build.sh [BUILD]   (default: .build/release)
set -euo pipefail

checkout="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
build="$(realpath "${1:-$checkout/.build/release}")"
cd "$checkout"
readonly folder="$checkout/.build/example"
scratch="$(mktemp -d)"
trap 'rm -rf "$scratch"' EXIT
# shellcheck source=Tests/private-home.sh
source Tests/private-home.sh
enter_private_home "$scratch/home"
mkdir -p "$folder"

# SwiftPM has to accept the library as a dependency, with its product, flags and plug-in. One small module shows that.
env --unset I2VBENCH_QUICK swift build --package-path Tests/Example --scratch-path "$folder/package" \
    -debug-info-format none --disable-index-store --target SourceCommit >&2

mapfile -t includes < <(scripts/module-flags.sh "$build")
compile() {
    swiftc -swift-version 6 -whole-module-optimization -module-cache-path "$build/ModuleCache" -Xcc -fPIC \
        "${includes[@]}" "$@" >&2
}

sed '/let ofWholeVideos: .* = \[$/a \        FirstLastConsistency(), MeanBrightness(),' Metrics/MetricRegistry.swift \
    >"$scratch/MetricRegistry.swift"
if [[ -d $build/Modules ]]; then
    derived="$build/Metrics.build/DerivedSources"
    grep --invert-match -E '/(i2vbench|Metrics|ArgumentParser[A-Za-z]*)\.build/' "$build/i2vbench.product/Objects.LinkFileList"
else
    # Swift Build links each module into one object file.
    derived="$(realpath "$build"/../../Intermediates.noindex/i2vbench.build/"${build##*/}"/Metrics*.build/DerivedSources)"
    printf '%s\n' "$build"/*.o | grep --invert-match -E '/(Metrics|ArgumentParser[A-Za-z]*|[A-Za-z]*TestSupport|SharedCases|PrivateHome)\.o$'
fi >"$scratch/objects"
mapfile -t sources < <(find Metrics Tests/Example/{FirstLastConsistency,MeanBrightness} "$derived" \
    -name '*.swift' ! -name MetricRegistry.swift ! -path '*.docc/*')
# SwiftPM derives the package's name from that of the checkout's folder.
package="$(sed -E 's/.*/\L&/; s/\.git$//; s/^[0-9]|[^[:alnum:]]/_/g' <<<"${checkout##*/}")"
compile -module-name Metrics -package-name "$package" -parse-as-library \
    -enable-upcoming-feature ExistentialAny -enable-upcoming-feature MemberImportVisibility \
    -c "${sources[@]}" "$scratch/MetricRegistry.swift" -o "$scratch/Metrics.o"

read -r -a libraries < <(sed --quiet -E 's/.*pkgConfig: "([^"]+)".*/\1/p' Package.swift | xargs pkg-config --libs)
mapfile -t -O "${#libraries[@]}" libraries < <(scripts/library-flags.sh | sed /^-Xswiftc$/d)
for example in Tests/Example/Sources/*; do
    name="${example##*/}"
    options=()
    [[ -f $example/main.swift ]] || options+=(-parse-as-library)
    # Without the package's name, the examples see only what is public.
    compile -module-name "$name" "${options[@]}" "$example"/*.swift "$scratch/Metrics.o" "@$scratch/objects" \
        "${libraries[@]}" -o "$folder/$name"
done
scripts/resources.sh "$build" | xargs --delimiter='\n' ln --symbolic --force --target-directory "$folder"
printf '%s\n' "$folder"
