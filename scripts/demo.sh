#!/usr/bin/env bash
# Runs the ablation of the demo generator, and ends by printing the path of the report.
# Usage: scripts/demo.sh path/to/i2vbench
set -euo pipefail

readonly program="${1:?usage: scripts/demo.sh path/to/i2vbench}"
readonly folder="demo-report"

mkdir -p "$folder"
results="$(mktemp)"
trap 'rm -f "$results"' EXIT
# Progress goes to the log, and the results are printed after it.
I2VBENCH_PROGRESS_SECONDS=2 "$(dirname "${BASH_SOURCE[0]}")/stage.sh" demo 'Running the ablation with demo weights' \
    bash -c '"${@:2}" >"$1"' demo "$results" "$program" ablate demo-56 --out "$folder"
cat "$results" >&2
[[ -s "$folder/report.md" ]] || {
    printf 'demo: the run ended without %s/report.md\n' "$folder" >&2
    exit 1
}

printf 'tables: %s/tables/*.md\nwith videos and charts: %s/report.html\n' "$folder" "$folder" >&2
printf '%s/report.md\n' "$PWD/$folder"
