#!/usr/bin/env python3
"""Inserts defects into clips, and counts how many of them `i2vbench score` finds.

Usage: detect_events.py PROGRAM CLIP... [--seed N] [--keep FOLDER]

Each clip is also scored untouched, and with changes that are no defects, such as a fade. Needs ffmpeg and NumPy.
The results are in Benchmarks/Performance/Calibration/README.md.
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
    #: The input image, [H, W, 3], if it is not the first frame.
    image: Frames | None = None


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

    def incoherent(self) -> Case:
        """Every frame is another picture: this clip's or the other one's, turned over and moved at random."""
        frames = []
        for number, frame in enumerate(self.frames):
            source = self.other[number % len(self.other)] if self.random.integers(2) else frame
            shift = self.random.integers(source.shape[:2])
            frames.append(np.roll(source[:: self.random.choice([-1, 1])], shift, axis=(0, 1)))
        return Case(np.stack(frames), "glitch", 1)

    def zoomed(self) -> Case:
        """The first frame alone, enlarged by up to 4 %."""
        frames = [enlarged(self.frames[0], 1 + 0.04 * share) for share in self.ramp().ravel()]
        return Case(np.stack(frames), "freeze", 1)

    def spot(self, across: float, radius: float) -> Frames:
        """A soft round mask, [H, W, 1]. Its position and radius are fractions of the picture."""
        rows, columns = (np.linspace(0, 1, side, dtype=np.float32) for side in self.frames.shape[1:3])
        distances = (rows[:, None, None] - 0.4) ** 2 + (columns[None, :, None] - across) ** 2
        return np.exp(-((distances / radius**2) ** 2))

    def flashed(self) -> Case:
        """A light shines on a part of the picture for two frames."""
        start = self.place()
        frames = self.frames.copy()
        frames[start : start + 2] += 150 * self.spot(self.random.uniform(0.3, 0.7), 0.22)
        return Case(frames)

    def crossed(self) -> Case:
        """A ball crosses the picture in three frames."""
        start = self.place()
        frames = self.frames.copy()
        colour = self.random.integers(256, size=3).astype(np.float32)
        for number, across in enumerate([0.1, 0.5, 0.9], start):
            frames[number] += self.spot(across, 0.17) * (colour - frames[number])
        return Case(frames)

    def panned(self) -> Case:
        """A window of half the width swings across the picture, by up to a tenth of its own width per frame."""
        half = self.frames.shape[2] // 4 * 2
        lefts = (half / 2 * (1 - np.cos(0.2 * np.arange(len(self.frames))))).astype(int)
        return Case(np.stack([frame[:, left : left + half] for frame, left in zip(self.frames, lefts)]))


def enlarged(frame: Frames, factor: float) -> Frames:
    """Zooms into the centre, with bilinear interpolation."""
    for _ in range(2):
        middle = (len(frame) - 1) / 2
        places = middle + (np.arange(len(frame)) - middle) / factor
        below = np.minimum(places.astype(int), len(frame) - 2)
        weights = (places - below).astype(np.float32)[:, None, None]
        frame = ((1 - weights) * frame[below] + weights * frame[below + 1]).swapaxes(0, 1)
    return frame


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
    "drift: 75 % brighter": lambda clip: Case(clip.frames * (1 + 0.75 * clip.ramp()), "colour_drift"),
    "drift: tinted against the input image": lambda clip: Case(
        clip.frames + np.array([-30, 0, 30], np.float32), "colour_drift", image=clip.frames[0]
    ),
    "glitch: every frame another picture": Excerpt.incoherent,
    "freeze: still image with a slow zoom": Excerpt.zoomed,
    "no defect: local flash": Excerpt.flashed,
    "no defect: fast object": Excerpt.crossed,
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


def write_image(image: Frames, path: Path) -> None:
    height, width, _ = image.shape
    command = ["ffmpeg", "-v", "error", "-y", "-f", "rawvideo", "-pix_fmt", "rgb24", "-s", f"{width}x{height}"]
    pixels = (image + 0.5).clip(0, 255).astype(np.uint8)
    subprocess.run([*command, "-i", "-", str(path)], input=pixels.tobytes(), check=True)


@dataclass
class Expected:
    name: str
    source: str
    change: str
    kind: str | None
    frame: int
    speed: float


def make_videos(paths: list[Path], folder: Path, seed: int) -> list[Expected]:
    """Writes the videos, and an input image for each, into two folders within `folder`."""
    videos, images = folder / "videos", folder / "images"
    videos.mkdir(parents=True)
    images.mkdir()
    clips = [Clip.probe(path) for path in paths]
    random = np.random.default_rng(seed)
    expected = []
    for number, clip in enumerate(clips):
        source = f"{number:02}-{clip.path.stem[:20]}"
        (videos / (source + clip.path.suffix)).write_bytes(clip.path.read_bytes())
        expected.append(Expected(source, source, "untouched", None, 0, 1))
        other = clips[(number + len(clips) // 2) % len(clips)]
        excerpt = Excerpt(clip.read(clip), other.read(clip), clip.rate, random)
        write_image(excerpt.frames[0], images / f"{source}.png")
        for place, (change, make) in enumerate(CHANGES.items()):
            case = make(excerpt)
            name = f"{source}-change{place:02}"
            write(case, clip.rate, int(random.choice([18, 23, 28])), videos / f"{name}.mp4")
            write_image(case.frames[0] if case.image is None else case.image, images / f"{name}.png")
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
        expected = make_videos(arguments.clips, folder, arguments.seed)
        command = [arguments.program, "score", str(folder / "videos"), "--metrics", "temporal_flickering", "--quiet"]
        command += ["--images", str(folder / "images")]
        subprocess.run([*command, "--out", str(folder / "run")], check=True, stdout=subprocess.DEVNULL)
        print_results(expected, folder / "run" / "events.csv")


if __name__ == "__main__":
    main()
