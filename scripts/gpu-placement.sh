#!/usr/bin/env bash
# Asks ONNX Runtime's CUDA provider, without a GPU, whether it would run every operation of every network.
#
# A stand-in for CUDA answers the provider: memory is the host's and kernels do nothing. So this finds operations, types and
# shapes that a GPU would refuse, and says nothing about numbers or speed. Downloads two wheels of about 250 MB
# the first time.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# The oldest supported version, which is built for CUDA 12, and the newest tested one, for CUDA 13.
for version in 1.26.0 1.32.0; do
    printf '==> ONNX Runtime %s\n' "$version"
    scripts/mock-gpus.sh "$version" "${1:-release}" --filter 'PlacementTests|MockGPUTests'
done
