#!/usr/bin/env bash
# Fetches published weights for tests and prints their folder; nothing where they cannot be had, and says why.
# Usage: scripts/published-weights.sh PROGRAM
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

program="${1:?usage: scripts/published-weights.sh PROGRAM}"
folder="${I2VBENCH_TEST_WEIGHTS:-$PWD/.build/published-weights}"
export I2VBENCH_CACHE="$folder" HF_HOME="$folder/huggingface"
if "$program" weights fetch clip_vit_b32 dino_vitb16 vgg16 consisti2v_vae >&2; then
    # CLIP ViT-L/14 has 1.6 GiB, and is of use with LAION's head alone, which no hub has.
    "$program" weights fetch laion_aesthetic_l14 >&2 && "$program" weights fetch clip_vit_l14 >&2 ||
        printf 'skipped: aesthetic quality with published weights, because its weights cannot be had\n' >&2
    "$program" weights fetch dinov2_vitb14 >&2 ||
        printf 'skipped: the long protocol with published weights, because DINOv2 cannot be had\n' >&2
    Tests/trained-copies.sh real-i3d "$folder/trained/i3d_k400.safetensors" >&2 ||
        printf 'skipped: FVD with the trained I3D, because its weights cannot be had\n' >&2
    Tests/trained-copies.sh real-networks "$folder/trained/copies" >&2 ||
        printf 'skipped: the trained Inception, RAFT and AlexNet, because their weights cannot be had\n' >&2
    Tests/trained-copies.sh classifier "$folder/trained/inception_classifier.safetensors" >&2 ||
        printf 'skipped: the Inception Score with a trained classifier, because its weights cannot be had\n' >&2
    # The inputs of the checks come with them. The tests judge the results.
    "$program" weights check --quick >&2 || true
    echo "$folder"
else
    printf 'skipped: published weights, because neither their publishers nor the Hugging Face Hub can be reached\n' >&2
fi
