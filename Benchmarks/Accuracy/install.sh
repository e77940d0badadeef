#!/usr/bin/env bash
# Makes a virtual environment with requirements.txt, and copies that file into it when it is complete.
# Usage: Benchmarks/Accuracy/install.sh FOLDER
set -euo pipefail

readonly environment="${1:?usage: Benchmarks/Accuracy/install.sh FOLDER}"
requirements="$(dirname "${BASH_SOURCE[0]}")/requirements.txt"
readonly install=("$environment/bin/python" -m pip install --no-compile --disable-pip-version-check)

fail() {
    printf 'check-accuracy: %s\n' "$*" >&2
    exit 1
}

python3 -m venv "$environment" || fail 'cannot make a virtual environment; install python3-venv'

# PyPI's PyTorch brings gigabytes of CUDA. A mirror in pip's configuration may have the CPU build; otherwise PyTorch's index does.
torch=("${install[@]}" --no-deps "$(grep '^torch==' "$requirements")+cpu" "$(grep '^torchvision==' "$requirements")")
"${torch[@]}" || "${torch[@]}" --extra-index-url https://download.pytorch.org/whl/cpu ||
    fail 'cannot install the CPU build of PyTorch; it needs Python 3.10 or newer, and access to download.pytorch.org'
"${install[@]}" --requirement "$requirements" || fail "cannot install $requirements; check that pip reaches PyPI"
cp "$requirements" "$environment/requirements.txt"
