#!/usr/bin/env bash
# Draws realistic inputs and compares what each program makes of them with the right values.
# Usage: Tests/Cases/run.sh PROGRAM…
set -euo pipefail

: "${1:?usage: Tests/Cases/run.sh PROGRAM…}"
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
environment="$here/../../.build/cases"
scratch="$(mktemp -d)"
trap 'rm -rf "$scratch"' EXIT
# shellcheck source=Tests/private-home.sh
source "$here/../private-home.sh"
enter_private_home "$scratch/home"

# The copy of the requirements marks a finished installation.
if ! cmp --quiet "$here/requirements.txt" "$environment/requirements.txt"; then
    python3 -m venv --clear "$environment"
    "$environment/bin/pip" install --quiet --disable-pip-version-check --requirement "$here/requirements.txt"
    cp "$here/requirements.txt" "$environment/"
fi
PATH="$environment/bin:$PATH"

"$here/make.sh" "$scratch/inputs" >/dev/null 2>"$scratch/log" || { cat "$scratch/log" >&2; exit 1; }
"$here/draw_outputs.py" "$scratch/outputs" >/dev/null
for program; do
    python3 "$here/check.py" "$program" "$scratch/inputs"
    python3 "$here/check_formats.py" "$program" "$scratch/inputs"
    python3 "$here/check_outputs.py" "$program" "$scratch/outputs"
done
python3 "$here/crashes.py" "$1"
