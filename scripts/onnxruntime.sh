#!/usr/bin/env bash
# Fetches ONNX Runtime and prints its folder. Tests run the graphs of GPUs with the one for processors.
# Usage: scripts/onnxruntime.sh [gpu|'' [VERSION]]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

readonly version="${2:-1.32.0}"
package="onnxruntime${1:+-$1}"
folder="$PWD/.build/$package-$version"
if [[ ! -d "$folder/onnxruntime" ]]; then
    scratch="$(mktemp -d)"
    trap 'rm -rf "$scratch"' EXIT
    python3 -m pip download --quiet --no-deps --only-binary :all: --python-version 3.11 \
        --platform=manylinux_2_{27,28,34}_"$(uname -m)" --dest "$scratch" "$package==$version" >&2
    mkdir -p "$folder"
    python3 -m zipfile -e "$scratch"/*.whl "$folder"
fi
echo "$folder"
