#!/usr/bin/env bash
# Asks ONNX Runtime's CUDA provider, without a GPU, whether it would run every operation of every network.
#
# A stand-in for CUDA answers the provider: memory is the host's and kernels do nothing. So this finds operations, types and
# shapes that a GPU would refuse, and says nothing about numbers or speed. NVIDIA's own compiler checks the source of our
# kernels. Downloads about 700 MB the first time.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# The oldest supported version, which is built for CUDA 12, and the newest tested one, for CUDA 13.
declare -A compilers=([1.26.0]=nvidia-cuda-nvrtc-cu12==12.9.86 [1.32.0]=nvidia-cuda-nvrtc==13.0.88)
for version in 1.26.0 1.32.0; do
    printf '==> ONNX Runtime %s\n' "$version"
    folder="$PWD/.build/nvrtc-$version"
    [[ -d $folder ]] || python3 -m pip install --quiet --no-deps --target "$folder" "${compilers[$version]}"
    I2VBENCH_TEST_NVRTC="$(realpath "$folder"/nvidia/*/lib/libnvrtc.so.1?)" \
        scripts/test.sh "${1:-release}" --filter AcceleratorTests.NVRTCTests
    scripts/mock-gpus.sh "$version" "${1:-release}" --filter 'PlacementTests|MockGPUTests'
done
