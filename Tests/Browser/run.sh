#!/usr/bin/env bash
# People judge videos in a real browser: a simulated panel with known preferences answers a whole study, and the report finds
# the preferences again. Also watches a run in `view`, and looks for damaged videos in a report.
# Usage: Tests/Browser/run.sh PROGRAM [PICTURES]   (PICTURES: folder for screenshots)
set -euo pipefail

program="$(realpath "${1:?usage: Tests/Browser/run.sh PROGRAM [PICTURES]}")"
pictures="${2:+$(mkdir -p "$2" && realpath "$2")}"
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
environment="$here/../../.build/browser"
work="$(mktemp --directory)"
trap 'rm -rf "$work"' EXIT
# shellcheck source=Tests/private-home.sh
source "$here/../private-home.sh"
enter_private_home "$work/home"

if ! { command -v chromium && command -v chromedriver; } >/dev/null; then
    "$here/../skip.sh" 'needs chromium and chromium-driver'
    exit
fi
if [[ ! -e $environment/complete ]]; then
    python3 -m venv "$environment"
    if ! "$environment/bin/pip" install --quiet --disable-pip-version-check -r "$here/requirements.txt" >&2; then
        "$here/../skip.sh" 'needs selenium, which cannot be installed'
        exit
    fi
    touch "$environment/complete"
fi
ln -s "$program" "$work/i2vbench"
export PATH="$work:$PATH" HF_HUB_OFFLINE=1
cd "$work"

# The same clips three times. The panel knows which are which, and the pages must not tell.
i2vbench demo render --count 2 --out amber >/dev/null
for system in cobalt jade; do cp -R amber "$system"; done
# Files that differ in nothing would be counted once.
for system in cobalt jade; do
    find "$system" -name '*.mp4' -exec sh -c 'printf "\0\0\0\14free%s" "$1" >> "$2"' _ "${system:0:4}" {} \;
done
i2vbench score amber cobalt jade --weights demo --metrics temporal_flickering,dynamic_degree --out runs/panel --quiet >/dev/null
i2vbench study create runs/panel --samples 16 --raters 13 --ratings 6
"$environment/bin/python" "$here/panel.py" runs/panel ${pictures:+"$pictures"}
"$environment/bin/python" "$here/static.py" runs/panel
"$environment/bin/python" "$here/watch.py" runs ${pictures:+"$pictures"}
"$environment/bin/python" "$here/gallery.py" ${pictures:+"$pictures"}
