"""Finds and reads the videos that i2vbench has stored with `lossless`."""

import json
import subprocess
import time
from fractions import Fraction
from pathlib import Path

import numpy


def stored_videos(folder: Path) -> list[Path]:
    """The finished videos of the results folders in `folder`/runs."""
    return sorted(path for path in folder.glob("runs/*/videos/**/*.mkv") if "/." not in str(path.relative_to(folder)))


def wait_for_videos(run: subprocess.Popen[bytes], folder: Path, count: int) -> list[Path]:
    deadline = time.monotonic() + 600
    while len(videos := stored_videos(folder)) < count:
        if run.poll() is not None or time.monotonic() > deadline:
            raise AssertionError(f"i2vbench stored only {len(videos)} of {count} videos; its exit code is {run.poll()}")
        time.sleep(0.05)
    return videos


def read_video(path: Path) -> tuple[numpy.ndarray, float]:
    """The frames and the frame rate."""
    stream = json.loads(subprocess.check_output(["ffprobe", "-v", "error", "-show_streams", "-of", "json", path]))[
        "streams"
    ][0]
    pixels = subprocess.check_output(["ffmpeg", "-v", "error", "-i", path, "-f", "rawvideo", "-pix_fmt", "rgb24", "-"])
    frames = numpy.frombuffer(pixels, "uint8").reshape(-1, stream["height"], stream["width"], 3)
    return frames, float(Fraction(stream["r_frame_rate"]))
