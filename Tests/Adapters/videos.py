"""Finds and reads the videos that i2vbench has stored with `lossless`."""

import json
import subprocess
from fractions import Fraction
from pathlib import Path

import numpy


def stored_videos(folder: Path, model: str) -> list[Path]:
    """The finished videos of a model's variants, in the results folders in `folder`/runs."""
    return sorted(folder.glob(f"runs/*/videos/{model}-*/[!.]*.mkv"))


def read_video(path: Path) -> tuple[numpy.ndarray, float]:
    """The frames and the frame rate."""
    stream = json.loads(subprocess.check_output(["ffprobe", "-v", "error", "-show_streams", "-of", "json", path]))[
        "streams"
    ][0]
    pixels = subprocess.check_output(["ffmpeg", "-v", "error", "-i", path, "-f", "rawvideo", "-pix_fmt", "rgb24", "-"])
    frames = numpy.frombuffer(pixels, "uint8").reshape(-1, stream["height"], stream["width"], 3)
    return frames, float(Fraction(stream["r_frame_rate"]))
