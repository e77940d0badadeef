#!/usr/bin/env bash
# Runs tests with ONNX Runtime's CUDA provider over a stand-in for CUDA that has three GPUs and computes nothing.
# Usage: scripts/mock-gpus.sh VERSION CONFIGURATION [more arguments of swift test]
#   VERSION: of ONNX Runtime; empty for the newest tested one
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

: "${2:?usage: scripts/mock-gpus.sh VERSION CONFIGURATION [more arguments of swift test]}"
folder="$(scripts/onnxruntime.sh gpu "$1")"
driver="$(scripts/cuda-stand-in.sh "$folder")"
shift
# The tests of memory count what the whole process takes, so tests run one after another.
I2VBENCH_PLACEMENT=1 I2VBENCH_ONNXRUNTIME="$folder" LD_LIBRARY_PATH="$driver" STAND_IN_GPUS=3 \
    scripts/test.sh "$@" --no-parallel
