#!/usr/bin/env bash
# Compares the bundled generator with the authors' PyTorch code: the manual's example, all eight variants, and other settings.
# Usage: I2VBENCH_TEST_CHECKOUT=FOLDER Tests/Authors/run.sh PROGRAM [full]   (full: only the full-size model, with random weights)
# FOLDER is your clone of TIGER-AI-Lab/ConsistI2V. The python3 on the PATH needs the packages that docs/paper.md lists.
set -euo pipefail

program="$(realpath "${1:?usage: Tests/Authors/run.sh PROGRAM [full]}")"
checkout="$(realpath "${I2VBENCH_TEST_CHECKOUT:?set it to your clone of TIGER-AI-Lab/ConsistI2V}")"
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
work="$(mktemp --directory)"
trap 'rm -rf "$work"' EXIT
# shellcheck source=Tests/private-home.sh
source "$here/../private-home.sh"
enter_private_home "$work/home"
cd "$work"
ln -s "$checkout" ConsistI2V
export CUDA_VISIBLE_DEVICES='' OMP_WAIT_POLICY=passive

# Usage: compare VIDEOS COMMAND [ARGUMENT…]
compare() {
    rm -rf both
    "$program" "${@:2}" --generator consisti2v,consisti2v_pytorch --generator-option checkout=ConsistI2V \
        --limit 1 --lossless --metrics flicker --no-report --out both >/dev/null
    python3 "$here/compare.py" both "$1"
}

if [[ ${2:-} == full ]]; then
    "$program" demo render --count 1 --category boats --out clips >/dev/null
    compare 1 sweep clips --generator-weights synthetic --steps 2 --width 64 --height 64
    exit
fi

example="$(sed -n '/^i2vbench demo render/,/^```/p' "$here/../../docs/paper.md" | grep -v '^```' | sed 's/--weights official/--weights demo/')"
PATH="$(dirname "$program"):$PATH" bash -ec "$example" | tee example.txt
grep --quiet --extended-regexp '^PSNR.* ([6-9][0-9]|100)\.[0-9]' example.txt

compare 8 ablate demo --factorial --steps 2
compare 2 sweep demo --steps 2 --preset paper --eta 0.5 --noise progressive --image-guidance 2 --frames 8 --frame-stride 2 \
    --negative-prompt 'a red ball' --frameinit-filter butterworth --vary camera=none,zoom_in
compare 1 sweep demo --generator-weights small --width 128 --height 128
printf 'the generators agree\n'
