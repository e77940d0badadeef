#!/usr/bin/env bash
# Writes third parties' copies of trained networks for the tests. They are no source of official weights.
# Fails if the test data that describes them is missing.
# Usage: Tests/trained-copies.sh RECIPE TARGET
#   real-i3d       writes I3D as a file
#   real-networks  writes Inception v3, RAFT and AlexNet into a folder
#   classifier     writes torchvision's Inception v3 as a file
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

readonly target="${2:?usage: Tests/trained-copies.sh RECIPE TARGET}"
recipe="${I2VBENCH_SHARED:-../shared}/parity/$1/weights.py"
[[ $1 != classifier ]] || recipe=Tests/Parity/inception_classifier.py
readonly environment="$PWD/.build/trained-copies"

[[ ! -e $target ]] || exit 0
[[ -f $recipe ]] || exit 1
mkdir -p "$(dirname "$target")"
[[ -x $environment/bin/pip ]] || python3 -m venv "$environment"
"$environment/bin/python" -m pip install --quiet --disable-pip-version-check numpy safetensors
"$environment/bin/python" "$recipe" "$target.incomplete"
mv "$target.incomplete" "$target"
