#!/usr/bin/env python3
"""Counts the false and the missed alarms of the first-frame check.

The folders hold the MP4 files of several models, correctly and equally named. Each ordered pair of models is checked as it is,
and again as counters, where the second model has lost a video.
Usage: measure_first_frames.py PROGRAM FOLDER FOLDER…
"""

import itertools
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path


def raises_alarm(program: Path, folders: Sequence[Path]) -> bool:
    command = [str(program), "score", *map(str, folders), "--metrics", "flicker", "--dry-run", "--json"]
    result = subprocess.run(command, capture_output=True, text=True, check=True)
    return "starts like" in result.stdout


def as_counter(videos: list[Path], folder: Path) -> Path:
    folder.mkdir()
    for number, video in enumerate(videos):
        (folder / f"{number}.mp4").symlink_to(video)
    return folder


def finds_shift(program: Path, pair: Sequence[Path]) -> bool:
    whole, shifted = (sorted(folder.glob("*.mp4")) for folder in pair)
    del shifted[len(shifted) // 2]
    with tempfile.TemporaryDirectory() as scratch:
        return raises_alarm(program, [as_counter(whole, Path(scratch, "a")), as_counter(shifted, Path(scratch, "b"))])


def main() -> None:
    program, *folders = (Path(argument).resolve() for argument in sys.argv[1:])
    pairs = list(itertools.permutations(folders, 2))
    selections = [*pairs, tuple(folders)]
    false_alarms = [[folder.name for folder in models] for models in selections if raises_alarm(program, models)]
    missed = [[folder.name for folder in pair] for pair in pairs if not finds_shift(program, pair)]
    print(f"false alarms: {len(false_alarms)} of {len(selections)}", *false_alarms)
    print(f"missed shifts: {len(missed)} of {len(pairs)}", *missed)


if __name__ == "__main__":
    main()
