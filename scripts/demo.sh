#!/usr/bin/env bash
# Runs a third of the demo benchmark with its ablation rows and ends by printing the path of the report.
# All of it, in every metric: i2vbench run demo --ablate
# Usage: scripts/demo.sh path/to/i2vbench
set -euo pipefail

readonly program="${1:?usage: scripts/demo.sh path/to/i2vbench}"
readonly folder="demo-report"

mkdir -p "$folder"
# Ten videos are the fewest for an Inception Score.
metrics=subject_consistency,background_consistency,temporal_flickering,motion_smoothness,dynamic_degree
metrics+=,clipsim,fvd@i3d-tats,fid@inception-2015,inception_score@c3d-ucf101
"$program" run demo --ablate --limit 10 --metrics "$metrics" --out "$folder" --store "$folder/demo.sqlite" >&2
[[ -s "$folder/report.md" ]] || {
    printf 'demo: the run ended without %s/report.md\n' "$folder" >&2
    exit 1
}

printf 'tables to paste: %s/tables/*.md\nwith videos and charts: %s/report.html\n' "$folder" "$folder" >&2
printf '%s/report.md\n' "$PWD/$folder"
