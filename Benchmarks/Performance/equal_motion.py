#!/usr/bin/env python3
"""Checks the table `equal-motion`: slower copies of real clips must gain nothing in it, and a repaired copy must.

Usage: equal_motion.py PROGRAM FOLDER CLIP... [--weights W]

Each clip gives up to five samples of 45 frames. FOLDER keeps the videos and scores. Needs ffmpeg and NumPy.
The results are in Benchmarks/Performance/Calibration/README.md.
"""

from __future__ import annotations

import argparse
import subprocess
from pathlib import Path

import numpy as np
from defect_effects import LOSSLESS, Frames, write

SIDE, FRAMES, RATE = 128, 12, 8
STRIDES = {"full": 4, "three-quarters": 3, "half": 2}
#: The frames at which the samples of a clip may start.
STARTS = range(0, 300, 60)
#: The standard deviations of a frame's colour gain, and of its noise in 8-bit pixel values.
FLICKER, NOISE = 0.07, 9
METRICS = "subject_consistency,background_consistency,dynamic_degree@flow"


def read(clip: Path) -> Frames:
    output = ["-vsync", "0", "-f", "rawvideo", "-pix_fmt", "rgb24", "-"]
    command = ["ffmpeg", "-v", "error", "-i", str(clip), "-vf", f"scale=-2:{SIDE},crop={SIDE}:{SIDE}", *output]
    return np.frombuffer(subprocess.run(command, capture_output=True, check=True).stdout, np.uint8).reshape(-1, SIDE, SIDE, 3)


def damaged(frames: Frames, seed: int) -> Frames:
    random = np.random.default_rng(seed)
    changed = frames * (1 + random.normal(0, FLICKER, (FRAMES, 1, 1, 3))) + random.normal(0, NOISE, (FRAMES, SIDE, SIDE, 1))
    changed[0] = frames[0]
    return np.asarray(np.clip(changed, 0, 255), dtype=np.uint8)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path)
    parser.add_argument("folder", type=Path)
    parser.add_argument("clips", type=Path, nargs="+")
    parser.add_argument("--weights", default="official")
    options = parser.parse_args()

    span = (FRAMES - 1) * STRIDES["full"]
    cuts = [video[start:] for video in map(read, options.clips) for start in STARTS if start + span < len(video)]
    for number, cut in enumerate(cuts):
        name = f"take_{chr(ord('a') + number // 26)}{chr(ord('a') + number % 26)}.mkv"
        for speed, stride in STRIDES.items():
            frames = cut[::stride][:FRAMES]
            write(options.folder / f"clean-{speed}" / name, frames, RATE, LOSSLESS)
            write(options.folder / f"damaged-{speed}" / name, damaged(frames, number), RATE, LOSSLESS)

    program = options.program.resolve()
    models = [f"{state}-{speed}" for state in ("damaged", "clean") for speed in STRIDES]
    scoring = ["--metrics", METRICS, "--weights", options.weights, "--out", "scores", "--no-report"]
    subprocess.run([program, "score", *models, *scoring], cwd=options.folder, check=True, stdout=subprocess.DEVNULL)
    subprocess.run([program, "report", "scores", "--table", "equal-motion"], cwd=options.folder, check=True)


if __name__ == "__main__":
    main()
