#!/usr/bin/env bash
# Runs tests and says at the end what took long, what failed and what was skipped, which is far up in the output of a
# thousand tests.
# With I2VBENCH_TEST_STRICT=1, a skip whose reason is not in Tests/allowed-skips.txt fails the run.
# I2VBENCH_TEST_LISTED sets how many tests are listed with the CPU time of their child processes.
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

log="$(mktemp)"
# Tests write their times here; see Tests/TestSupport/TestTimes.swift.
I2VBENCH_TEST_TIMES="$(mktemp)"
export I2VBENCH_TEST_TIMES
trap 'rm -f "$log" "$I2VBENCH_TEST_TIMES"' EXIT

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

build_and_test() {
    local options=(--skip-build)
    # Tests use no testable imports; without them, the build and the tests share their products.
    [[ $configuration != release ]] || options+=(--disable-testable-imports)
    # `swift test` would build both programs. Only two test targets start one of them.
    if [[ ${I2VBENCH_TEST_TARGET:-CommandLineTests} =~ ^(CommandLine|Installation)Tests$ ]]; then
        scripts/swift.sh build "$configuration" --product i2vbench || return
    fi
    scripts/swift.sh build "$configuration" --product i2vbenchPackageTests || return
    scripts/swift.sh test "$configuration" "${options[@]}" "$@"
}

status=0
build_and_test "$@" 2>&1 | tee "$log" || status=$?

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

print_times wall 15 'Slowest tests, in seconds for all their cases, while other tests ran'
print_times child "${I2VBENCH_TEST_LISTED:-15}" 'CPU seconds of the processes that tests started'
build_seconds="$(sed --quiet -E 's/^Build .*complete! \(([0-9]+)[.0-9]*s\)$/\1/p' "$log" |
    awk '{ sum += $1 } END { print sum }')"
[[ -z $build_seconds ]] || printf '\nThe build took %d s and the tests %d s.\n' "$build_seconds" "$((SECONDS - build_seconds))"
if ((status != 0)); then
    printf '\nWhat failed:\n'
    grep --text -E -A 4 '^✘ .*recorded an issue|error: |[Ff]atal error|^✘ Test run' "$log" | grep --text -v -E '^(◇|✔|--)' || true
fi
# Each line is the number of tests and suites, and their reason.
skipped="$(sed --quiet -E 's/^➜ .* skipped: "(.*)"$/\1/p; s/^➜ .* skipped\.$/no reason given/p' "$log" | sort | uniq --count)"
if [[ -n $skipped ]]; then
    printf '\nSkipped tests, by reason:\n'
    while read -r count reason; do
        printf '%7d ' "$count"
        Tests/skip.sh "$reason" 2>&1 || status=1
    done <<<"$skipped"
fi
exit "$status"
