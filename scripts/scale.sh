#!/usr/bin/env bash
# Shows how `sweep`, `show`, `report` and `compare` grow with the numbers of videos and variants. A model without a network
# draws tiny videos in 16 categories. Each cell has the CPU seconds and, in brackets, the highest resident memory in MiB.
#
# Usage: scripts/scale.sh I2VBENCH [SAMPLESxVARIANTS…]   (default: 100x4 1000x4 2x50 2x150)
# With SCALE_FOLDER, the runs are kept there, so that another build can be timed on them.
set -euo pipefail

tool="$(realpath "${1:?usage: scripts/scale.sh I2VBENCH [SAMPLESxVARIANTS…]}")"
readonly tool
shift
sizes=("$@")
((${#sizes[@]})) || sizes=(100x4 1000x4 2x50 2x150)
scratch="$(mktemp -d)"
trap 'rm -rf "$scratch"' EXIT
work="$(realpath "${SCALE_FOLDER:-$scratch}")"

# Runs the program and prints a cell.
measure() {
    python3 - "$tool" "$@" <<'PYTHON'
import resource, subprocess, sys

result = subprocess.run(sys.argv[1:], capture_output=True, text=True)
used = resource.getrusage(resource.RUSAGE_CHILDREN)
if result.returncode:
    sys.exit(f"{sys.argv[2]} ended with status {result.returncode}\n{result.stderr}")
print(f" {used.ru_utime + used.ru_stime:.1f} ({used.ru_maxrss // 1024}) |", end="")
PYTHON
}

# Usage: write_experiment SAMPLES VARIANTS
write_experiment() {
    python3 - "$1" <<'PYTHON'
import os, random, struct, sys, zlib

def chunk(name, body):
    return struct.pack(">I", len(body)) + name + body + struct.pack(">I", zlib.crc32(name + body))

random.seed(0)
for number in range(int(sys.argv[1])):
    folder = f"images/category-{number % 16}"
    os.makedirs(folder, exist_ok=True)
    rows = b"".join(b"\0" + random.randbytes(32 * 3) for _ in range(32))
    with open(f"{folder}/{number:05}.png", "wb") as file:
        file.write(b"\x89PNG\r\n\x1a\n" + chunk(b"IHDR", struct.pack(">IIBBBBB", 32, 32, 8, 2, 0, 0, 0)))
        file.write(chunk(b"IDAT", zlib.compress(rows)) + chunk(b"IEND", b""))
PYTHON
    cat >model.py <<'PYTHON'
import random

from i2vbench_worker import serve

DESCRIPTION = "{'descr': '|u1', 'fortran_order': False, 'shape': (8, 32, 32, 3), }"

def generate(request):
    with open(request["image"], "rb") as image:
        random.seed(image.read() + str(request["options"]["level"]).encode())
    with open(request["output"] + ".npy", "wb") as file:
        file.write(b"\x93NUMPY\x01\x00\x76\x00" + f"{DESCRIPTION:117}\n".encode() + random.randbytes(8 * 32 * 32 * 3))
    return file.name

serve(generate, name="Noise", fps=8, options={"level": {"type": "number", "default": 1}})
PYTHON
    cat >plan.yaml <<PLAN
test_sets: [images]
models: [{ model: model.py, options: { level: [$(seq --separator=, "$2")] } }]
metrics: temporal_flickering
PLAN
}

printf '| videos | variants | sweep | the same again | show | report | compare | database, bytes per video |\n'
printf '|---:|---:|---:|---:|---:|---:|---:|---:|\n'
for size in "${sizes[@]}"; do
    # A plain number counts videos.
    [[ $size == *x* ]] || size="$((size / 2))x2"
    samples="${size%x*}"
    variants="${size#*x}"
    mkdir -p "$work/$size"
    cd "$work/$size"
    [[ -f plan.yaml ]] || write_experiment "$samples" "$variants"
    printf '| %d | %d |' "$((samples * variants))" "$variants"
    measure sweep plan.yaml --quiet
    measure sweep plan.yaml --quiet
    measure show runs/plan
    measure report runs/plan --out "$scratch/report-$size"
    measure compare runs/plan --system 2 --baseline 1
    printf ' %d |\n' "$(($(stat --format %s runs/plan/store.sqlite) / (samples * variants)))"
done
