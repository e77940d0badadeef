#!/usr/bin/env bash
# Runs the bundled generator, five pipelines of diffusers with few random weights, and a small worker side by side: from plan to
# report, killed midway and resumed. Then a small vision-language model judges two videos.
# Usage: Tests/Adapters/run.sh PROGRAM
set -euo pipefail

readonly program="$(realpath "${1:?usage: Tests/Adapters/run.sh PROGRAM}")"
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
# I2VGen-XL needs transformers 4, which newer versions of diffusers refuse.
packages=("torch==2.13.0+cpu" diffusers==0.35.2 transformers==4.57.1 accelerate ftfy pillow numpy)
environment="$here/../../.build/adapters"
work="$(mktemp --directory)"
trap 'rm -rf "$work"' EXIT
# shellcheck source=Tests/private-home.sh
source "$here/../private-home.sh"
enter_private_home "$work/home"

python3 "$here/judge_tests.py" "$program"

if [[ ! -e $environment/complete ]]; then
    python3 -m venv "$environment"
    install=("$environment/bin/pip" install --quiet --disable-pip-version-check "${packages[@]}")
    # PyPI has no CPU build of PyTorch, but a mirror or a folder of wheels in pip's configuration may have one.
    if ! { "${install[@]}" || "${install[@]}" --extra-index-url https://download.pytorch.org/whl/cpu; } >&2; then
        "$here/../skip.sh" 'needs the CPU build of PyTorch, and diffusers'
        exit
    fi
    touch "$environment/complete"
fi
export PATH="$environment/bin:$PATH" HF_HOME="$environment/huggingface"
cd "$work"
HF_HUB_OFFLINE=1 python3 "$here/tiny_pipelines.py" tiny >/dev/null 2>&1

cat > small.py <<'END'
import json, os, sys
from PIL import Image

print(json.dumps({"protocol": 1, "name": "Small", "frames": 8, "fps": 8}))
for line in sys.stdin:
    request = json.loads(line)
    image = Image.open(request["image"]).convert("RGB")
    os.makedirs(request["output"])
    for number in range(8):
        image.rotate(number).save(f"{request['output']}/{number:03}.png")
    print(json.dumps({"id": request["id"]}))
END
small="width: 32, height: 32, num_inference_steps: 2"
cat > plan.yaml <<END
suites: [{ suite: demo, limit: 2 }]
systems:
  - consisti2v
  - { system: diffusers_i2v, options: { model: tiny/tiny-i2vgen-xl, num_frames: 8, $small } }
  - { system: diffusers_i2v, options: { model: tiny/tiny-svd, num_frames: 8, $small } }
  - { system: diffusers_i2v, options: { model: tiny/tiny-cogvideox, num_frames: 9, $small } }
  - { system: diffusers_i2v, options: { model: tiny/tiny-wan, num_frames: 9, $small } }
  - { system: diffusers_i2v, options: { model: tiny/tiny-ltx, num_frames: 9, $small } }
  - small.py
options: { steps: 2 }
metrics: [subject_consistency, temporal_flickering]
END

videos() { find runs/plan/videos -name '*.mp4' 2>/dev/null | wc -l; }
"$program" sweep plan.yaml --quiet >/dev/null 2>&1 &
while (($(videos) < 4)) && kill -0 $! 2>/dev/null; do sleep 0.1; done
kill -KILL $! && wait $! 2>/dev/null || true
printf 'killed after %d of 16 videos\n' "$(videos)"
"$program" sweep plan.yaml --quiet | tee table
for name in ConsistI2V tiny-i2vgen-xl tiny-svd tiny-cogvideox tiny-wan tiny-ltx Small; do grep --quiet -e "$name" table; done
[[ $(videos) == 16 ]]

# The same seed makes the same video in another process, also with a pipeline that draws past its generator.
grep --extended-regexp '^(suites|systems)|i2vgen' plan.yaml > again.yaml
printf 'metrics: [temporal_flickering]\n' >> again.yaml
"$program" sweep again.yaml --quiet >/dev/null
diff --recursive runs/{plan,again}/videos/tiny-i2vgen-xl-*

# A number in its usual forms: the mean of 3, 4.5, 4 and 2.5.
coproc replies { exec python3 "$here/replies.py"; }
read -r port <&"${replies[0]}"
printf 'program: vlm_judge\nname: Motion\nserver: http://127.0.0.1:%s/v1\nquestion: How good?\nlowest: 1\nhighest: 5\n' "$port" >rated.yaml
"$program" demo render --count 4 --category balls --out rated >/dev/null
"$program" score rated --metrics rated.yaml --quiet | tee table
kill $! && wait $! 2>/dev/null || true
grep --quiet 'motion@external .* 3.50 .* 4$' table

# The model's port comes when it is loaded; without the model there is none.
coproc server { exec python3 "$here/vlm_server.py" 2>server.log; }
trap 'kill "$server_PID" 2>/dev/null || true; rm -rf "$work"' EXIT
if read -r port <&"${server[0]}"; then
    cat > sharp.yaml <<END
program: vlm_judge
name: Sharp picture
server: http://127.0.0.1:$port/v1
question: Is this picture sharp? Answer yes or no.
choices: { yes: 1, no: 0 }
frames: 1
END
    "$program" demo render --count 2 --category balls --out clips >/dev/null
    "$program" score clips --metrics sharp.yaml --quiet | tee table
    grep --quiet 'sharp_picture@external .* 2$' table
else
    "$here/../skip.sh" 'needs a vision-language model from the Hugging Face Hub'
fi
printf 'the adapters work\n'
