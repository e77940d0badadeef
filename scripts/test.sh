#!/usr/bin/env bash
# Builds and runs tests, and prints what failed, what was skipped, and the counts. The whole output is in .build/logs.
# With I2VBENCH_TEST_STRICT=1, a skip whose reason is not in Tests/allowed-skips.txt fails the run.
# I2VBENCH_TEST_LISTED lists that many of the slowest tests.
# Usage: scripts/test.sh CONFIGURATION [more arguments of swift test]
#
# If the filter begins with a test target, as in `--filter ReportsTests` or `--filter ReportsTests.TableTests`, only that
# target and the modules below it are built.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

readonly configuration="${1:?usage: scripts/test.sh CONFIGURATION [more arguments of swift test]}"
shift

# shellcheck source=scripts/direct-python.sh
source scripts/direct-python.sh

# A crash names the functions that led to it.
export SWIFT_BACKTRACE="${SWIFT_BACKTRACE:-enable=yes,interactive=no,color=no,threads=crashed,registers=none,images=none,limit=40,top=0}"

events="$(mktemp --directory)"
# Tests write their times here; see Tests/TestSupport/TestTimes.swift.
I2VBENCH_TEST_TIMES="$(mktemp)"
export I2VBENCH_TEST_TIMES
trap 'rm -rf "$events" "$I2VBENCH_TEST_TIMES"' EXIT

filters=()
previous=''
for argument; do
    [[ $previous != --filter ]] || filters+=("$argument")
    [[ $argument != --filter=* ]] || filters+=("${argument#*=}")
    previous="$argument"
done
if ((${#filters[@]} == 1)) && [[ ${filters[0]} =~ ^([A-Za-z]+Tests)(\.[^|]*)?$ && -d Tests/${BASH_REMATCH[1]} ]]; then
    export I2VBENCH_TEST_TARGET="${BASH_REMATCH[1]}"
fi

# `swift test` would build both programs. Only two test targets start one of them.
if [[ ${I2VBENCH_TEST_TARGET:-CommandLineTests} =~ ^(CommandLine|Installation)Tests$ ]]; then
    scripts/stage.sh build 'Building the program' scripts/swift.sh build "$configuration" --product i2vbench
fi
scripts/stage.sh build-tests 'Building the tests' scripts/swift.sh build-tests "$configuration"

options=(--skip-build --disable-xctest --event-stream-version 0)
# Tests use no testable imports; without them, the build and the tests share their products.
[[ $configuration != release ]] || options+=(--disable-testable-imports)
status=0

# Usage: run_tests NAME [more arguments of swift test]
run_tests() {
    scripts/stage.sh tests "Running $1" scripts/swift.sh test "$configuration" "${options[@]}" \
        --event-stream-output-path "$events/$1" "${@:2}" || status=$?
}

if [[ -n ${I2VBENCH_TEST_TARGET:-} || $(scripts/swift.sh system "$configuration") == native ]]; then
    run_tests 'the tests' "$@"
else
    # Swift Build makes a program of each test target. In one call of Swift 6.3, each would overwrite the events of the last.
    for target in Tests/*Tests; do run_tests "${target##*/}" --test-product "${target##*/}" "$@"; done
fi

# Prints the tests with the largest sums of one kind of time.
# Usage: print_times KIND COUNT TITLE
print_times() {
    grep --quiet "^$1" "$I2VBENCH_TEST_TIMES" || return 0
    printf '\n%s:\n' "$3"
    LC_ALL=C awk -F '\t' -v kind="$1" '
        $1 == kind { sum[$3] += $2; sum["all together"] += $2 }
        END { for (name in sum) printf "%7.1f %s\n", sum[name], name }' "$I2VBENCH_TEST_TIMES" |
        LC_ALL=C sort --numeric-sort --reverse | sed --quiet "1,$(($2 + 1))p"
}

if [[ -n ${I2VBENCH_TEST_LISTED:-} ]]; then
    print_times wall "$I2VBENCH_TEST_LISTED" 'Slowest tests, in seconds for all their cases, while other tests ran'
    print_times child "$I2VBENCH_TEST_LISTED" 'CPU seconds of the processes that tests started'
fi
scripts/test-summary.py "$events" || ((status != 0)) || status=1
exit "$status"
