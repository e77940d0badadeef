#!/usr/bin/env python3
"""Inserts defects into clips, and counts how many of them `i2vbench score` finds.

Usage: detect_events.py PROGRAM CLIP... [--seed N] [--keep FOLDER]

Each clip is also scored untouched, and with changes that are no defects, such as a fade. Needs ffmpeg and NumPy.
The results are in docs/failures-and-drift.md.
"""

from __future__ import annotations

import argparse
import csv
import json
import subprocess
import tempfile
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from fractions import Fraction
from pathlib import Path
from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray

Frames: TypeAlias = NDArray[np.float32]  # [F, H, W, 3] in 0…255
#: Defects go into an excerpt of at most this many frames, reduced to at most this height.
EXCERPT, HEIGHT = 64, 256


@dataclass
class Case:
    """A video, and the event that it should have."""

    frames: Frames
    kind: str | None = None
    frame: int = 0
    #: The factor on the frame rate.
    speed: float = 1


@dataclass
class Excerpt:
    """What a change is made from."""

    frames: Frames
    #: Frames of another clip, in the same size.
    other: Frames
    rate: float
    random: np.random.Generator

    def place(self) -> int:
        """A frame in the middle half."""
        return int(self.random.integers(len(self.frames) // 4, 3 * len(self.frames) // 4))

    def ramp(self) -> Frames:
        """Rises from 0 in the first frame to 1 in the last."""
        return np.linspace(0, 1, len(self.frames), dtype=np.float32)[:, None, None, None]

    def replaced(self, kind: str, change: Callable[[Frames], Frames], count: int = 1) -> Case:
        start = self.place()
        frames = self.frames.copy()
        frames[start : start + count] = change(frames[start : start + count])
        return Case(frames, kind, start)

    def frozen(self, count: int) -> Case:
        start = self.place()
        frames = self.frames.copy()
        frames[start : start + count] = frames[start - 1]
        return Case(frames, "freeze", start)

    def cut(self) -> Case:
        start = self.place()
        return Case(np.concatenate([self.frames[:start], self.other[: len(self.frames) - start]]), "cut", start)

    def noise(self, frames: Frames, deviation: float) -> Frames:
        return frames + deviation * self.random.standard_normal(frames.shape, dtype=np.float32)

    def blocks(self, frames: Frames) -> Frames:
        """Covers about a sixth of the picture with six rectangles of random colours."""
        height, width = frames.shape[1] // 6, frames.shape[2] // 6
        for _ in range(6):
            top, left = self.random.integers(5 * height), self.random.integers(5 * width)
            frames[:, top : top + height, left : left + width] = self.random.integers(256, size=3)
        return frames

    def tinted(self, red: float, green: float, blue: float) -> Case:
        return Case(self.frames + self.ramp() * np.array([red, green, blue], np.float32), "colour_drift")

    def panned(self) -> Case:
        """A window of half the width swings across the picture, by up to a tenth of its own width per frame."""
        half = self.frames.shape[2] // 4 * 2
        lefts = (half / 2 * (1 - np.cos(0.2 * np.arange(len(self.frames))))).astype(int)
        return Case(np.stack([frame[:, left : left + half] for frame, left in zip(self.frames, lefts)]))


def torn(frames: Frames) -> Frames:
    """Shifts the lower half sideways."""
    middle = frames.shape[1] // 2
    frames[:, middle:] = np.roll(frames[:, middle:], frames.shape[2] // 4, axis=2)
    return frames


CHANGES: dict[str, Callable[[Excerpt], Case]] = {
    "freeze to the end": lambda clip: clip.frozen(len(clip.frames)),
    "freeze of half a second": lambda clip: clip.frozen(max(4, round(clip.rate / 2))),
    "cut to another clip": Excerpt.cut,
    "glitch: noise": lambda clip: clip.replaced("glitch", lambda frames: clip.noise(frames, 40)),
    "glitch: blocks": lambda clip: clip.replaced("glitch", clip.blocks),
    "glitch: torn frame": lambda clip: clip.replaced("glitch", torn),
    "glitch: two foreign frames": lambda clip: clip.replaced("glitch", lambda _: clip.other[:2], 2),
    "blank: one black frame": lambda clip: clip.replaced("blank", np.zeros_like),
    "blank: three grey frames": lambda clip: clip.replaced("blank", lambda frames: 0 * frames + 128, 3),
    "drift: red +60, blue -50": lambda clip: clip.tinted(60, 0, -50),
    "drift: green +40": lambda clip: clip.tinted(0, 40, 0),
    "no defect: compressed": lambda clip: Case(clip.frames),
    "no defect: fade to 15 %": lambda clip: Case(clip.frames * (1 - 0.85 * clip.ramp())),
    "no defect: frames tripled": lambda clip: Case(np.repeat(clip.frames[:32], 3, axis=0), speed=3),
    "no defect: fast pan": Excerpt.panned,
}


@dataclass
class Clip:
    path: Path
    width: int
    height: int
    rate: float

    @staticmethod
    def probe(path: Path) -> Clip:
        command = ["ffprobe", "-v", "error", "-select_streams", "v:0", "-show_streams", "-of", "json", str(path)]
        stream = json.loads(subprocess.check_output(command))["streams"][0]
        scale = min(1, HEIGHT / stream["height"])
        width, height = (round(stream[side] * scale / 2) * 2 for side in ("width", "height"))
        return Clip(path, width, height, float(Fraction(stream["r_frame_rate"])))

    def read(self, like: Clip) -> Frames:
        """The first frames, in the size of another clip."""
        command = ["ffmpeg", "-v", "fatal", "-i", str(self.path), "-vsync", "passthrough", "-frames:v", str(EXCERPT)]
        command += ["-s", f"{like.width}x{like.height}", "-f", "rawvideo", "-pix_fmt", "rgb24", "-"]
        pixels = np.frombuffer(subprocess.check_output(command), np.uint8)
        return pixels.reshape(-1, like.height, like.width, 3).astype(np.float32)


def write(case: Case, rate: float, quality: int, path: Path) -> None:
    _, height, width, _ = case.frames.shape
    command = ["ffmpeg", "-v", "error", "-y", "-f", "rawvideo", "-pix_fmt", "rgb24", "-s", f"{width}x{height}"]
    command += ["-r", str(rate * case.speed), "-i", "-", "-threads", "1", "-preset", "veryfast", "-crf", str(quality)]
    pixels = (case.frames + 0.5).clip(0, 255).astype(np.uint8)
    subprocess.run([*command, "-pix_fmt", "yuv420p", str(path)], input=pixels.tobytes(), check=True)


@dataclass
class Expected:
    name: str
    source: str
    change: str
    kind: str | None
    frame: int
    speed: float


def make_videos(paths: list[Path], folder: Path, seed: int) -> list[Expected]:
    clips = [Clip.probe(path) for path in paths]
    random = np.random.default_rng(seed)
    expected = []
    for number, clip in enumerate(clips):
        source = f"{number:02}-{clip.path.stem[:20]}"
        (folder / (source + clip.path.suffix)).write_bytes(clip.path.read_bytes())
        expected.append(Expected(source, source, "untouched", None, 0, 1))
        other = clips[(number + len(clips) // 2) % len(clips)]
        excerpt = Excerpt(clip.read(clip), other.read(clip), clip.rate, random)
        for place, (change, make) in enumerate(CHANGES.items()):
            case = make(excerpt)
            name = f"{source}-change{place:02}"
            write(case, clip.rate, int(random.choice([18, 23, 28])), folder / f"{name}.mp4")
            expected.append(Expected(name, source, change, case.kind, case.frame, case.speed))
    return expected


def print_results(expected: list[Expected], events_file: Path) -> None:
    """Events of an untouched clip are listed for a look at them. They do not count against its changed copies."""
    events = defaultdict(list)
    with events_file.open(newline="", encoding="utf-8") as file:
        for row in csv.DictReader(file):
            events[row["sample"]].append((row["kind"], int(row["frame"])))
    counts: dict[str, list[int]] = defaultdict(lambda: [0, 0, 0])
    for video in expected:
        found = events[video.name]
        hits = [
            (kind, frame)
            for kind, frame in found
            if kind == video.kind and (kind == "colour_drift" or abs(frame - video.frame) <= 1)
        ]
        inherited = [] if video.name == video.source else events[video.source]
        others = [
            (kind, frame)
            for kind, frame in found
            if (kind, frame) not in hits
            and not any(kind == own and abs(frame / video.speed - place) <= 1 for own, place in inherited)
        ]
        if video.kind and not hits:
            print(f"missed: {video.name}, {video.change} at frame {video.frame}")
        if others:
            print(f"other events: {video.name}, {video.change}: {others}")
        for column, count in enumerate([1, bool(hits), len(others)]):
            counts[video.change][column] += count
    defects = {video.change for video in expected if video.kind}
    print("\n| change | videos | found | other events |\n|---|--:|--:|--:|")
    for change, (videos, found_count, other_count) in counts.items():
        print(f"| {change} | {videos} | {found_count if change in defects else ''} | {other_count} |")
    total, found_total, other_total = (sum(counts[change][column] for change in defects) for column in range(3))
    print(f"| all defects | {total} | {found_total} ({100 * found_total / total:.1f} %) | {other_total} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("clips", type=Path, nargs="+", help="at least two, of 16 frames or more")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--keep", type=Path, help="a new folder for the videos and the report")
    arguments = parser.parse_args()
    if len(arguments.clips) < 2:
        parser.error("cuts need at least two clips")
    with tempfile.TemporaryDirectory() as temporary:
        folder = arguments.keep or Path(temporary)
        (folder / "videos").mkdir(parents=True)
        expected = make_videos(arguments.clips, folder / "videos", arguments.seed)
        command = [arguments.program, "score", str(folder / "videos"), "--metrics", "temporal_flickering", "--quiet"]
        subprocess.run([*command, "--out", str(folder / "run")], check=True, stdout=subprocess.DEVNULL)
        print_results(expected, folder / "run" / "events.csv")


if __name__ == "__main__":
    main()
