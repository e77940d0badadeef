#!/usr/bin/env bash
# Runs the program's path for GPUs on a real second device: ONNX Runtime's WebGPU plugin, on a software Vulkan driver.
# The plugin computes attention wrongly, so a run has to stop. Without its faulty operations, everything has to match the CPU.
# Needs a C compiler, and micromamba to install the driver from conda-forge.
# Usage: Tests/SecondDevice/run.sh PROGRAM
set -euo pipefail

program="$(realpath "${1:?usage: Tests/SecondDevice/run.sh PROGRAM}")"
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
kept="$(realpath --canonicalize-missing "$here/../../.build/second-device")"
work="$(mktemp --directory)"
trap 'rm -rf "$work"' EXIT

fail() {
    printf '%s\n' "$*" >&2
    exit 1
}

runtime="$("$here/../../scripts/onnxruntime.sh" '' 1.32.0)/onnxruntime/capi/libonnxruntime.so.1.32.0"
plugin="$kept/plugin/onnxruntime_ep_webgpu/libonnxruntime_providers_webgpu.so"
driver="$kept/mesa/share/vulkan/icd.d/lvp_icd.x86_64.json"
[[ -f $plugin ]] || python3 -m pip install --quiet --no-deps --target "$kept/plugin" onnxruntime-ep-webgpu==0.5.0
if [[ ! -f $driver ]]; then
    command -v micromamba >/dev/null || fail "this test needs micromamba, because the plugin rejects Debian 12's driver"
    micromamba create --yes --quiet --prefix "$kept/mesa" --channel conda-forge mesa-lavapipe=26.2.3 libvulkan-loader >&2
fi

mkdir "$work/lib"
cc -O1 -Wall -Werror -shared -fPIC -o "$work/lib/shim.so" "$here/shim.c" -ldl -lpthread
ln --symbolic shim.so "$work/lib/libcuda.so.1"
ln --symbolic shim.so "$work/lib/libcudnn.so.9"
# FFmpeg would otherwise load the system's older libxcb first, and the driver would not open.
ln --symbolic "$kept"/mesa/lib/{libxcb*.so.[0-9],libdrm.so.2,libvulkan.so.1} "$work/lib/"

# shellcheck source=Tests/private-home.sh
source "$here/../private-home.sh"
enter_private_home "$work/home"
cd "$work"
export I2VBENCH_ONNXRUNTIME="$work/lib/shim.so" SHIM_RUNTIME="$runtime" SHIM_PLUGIN="$plugin" LD_LIBRARY_PATH="$work/lib"
export VK_ICD_FILENAMES="$driver" MESA_SHADER_CACHE_DIR="$kept/shaders"
export ORT_WEBGPU_EP_ALLOW_SOFTWARE_ADAPTER=1 ORT_DISABLE_TELEMETRY=1

readonly one_video=(sweep demo --limit 1 --steps 1 --frames 4 --no-report)

printf "With the plugin's own attention:\n"
status=0
I2VBENCH_CACHE=faulty-cache "$program" "${one_video[@]}" --metrics temporal_flickering --device cuda --out faulty \
    2>errors.txt || status=$?
cat errors.txt
((status == 1)) || fail "the run should have stopped with exit code 1, but ended with $status"
grep --quiet 'attention” wrongly' errors.txt || fail 'the run did not stop at the attention'

printf '\nWithout the faulty operations:\n'
export SHIM_AVOID_FAULTS=1
"$program" doctor --device cuda | sed --quiet '/^device/,$p'

"$program" demo render --count 1 --category boats --out clips >/dev/null
for device in cpu cuda; do
    "$program" score clips --weights demo --no-report --recompute --device "$device" --out "scored-$device" \
        --metrics subject_consistency,background_consistency,motion_smoothness,dynamic_degree >/dev/null
    "$program" "${one_video[@]}" --metrics temporal_flickering --device "$device" --out "generated-$device" >/dev/null
done
# The networks of metrics compute in fp32, and the model in fp16.
python3 "$here/compare.py" scored-cpu scored-cuda 1e-5
python3 "$here/compare.py" generated-cpu generated-cuda 1e-3
