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

# The templates use generic vectors. Only the target, the masked loads and stores, and VNNI's assembly tie them to AVX-512.
for source in "$kernels"/avx512*.c; do
    sed --regexp-extended 's/,avx512[a-z]+//g; /define (CK_MASKS|INT16_VNNI)/d; /immintrin/d' "$source" >"$scratch/${source##*/}"
done

clang -O1 -Wall -Werror -I "$kernels" -I "$kernels/include" -pthread -o "$scratch/products" \
    "$here/products.c" "$scratch"/avx512*.c "$kernels"/{avx2,dispatch,pack,portable,shapes,stem}.c -lm
"$scratch/products"
