#!/usr/bin/env bash
# Builds a clone of the last commit with a `swift` whose default is Swift Build. Each program must run and know that commit.
# Usage: Tests/SwiftBuild/run.sh [PART…]   (default: all parts)
#   make       the README's two commands
#   packages   the archive, and pip from a git URL
#   plain      swift build, swift run and swift test
#   dependent  a package that depends on ours
#
# The clone stays in .build/swiftbuild, so a second call compiles only what has changed.
set -euo pipefail

checkout="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
readonly clone="$checkout/.build/swiftbuild/i2vbench"
commit="$(git -C "$checkout" rev-parse HEAD)"
scratch="$(mktemp --directory)"
trap 'rm -rf "$scratch"' EXIT
export PATH="$checkout/Tests/SwiftBuild/bin:$PATH"
unset I2VBENCH_BUILD_SYSTEM

fail() {
    printf 'error: %s\n' "$*" >&2
    exit 1
}

# Usage: require_commit COMMAND [ARGUMENT…]
require_commit() {
    local version
    version="$("$@" --version | tail -n 1)"
    [[ $version == *"(${commit:0:10})" ]] || fail "$* has the version '$version', expected the commit ${commit:0:10}"
}

part_make() {
    [[ $(scripts/swift.sh system release) == swiftbuild ]] || fail 'Swift Build is not the default'
    rm -rf demo-report
    make --silent demo >"$scratch/demo.txt"
    scripts/check-report.sh "$(tail -n 1 "$scratch/demo.txt")"
    require_commit .build/release/i2vbench
    make --silent test
}

part_packages() {
    I2VBENCH_QUICK="${I2VBENCH_QUICK:-1}" ZSTD_CLEVEL=3 make --silent wheel
    require_commit .build/archive/i2vbench-*/bin/i2vbench
    Packaging/test-archive.sh .build/archive/i2vbench-*.tar.zst

    # pip makes a clone of its own, and builds that.
    python3 -m venv "$scratch/python"
    "$scratch/python/bin/pip" install --quiet --disable-pip-version-check "git+file://$clone@$commit"
    require_commit "$scratch/python/bin/i2vbench"
}

part_plain() {
    swift build
    require_commit swift run i2vbench
    I2VBENCH_TEST_TARGET=InstallationTests swift test
}

part_dependent() {
    local program=.build/release/i2vbench example=(swift run --package-path "$clone/Tests/Example" Example)
    make --silent program
    for name in balls fish; do "$program" demo render --quiet --category "$name" --count 2 --out "$scratch/$name"; done
    (cd "$scratch" && "${example[@]}" balls fish)
    grep --quiet --recursive "${commit:0:10}" "$scratch" --include='*.md' || fail "the example's report does not name the commit"
}

[[ -d $clone ]] || git clone --quiet --no-checkout "$checkout" "$clone"
cd "$clone"
git fetch --quiet "$checkout" HEAD
git checkout --quiet --force --detach "$commit"

(($# > 0)) || set -- make packages plain dependent
for part; do
    printf '\n==> %s, with Swift Build\n' "$part" >&2
    "part_$part"
done
