#!/usr/bin/env bash
# Installs the Python libraries into .build/accuracy, and compares a small sweep with them. `make check-accuracy` runs this.
# Usage: Benchmarks/Accuracy/run.sh PROGRAM [OPTION…]   (--help lists the options)
set -euo pipefail

: "${1:?usage: Benchmarks/Accuracy/run.sh PROGRAM [OPTION…]}"
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
readonly checkout="${here%/*/*}"
readonly environment="$checkout/.build/accuracy/environment"

# The copy of the requirements marks a finished installation.
cmp --quiet "$here/requirements.txt" "$environment/requirements.txt" ||
    "$checkout/scripts/stage.sh" accuracy 'Installing the Python libraries' "$here/install.sh" "$environment"

# Python compiles only the modules that are imported, and keeps them outside the sources.
unset PYTHONDONTWRITEBYTECODE
export PYTHONPYCACHEPREFIX="$environment/bytecode" PYTHONPATH="$checkout/Benchmarks/Performance"
exec "$environment/bin/python" "$here/check.py" "$@"
