"""Assembles the test set, and decodes and cuts its clips without the program."""

import json
import math
import sys
from dataclasses import dataclass
from itertools import chain, zip_longest
from pathlib import Path

import av
import cv2
from PIL import Image
from program import Program

# The small model's format. It is stated here instead of read from the results, so that a wrong cut shows as a difference.
FRAMES = 16
STRIDE = 3
SIDE = 128
CLIP_LENGTH = (FRAMES - 1) * STRIDE + 1

SUFFIXES = {".avi", ".m4v", ".mkv", ".mov", ".mp4", ".webm"}
DRAWN_CATEGORIES = ["boats", "vehicles"]
# A pan is fast enough for dynamic degree and a zoom is not, so both of its values occur.
CAMERA_MOTIONS = ["pans left", "zooms in", "tilts up"]


@dataclass(frozen=True)
class Sample:
    id: str
    prompt: str
    clip: Path
    # The generated video.
    video: Path

    @property
    def category(self) -> str:
        return self.clip.parent.name


def decode(path: Path) -> list[Image.Image]:
    """Returns the first CLIP_LENGTH frames, or as many as can be read."""
    capture = cv2.VideoCapture(str(path))
    frames: list[Image.Image] = []
    while len(frames) < CLIP_LENGTH:
        has_frame, bgr = capture.read()
        if not has_frame:
            break
        frames.append(Image.fromarray(cv2.cvtColor(bgr, cv2.COLOR_BGR2RGB)))
    capture.release()
    return frames


def bit_depth(clip: Path) -> int:
    with av.open(str(clip)) as container:
        return int(next(container.decode(video=0)).format.components[0].bits)


def cut_reference(clip: Path) -> list[Image.Image]:
    """Returns the part of a clip that the model was asked to make: the central square of every third frame."""
    frames = decode(clip)[::STRIDE]
    width, height = frames[0].size
    side = min(width, height)
    left = (width - side) // 2
    top = (height - side) // 2
    square = (left, top, left + side, top + side)
    return [frame.crop(square).resize((SIDE, SIDE), Image.Resampling.BICUBIC) for frame in frames]


def find(folder: Path) -> list[Path]:
    # A second pattern reaches categories that are symbolic links, which `rglob` does not enter.
    paths = {*folder.rglob("*"), *folder.glob("*/*")}
    return sorted(path for path in paths if path.suffix.lower() in SUFFIXES and not path.name.startswith("."))


def draw(program: Program, folder: Path, count: int) -> None:
    arguments = ["demo", "render", "--frames", CLIP_LENGTH, "--out", folder]
    arguments += ["--count", math.ceil(count / len(DRAWN_CATEGORIES))]
    arguments += [f"--category={category}" for category in DRAWN_CATEGORIES]
    program.run("Drawing clips", arguments)
    for index, line in enumerate((folder / "manifest.jsonl").read_text().splitlines()):
        row = json.loads(line)
        motion = CAMERA_MOTIONS[index % len(CAMERA_MOTIONS)]
        (folder / row["video"]).with_suffix(".txt").write_text(f"{row['prompt']}, the camera {motion}")


def select(folder: Path, limit: int) -> list[Path]:
    """Takes clips that are long enough from each category in turn."""
    categories: dict[Path, list[Path]] = {}
    for clip in find(folder):
        categories.setdefault(clip.parent, []).append(clip)
    selected: list[Path] = []
    skipped = []
    for clip in filter(None, chain.from_iterable(zip_longest(*categories.values()))):
        if len(selected) == limit:
            break
        if len(decode(clip)) == CLIP_LENGTH:
            selected.append(clip)
        else:
            skipped.append(clip)
    if skipped:
        print(
            f"note: skipped for fewer than {CLIP_LENGTH} readable frames: {len(skipped)}, such as {skipped[0]}", file=sys.stderr
        )
    if not selected:
        sys.exit(
            f"{folder} has no clip of at least {CLIP_LENGTH} frames. Expected files that end in {', '.join(sorted(SUFFIXES))}."
        )
    return sorted(selected)


def link(selected: list[Path], test_set: Path) -> None:
    """Makes the test set. Its names are numbers, so that Python needs none of the program's rules for names and their order."""
    categories = sorted({clip.parent for clip in selected})
    for index, clip in enumerate(selected):
        linked = test_set / f"category{categories.index(clip.parent):04}" / f"clip{index:04}{clip.suffix}"
        linked.parent.mkdir(parents=True, exist_ok=True)
        linked.symlink_to(clip.resolve())
        prompt_file = clip.with_suffix(".txt")
        words = prompt_file.read_text("utf-8-sig", errors="replace").split() if prompt_file.exists() else []
        linked.with_suffix(".txt").write_text(" ".join(words or clip.stem.split("_")), "utf-8")


def samples(test_set: Path, videos: dict[str, Path]) -> tuple[Sample, ...]:
    """Pairs every clip of the test set with its generated video, so that a sample that the sweep lost is an error."""
    found = []
    for clip in find(test_set):
        sample_id = f"{clip.parent.name}/{clip.stem}"
        if sample_id not in videos or len(decode(videos[sample_id])) != FRAMES:
            sys.exit(f"FAILED: the sweep has no video of {FRAMES} frames for {clip.resolve()}. See the log in {test_set.parent}.")
        found.append(Sample(sample_id, clip.with_suffix(".txt").read_text("utf-8"), clip, videos[sample_id]))
    return tuple(found)
