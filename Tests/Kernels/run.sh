#!/usr/bin/env bash
# Checks the matrix products of the AVX-512 tier on any x86-64 CPU with AVX2, by compiling that tier for AVX2.
# The Swift tests only reach the tiers that the CPU has. This needs clang, but no build of the package.
# Usage: Tests/Kernels/run.sh
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
readonly kernels="$here/../../Sources/Compute/CKernels"

if ! grep --quiet --word-regexp avx2 /proc/cpuinfo; then
    exec "$here/../skip.sh" 'needs a processor with AVX2'
fi

scratch="$(mktemp -d)"
trap 'rm -rf "$scratch"' EXIT

# The templates use generic vectors. Only the target and the masked loads and stores tie them to AVX-512.
sed --regexp-extended 's/,avx512[a-z]+//g; /define CK_MASKS/d; /immintrin/d' "$kernels/avx512.c" >"$scratch/avx512.c"

clang -O1 -Wall -Werror -I "$kernels" -I "$kernels/include" -pthread -o "$scratch/products" \
    "$here/products.c" "$scratch/avx512.c" "$kernels"/{avx2,pack,shapes,stem}.c -lm
"$scratch/products"
