#!/usr/bin/env bash
# Runs tests and says at the end what failed and what was skipped, which is far up in the output of a thousand tests.
# With I2VBENCH_TEST_STRICT=1, a skip whose reason is not in Tests/allowed-skips.txt fails the run.
# Usage: scripts/test.sh CONFIGURATION [more arguments of swift test]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

readonly configuration="${1:?usage: scripts/test.sh CONFIGURATION [more arguments of swift test]}"
shift

# A crash names the functions that led to it.
export SWIFT_BACKTRACE="${SWIFT_BACKTRACE:-enable=yes,interactive=no,color=no,threads=crashed,registers=none,images=none,limit=40,top=0}"

log="$(mktemp)"
trap 'rm -f "$log"' EXIT

# Tests use no testable imports; without them, the build and the tests share their products.
status=0
scripts/swift.sh test "$configuration" --disable-testable-imports "$@" 2>&1 | tee "$log" || status=$?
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
