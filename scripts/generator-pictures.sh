#!/bin/sh
# Makes the pictures of docs/generators.md with the demo-size model.
# Usage: scripts/generator-pictures.sh [PATH OF I2VBENCH]
set -eu
cd "$(dirname "$0")/.."
tool=${1:-.build/release/i2vbench}
pictures=docs/pictures
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$pictures"

"$tool" demo render --split test --count 1 --category boats --category houses --format png --quiet --out "$work/clips"
boat=$(find "$work/clips" -path '*boats*' -name '*00001.png' | sort | head -1)

# The model has learnt captions of its world, not any text.
caption() { sed -n "s/.*\"category\":\"$1\".*\"prompt\":\"\([^\"]*\)\".*/\1/p" "$work/clips/manifest.jsonl" | head -1; }
boat_text=$(caption boats)

make_video() { # NAME IMAGE PROMPT OPTIONS…
    name=$1 image=$2 prompt=$3
    shift 3
    "$tool" generate --weights demo --image "$image" --prompt "$prompt" --seed 1 --quiet \
        --contact-sheet "$pictures/$name.png" --output "$work/$name.mkv" "$@" >/dev/null
}

make_video long "$boat" "$boat_text" --chunks 3
make_video long-no-frameinit "$boat" "$boat_text" --chunks 3 --no-frameinit
