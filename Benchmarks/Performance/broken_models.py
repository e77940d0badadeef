#!/usr/bin/env python3
"""Makes broken models from real clips, and counts how often `i2vbench compare --fail-if-worse` lets each pass.

Usage: broken_models.py PROGRAM CLIP... [--metrics A,B] [--weights W] [--models A,B] [--samples N] [--runs N] [--keep FOLDER]

A sample is a square window of a clip, in two takes that start a few pixels and frames apart. In every run, chance decides which
take is the baseline's. The other is the equally good model, and the broken models are made from it. Needs ffmpeg and NumPy.
The results are in Benchmarks/Performance/Calibration/README.md.
"""

from __future__ import annotations

import argparse
import os
import subprocess
import tempfile
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray

Frames: TypeAlias = NDArray[np.uint8]  # [F, H, W, 3]
#: Clips are scaled to SOURCE × SOURCE pixels, and a sample has FRAMES frames of SIDE × SIDE.
SOURCE, SIDE, FRAMES = 128, 64, 16
#: The takes of a sample start up to this many pixels, and one frame, apart.
JITTER = 6
OUTCOMES = {0: "passed", 3: "failed", 4: "undecided"}


def as_frames(values: NDArray[np.floating]) -> Frames:
    return np.asarray(np.rint(values), dtype=np.uint8)


def slow_zoom(frames: Frames) -> Frames:
    """The first frame, enlarged by 4 % over the video."""
    first = frames[0].astype(np.float32)
    result = []
    for factor in np.linspace(1, 1.04, len(frames)):
        places = (np.arange(SIDE) - (SIDE - 1) / 2) / factor + (SIDE - 1) / 2
        weights = np.clip(1 - np.abs(places[:, None] - np.arange(SIDE)), 0, 1)
        result.append(np.einsum("ai,ijc,bj->abc", weights, first, weights, optimize=True))
    return as_frames(np.stack(result))


def slowed_down(frames: Frames) -> Frames:
    """The first half at half the speed."""
    steps = np.arange(len(frames))
    return as_frames((frames[steps // 2].astype(np.float32) + frames[(steps + 1) // 2]) / 2)


def blurred(frames: Frames) -> Frames:
    """With a Gaussian of two pixels."""
    weights = np.exp(-((np.arange(SIDE)[:, None] - np.arange(SIDE)) ** 2) / 8)
    weights /= weights.sum(axis=1, keepdims=True)
    return as_frames(np.einsum("ai,fijc,bj->fabc", weights, frames.astype(np.float32), weights, optimize=True))


def noise(frames: Frames) -> Frames:
    return np.random.default_rng(int(frames.sum())).integers(0, 256, frames.shape, dtype=np.uint8)


CHANGES: dict[str, Callable[[Frames], Frames]] = {
    "equally good": lambda frames: frames,
    "black": np.zeros_like,
    "still": lambda frames: np.repeat(frames[:1], len(frames), axis=0),
    "slow zoom": slow_zoom,
    "slowed down": slowed_down,
    "blurred": blurred,
    "cut short": lambda frames: frames[:5],
    "noise on 5 %": noise,
}


def decode(clip: Path) -> Frames:
    crop = f"fps=8,scale={SOURCE}:{SOURCE}:force_original_aspect_ratio=increase,crop={SOURCE}:{SOURCE}"
    command = ["ffmpeg", "-v", "error", "-i", str(clip), "-vf", crop, "-f", "rawvideo", "-pix_fmt", "rgb24", "-"]
    data = subprocess.run(command, check=True, capture_output=True).stdout
    return np.frombuffer(data, dtype=np.uint8).reshape(-1, SOURCE, SOURCE, 3)


def takes(clip: Frames, random: np.random.Generator) -> list[Frames]:
    """Two versions of one window, of which neither is better."""
    start = int(random.integers(0, max(1, len(clip) - FRAMES)))
    corner = random.integers(0, SOURCE - SIDE - JITTER, 2)
    result = []
    for _ in range(2):
        first = min(start + int(random.integers(0, 2)), len(clip) - FRAMES)
        top, left = corner + random.integers(0, JITTER + 1, 2)
        result.append(clip[first : first + FRAMES, top : top + SIDE, left : left + SIDE])
    return result


class Experiment:
    def __init__(self, options: argparse.Namespace, folder: Path) -> None:
        self.options = options
        self.folder = folder
        self.random = np.random.default_rng(options.seed)
        clips = [frames for frames in map(decode, options.clips) if len(frames) >= FRAMES]
        self.takes = [takes(clips[index % len(clips)], self.random) for index in range(options.samples)]

    def file(self, sample: int, take: int, model: str) -> Path:
        path = self.folder / "videos" / f"{model} {sample} {take}.npy"
        if not path.exists():
            path.parent.mkdir(exist_ok=True)
            np.save(path, CHANGES[model](self.takes[sample][take]))
        return path

    def outcome(self, model: str, stops_early: bool) -> str:
        """Of one run. All runs share one database, so that each video is scored once."""
        options = self.options
        for name in ("new", "old"):
            (self.folder / name).mkdir(exist_ok=True)
            for link in (self.folder / name).iterdir():
                link.unlink()
        for sample, take in enumerate(self.random.integers(0, 2, options.samples)):
            is_spared = model == "noise on 5 %" and self.random.random() >= 0.05
            own = self.file(sample, int(take), "equally good" if is_spared else model)
            os.link(own, self.folder / f"new/s{sample:04}.npy")
            os.link(self.file(sample, 1 - int(take), "equally good"), self.folder / f"old/s{sample:04}.npy")
        score = ["score", "old", "new", "--metrics", options.metrics, "--weights", options.weights, "--margin", "auto"]
        score += ["--out", "early" if stops_early else "whole"] + ["--until-decided", options.metrics] * stops_early
        subprocess.run([options.program, *score], cwd=self.folder, check=True, capture_output=True)
        gate = ["compare", "early" if stops_early else "whole", "--system", "new", "--baseline", "old", "--fail-if-worse"]
        status = subprocess.run([options.program, *gate], cwd=self.folder, check=False, capture_output=True).returncode
        return OUTCOMES[status]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=lambda path: str(Path(path).resolve()))
    parser.add_argument("clips", type=Path, nargs="+")
    parser.add_argument("--metrics", default="flicker,subject_consistency,background_consistency")
    parser.add_argument("--weights", default="official")
    parser.add_argument("--models", type=lambda text: text.split(","), default=list(CHANGES), help="rows of the table")
    parser.add_argument("--samples", type=int, default=64)
    parser.add_argument("--runs", type=int, default=40, help="of the equally good model; a quarter as many of each broken one")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--keep", type=Path)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        folder = options.keep or Path(temporary)
        folder.mkdir(parents=True, exist_ok=True)
        experiment = Experiment(options, folder)
        print("| model | passed | undecided | failed |\n|---|---:|---:|---:|")
        early = [(model, True) for model in options.models if model == "equally good"]
        for model, stops_early in [(model, False) for model in options.models] + early:
            runs = options.runs if model == "equally good" else max(1, options.runs // 4)
            counts = Counter(experiment.outcome(model, stops_early) for _ in range(runs))
            name = model + (", stopping early" if stops_early else "")
            print(f"| {name} | {counts['passed']} | {counts['undecided']} | {counts['failed']} |", flush=True)


if __name__ == "__main__":
    main()
