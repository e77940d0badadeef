#!/usr/bin/env bash
# Builds a CUDA and a cuDNN that compute nothing into an unpacked onnxruntime-gpu, where pip would put the real ones.
# Usage: scripts/cuda-stand-in.sh FOLDER   (what `scripts/onnxruntime.sh gpu` prints)
# Prints the folder of the driver, for LD_LIBRARY_PATH.
#
# The stand-in reads these variables:
#   STAND_IN_GPUS        number of GPUs (default 1), unless CUDA_VISIBLE_DEVICES lists them
#   STAND_IN_MEMORY_MIB  memory of a GPU (default 139 GiB)
#   STAND_IN_DRIVER      newest CUDA version of the driver, such as 12040 (default 13000)
#   STAND_IN_CAPABILITY  compute capability, such as 70 (default 90)
#   STAND_IN_CUBLAS_MIB, STAND_IN_CUDNN_MIB   memory of a handle (default 8)
#   STAND_IN_VERBOSE=1   prints when a process occupies a GPU, every new cuDNN handle, and the peak of device memory at the end
#   STAND_IN_VERBOSE=2   also names every kernel that is launched
set -euo pipefail

folder="$(realpath "${1:?usage: scripts/cuda-stand-in.sh FOLDER}")"
sources="$(dirname "${BASH_SOURCE[0]}")/../Tests/AcceleratorTests/StandIn"
driver="$folder/stand-in-driver"
toolkit="$folder/nvidia/stand_in/lib"
provider="$folder/onnxruntime/capi/libonnxruntime_providers_cuda.so"
major="$(readelf --dynamic "$provider" | sed -n 's/.*\[libcudart\.so\.\([0-9]*\)\]/\1/p')"
mkdir -p "$driver" "$toolkit"

# Every library exports only its own functions, so that device memory is counted in one place.
build() {
    local library="$1" source="$2" symbols="$3"
    local name
    name="$(basename "$library")"
    printf '%s { global: %s; local: *; };\n' "$name" "$symbols" >"$driver/symbols"
    clang -w -O1 -fPIC -shared -DCUDA_MAJOR="$major" -Wl,-soname,"$name" -Wl,--version-script="$driver/symbols" \
        "$sources/$source" -o "$library"
}
build "$driver/libcuda.so.1" cuda.c 'cu[A-Z]*'
build "$toolkit/libcudart.so.$major" cuda.c 'cuda*; __cuda*'
build "$toolkit/libcublas.so.$major" cuda.c 'cublas*'
build "$toolkit/libcublasLt.so.$major" cuda.c 'cublasLt*'
build "$toolkit/libcurand.so.10" cuda.c 'curand*'
build "$toolkit/libcufft.so.11" cuda.c 'cufft*'
build "$toolkit/libnvrtc.so.$major" cuda.c 'nvrtc*'
build "$toolkit/libnvrtc-builtins.so.0.0" cuda.c 'nvrtcVersion'
build "$toolkit/libcudnn.so.9" cudnn.c 'cudnn*'
printf '%s\n' "$driver"
