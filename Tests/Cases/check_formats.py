#!/usr/bin/env python3
"""Scores one clip in many codecs and containers, and compares the values with those of frames that PyAV decoded.

Usage: check_formats.py PROGRAM INPUTS   (INPUTS: the folder that make.sh has filled)
"""

import sys
import tempfile
from pathlib import Path

from check import FLICKERING, Report, Run

# Temporal flickering of the frames of PyAV 18.1. Lossless RGB gives 0.994511.
EXPECTED = {
    "GOPR0001.MP4": 0.994524,
    "av1-opus.webm": 0.994501,
    "ffv1.mkv": 0.994511,
    "full-range.mp4": 0.994511,
    "h264-aac.ts": 0.994501,
    "hevc-ac3.mkv": 0.994501,
    "jpeg2000.mov": 0.994511,
    "mjpeg.avi": 0.993929,
    "mpeg2-mp2.mpg": 0.994288,
    "mpeg4-mp3.avi": 0.994399,
    "prores-alpha.mov": 0.994511,
    "theora-vorbis.ogv": 0.994359,
    "vp8-vorbis.webm": 0.994495,
    "vp9-alpha.webm": 0.994501,
    "with-cover.mp4": 0.994524,
    "wmv2-wma.wmv": 0.994399,
}
# Encoders may round differently on another processor.
TOLERANCE = 2e-5


def main(program: str, inputs: str) -> int:
    report = Report()
    formats = Path(inputs, "formats")
    report.expect("formats", "files", sorted(EXPECTED), sorted(path.name for path in formats.iterdir()))
    for name, expected in EXPECTED.items():
        with tempfile.TemporaryDirectory() as folder:
            run = Run(program, ["score", str(formats / name), "--metrics", FLICKERING], f"{folder}/results")
        if run.result.returncode != 0:
            print(run.text)
        report.expect(name, "frames", [16], run.frames)
        found = run.values()
        report.expect(name, FLICKERING, [expected], found, len(found) == 1 and abs(found[0] - expected) < TOLERANCE)
    print(f"\n{report.passed} passed, {report.failed} failed")
    return 1 if report.failed else 0


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(*sys.argv[1:]))
