#!/usr/bin/env bash
# Runs programs as the documentation shows them, so that those that readers have written keep working.
# Usage: Tests/Example/run.sh PROGRAM [BUILT]   (BUILT: what build.sh printed; without it, build.sh runs first)
set -euo pipefail

program="$(realpath "${1:?usage: Tests/Example/run.sh PROGRAM [BUILT]}")"
checkout="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
built="${2:-$("$checkout/Tests/Example/build.sh" "$(dirname "$program")")}"
scratch="$(mktemp -d)"
trap 'rm -rf "$scratch"' EXIT
# shellcheck source=Tests/private-home.sh
source "$checkout/Tests/private-home.sh"
enter_private_home "$scratch/home"

cd "$scratch"
for name in balls fish; do "$program" demo render --quiet --category "$name" --count 2 --out "$name"; done
"$built/Example" balls fish
"$built/Pages" balls fish

# The tutorial compares two models, whose videos have the same names.
cp -r balls/balls mine
mkdir baseline
for video in fish/fish/fish-*; do cp "$video" "baseline/balls-${video##*-}"; done
"$built/Tutorial" | tee table.txt
grep --quiet 'no significant difference' table.txt
