#!/usr/bin/env bash
# Runs a command as a user who has used i2vbench before, and fails if the command changes that user's files.
# The user's caches hold the weights in I2VBENCH_TEST_WEIGHTS (see scripts/published-weights.sh), so tests that expect
# missing weights fail if they look there.
# Usage: scripts/with-filled-home.sh COMMAND [ARGUMENT…]
set -euo pipefail

: "${1:?usage: scripts/with-filled-home.sh COMMAND [ARGUMENT…]}"
# shellcheck source=Tests/private-home.sh
source "$(dirname "${BASH_SOURCE[0]}")/../Tests/private-home.sh"
work="$(mktemp --directory)"
trap 'rm -rf "$work"' EXIT
enter_private_home "$work/home"

cache="$HOME/.cache/i2vbench/weights"
mkdir -p "$cache" "$HOME/.cache/huggingface"
if [[ -d ${I2VBENCH_TEST_WEIGHTS:-} ]]; then
    cp --archive --link "$I2VBENCH_TEST_WEIGHTS/." "$cache" 2>/dev/null ||
        cp --archive --remove-destination "$I2VBENCH_TEST_WEIGHTS/." "$cache"
    # As a hard link, this journal would change whenever a test uses the original folder.
    rm -rf "$cache/.digests"
    [[ ! -d $cache/huggingface/hub ]] || mv "$cache/huggingface/hub" "$HOME/.cache/huggingface/hub"
else
    "$(dirname "${BASH_SOURCE[0]}")/../Tests/skip.sh" 'needs published weights to fill the home folder; set I2VBENCH_TEST_WEIGHTS'
fi
# A setting that changes every message of the program, so that tests fail if they inherit it.
export I2VBENCH_MESSAGES=json

# The Swift toolchain keeps its own caches in the home folder.
list_files() {
    find "$HOME" \( -name '*swiftpm' -o -name clang \) -prune -o ! -type d -printf '%P %s %T@\n' | sort
}
list_files >"$work/before"
"$@"
if ! list_files | diff "$work/before" - >&2; then
    printf '%s changed the files above in the home folder\n' "$*" >&2
    exit 1
fi
