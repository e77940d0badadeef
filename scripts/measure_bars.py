#!/usr/bin/env python3
"""Counts the false and the missed detections of `--crop auto` on altered copies of real clips. Needs ffmpeg.

Usage: scripts/measure_bars.py PROGRAM FOLDER CLIP...

The clips must have no bars of their own. The copies and their results are written to FOLDER.
"""
import json
import re
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

WIDTH, HEIGHT = 256, 192
# Chroma subsampling blurs an edge over two pixels.
TOLERANCE = 2
DARK = "lutrgb=r=val/4:g=val/4:b=val/4"
NIGHT = "lutrgb=r=val*val*val/65025:g=val*val*val/65025:b=val*val*val/65025"
FADE = "fade=in:0:6,fade=out:10:6"


class Case(NamedTuple):
    effect: str = "null"
    left: int = 0
    right: int = 0
    top: int = 0
    bottom: int = 0
    colour: str = "black"
    crf: int = 23


CASES = {
    "unchanged": Case(),
    "dark": Case(DARK),
    "night": Case(NIGHT),
    "faded": Case(FADE),
    "overexposed": Case("lutrgb=r=val*2.5:g=val*2.5:b=val*2.5"),
    "vignette": Case("vignette=PI/2.5"),
    "letterbox": Case(top=34, bottom=34),
    "pillarbox": Case(left=42, right=42),
    "both": Case(left=42, right=42, top=34, bottom=34),
    "one_side": Case(bottom=50),
    "thin": Case(top=10, bottom=10),
    "grey": Case(top=34, bottom=34, colour="gray"),
    "white": Case(left=42, right=42, colour="white"),
    "compressed": Case(top=34, bottom=34, crf=35),
    "dark_letterbox": Case(DARK, top=34, bottom=34),
    "faded_letterbox": Case(FADE, top=34, bottom=34),
}


def write(clip: str, case: Case, path: Path) -> None:
    width, height = WIDTH + case.left + case.right, HEIGHT + case.top + case.bottom
    pad = f"pad={width}:{height}:{case.left}:{case.top}:{case.colour}"
    filters = f"scale={WIDTH}:{HEIGHT},format=rgb24,{case.effect},{pad},format=yuv420p"
    path.parent.mkdir(parents=True, exist_ok=True)
    coding = ["-frames:v", "16", "-an", "-preset", "veryfast", "-threads", "1", "-crf", str(case.crf)]
    subprocess.run(["ffmpeg", "-v", "error", "-y", "-i", clip, "-vf", filters, *coding, path], check=True)


def is_right(area: str, case: Case) -> bool:
    width, height, x, y = map(int, re.split("[x+]", area))
    errors = [x - case.left, y - case.top, x + width - case.left - WIDTH, y + height - case.top - HEIGHT]
    return max(map(abs, errors)) <= TOLERANCE


def main(program: str, folder: str, *clips: str) -> None:
    for name, case in CASES.items():
        for clip in clips:
            path = Path(folder, name, Path(clip).stem + ".mp4")
            if not path.exists():
                write(clip, case, path)
    results = Path(folder, "results")
    models = [Path(folder, name) for name in CASES]
    options = ["--metrics", "flicker", "--crop", "auto", "--quiet", "--out", str(results)]
    subprocess.run([program, "score", *models, *options], check=True, stdout=subprocess.DEVNULL)
    crops = json.loads((results / "report.json").read_text())["content"].get("crops", [])
    print(f"{'of ' + str(len(clips)) + ' clips':16} cropped  right")
    for name, case in CASES.items():
        areas = [crop["area"] for crop in crops if crop["video"]["variant"] == name]
        print(f"{name:16} {len(areas):7} {sum(is_right(area, case) for area in areas):6}")


if __name__ == "__main__":
    main(*sys.argv[1:])
