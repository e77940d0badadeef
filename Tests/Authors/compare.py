"""Fails unless the videos of both generators agree within 1 of 255, and their variants differ by more.

Usage: python3 Tests/Authors/compare.py RESULTS VIDEOS_OF_EACH
"""

import itertools
import sqlite3
import subprocess
import sys
from pathlib import Path

import numpy


def pixels(path: Path) -> numpy.ndarray:
    command = ["ffmpeg", "-loglevel", "error", "-i", str(path), "-f", "rawvideo", "-pix_fmt", "rgb24", "-"]
    return numpy.frombuffer(subprocess.check_output(command, stdin=subprocess.DEVNULL), numpy.uint8).astype(int)


folder = Path(sys.argv[1])
rows = sqlite3.connect(folder / "store.sqlite").execute("SELECT DISTINCT variant, path FROM scores_long")
videos = {variant: pixels(folder / path) for variant, path in rows if variant.startswith("ConsistI2V")}
ours = [variant for variant in videos if "(PyTorch)" not in variant]
assert len(ours) == int(sys.argv[2]), list(videos)

for variant in ours:
    errors = abs(videos[variant] - videos[variant.replace("ConsistI2V", "ConsistI2V (PyTorch)")])
    print(f"{variant}: {(errors == 0).mean():.2%} of the values are equal; the largest difference is {errors.max()}")
    assert errors.max() <= 1
    assert videos[variant].std() > 1, "a blank video proves nothing"
for one, other in itertools.combinations(ours, 2):
    assert abs(videos[one] - videos[other]).max() > 2, f"{one} and {other} cannot be told apart"
