#!/usr/bin/env bash
# Tests the adapter for the newest diffusers, installed as the manual says, on pipelines with few random weights. Then tests a
# model with several ranks, the reads of native libraries, and the adapter for vision-language models with mock servers.
# Usage: Tests/Adapters/run.sh PROGRAM
set -euo pipefail

program="$(realpath "${1:?usage: Tests/Adapters/run.sh PROGRAM}")"
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
environment="$here/../../.build/adapters"
work="$(mktemp --directory)"
trap 'rm -rf "$work"' EXIT
# shellcheck source=Tests/private-home.sh
source "$here/../private-home.sh"
enter_private_home "$work/home"

# These need no packages, so they run during the installation.
python3 "$here/judge_tests.py" "$program" &
judge_tests=$!

read -r -a installation < <(grep --max-count 1 '^pip install ' "$here/../../docs/diffusers.md")
# An environment of an earlier day may not have the newest versions.
stamp="$(date --utc +%F) ${installation[*]}"
export PIP_QUIET=1 PIP_DISABLE_PIP_VERSION_CHECK=1
if [[ ! -e $environment/complete || $(<"$environment/complete") != "$stamp" ]]; then
    rm -rf "$environment"
    python3 -m venv "$environment"
    # PyPI has no CPU build of PyTorch, but a mirror or a folder of wheels in pip's configuration may have one.
    torch=("$environment/bin/pip" install --no-deps 'torch==2.13.0+cpu')
    if ! { "${torch[@]}" || "${torch[@]}" --extra-index-url https://download.pytorch.org/whl/cpu; } >&2; then
        wait "$judge_tests"
        "$here/../skip.sh" 'needs the CPU build of PyTorch, and diffusers'
        exit
    fi
    PATH="$environment/bin:$PATH" "${installation[@]}" >&2
    printf '%s\n' "$stamp" >"$environment/complete"
fi
wait "$judge_tests"
export PATH="$environment/bin:$PATH" HF_HOME="$environment/huggingface"
cd "$work"
# The tensors are too small to share out, and PyTorch's idle threads would spin.
export OMP_NUM_THREADS=1

HF_HUB_OFFLINE=1 python3 "$here/diffusers_tests.py" "$program"
python3 "$here/ranks_tests.py" "$program"
python3 "$here/reads_tests.py" numpy safetensors sentencepiece sqlite3 tokenizers torch

# A number in its usual forms: the mean of 3, 4.5, 4 and 2.5.
coproc replies { exec python3 "$here/replies.py"; }
read -r port <&"${replies[0]}"
printf 'program: vlm_judge\nname: Motion\nserver: http://127.0.0.1:%s/v1\nquestion: How good?\nlowest: 1\nhighest: 5\n' "$port" >rated.yaml
"$program" demo render --count 4 --category balls --out rated >/dev/null
"$program" score rated --metrics rated.yaml --verbose | tee table
kill $!
wait $! 2>/dev/null || true
grep --quiet 'motion@external .* 3.50 .* 4$' table
printf 'the adapters work\n'
