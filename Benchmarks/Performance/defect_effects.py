#!/usr/bin/env python3
"""Measures how much each defect of a video changes each metric, which decides where verdicts are withheld.

Usage: defect_effects.py PROGRAM FOLDER CLIP... [--metrics A,B] [--weights W]

The model returns every third frame of a real clip, with a little noise. Each other model is the same with one defect. A clip needs
48 frames, and a prompt in the text file of the same name. FOLDER keeps the videos and scores. Needs ffmpeg and NumPy.
The results are in Benchmarks/Performance/Calibration/README.md.
"""

from __future__ import annotations

import argparse
import json
import shutil
import subprocess
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray

Frames: TypeAlias = NDArray[np.uint8]  # [F, H, W, 3]
SIDE, BAR, SOURCE_FRAMES, SOURCE_RATE, STRIDE = 192, 32, 48, 24, 3
#: The standard deviation of the model's noise, in 8-bit pixel values.
NOISE = 2
LOSSLESS = ("-c:v", "ffv1", "-pix_fmt", "bgr0")
METRICS = "flicker,subject_consistency,background_consistency,isim_average,dynamic_degree@flow,clipsim,psnr,ssim,lpips@alex,fvd,fid"


@dataclass(frozen=True)
class Model:
    change: Callable[[Frames], Frames] = lambda frames: frames
    #: Options of ffmpeg for the file.
    encoding: tuple[str, ...] = LOSSLESS
    ending: str = "mkv"
    stride: int = STRIDE
    #: Whether it shows the whole clip instead of its central square.
    squeezes: bool = False


def h264(quality: int) -> Model:
    return Model(encoding=("-c:v", "libx264", "-pix_fmt", "yuv420p", "-crf", str(quality)), ending="mp4")


MODELS = {
    "base": Model(),
    "side-bars": Model(lambda frames: np.pad(frames, ((0, 0), (0, 0), (BAR, BAR), (0, 0)))),
    "all-bars": Model(lambda frames: np.pad(frames, ((0, 0), (BAR, BAR), (BAR, BAR), (0, 0)))),
    "panels": Model(lambda frames: np.concatenate([np.repeat(frames[:1], len(frames), axis=0), frames], axis=2)),
    "squeezed": Model(squeezes=True),
    "repeats": Model(lambda frames: np.repeat(frames[::2], 2, axis=0)),
    "frozen": Model(lambda frames: frames[np.minimum(np.arange(len(frames)), 7)]),
    "rate": Model(stride=1),
    "size": Model(encoding=("-vf", "scale=128:128", *LOSSLESS)),
    "length": Model(lambda frames: frames[:8]),
    "best-h264": h264(10),
    "usual-h264": h264(23),
    "poor-h264": h264(35),
    "gif": Model(encoding=("-vf", "split[a][b];[a]palettegen[p];[b][p]paletteuse"), ending="gif"),
}


def read(clip: Path, squeezes: bool = False) -> Frames:
    scale = ("" if squeezes else "crop=min(iw\\,ih):min(iw\\,ih),") + f"scale={SIDE}:{SIDE}"
    output = ["-frames:v", str(SOURCE_FRAMES), "-f", "rawvideo", "-pix_fmt", "rgb24", "-"]
    command = ["ffmpeg", "-v", "error", "-i", str(clip), "-vf", scale, "-vsync", "0", *output]
    pixels = subprocess.run(command, capture_output=True, check=True).stdout
    return np.frombuffer(pixels, np.uint8).reshape(SOURCE_FRAMES, SIDE, SIDE, 3)


def write(path: Path, frames: Frames, rate: int, encoding: tuple[str, ...]) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    source = ["-f", "rawvideo", "-pix_fmt", "rgb24", "-s", f"{frames.shape[2]}x{frames.shape[1]}", "-r", str(rate), "-i", "-"]
    exact = ["-fflags", "+bitexact", "-threads", "1"]
    subprocess.run(["ffmpeg", "-v", "error", "-y", *source, *encoding, *exact, str(path)], input=frames.tobytes(), check=True)


def draw(clips: list[Path], folder: Path) -> None:
    random = np.random.default_rng(0)
    for clip in clips:
        real = read(clip)
        write(folder / "real" / f"{clip.stem}.mkv", real, SOURCE_RATE, LOSSLESS)
        write(folder / "images" / f"{clip.stem}.png", real[:1], SOURCE_RATE, ())
        noise = random.normal(0, NOISE, real.shape)
        for name, model in MODELS.items():
            source = read(clip, squeezes=True) if model.squeezes else real
            noisy = np.asarray(np.clip(np.rint(source + noise), 0, 255), dtype=np.uint8)
            frames = model.change(noisy[:: model.stride][: SOURCE_FRAMES // STRIDE])
            write(folder / name / f"{clip.stem}.{model.ending}", frames, SOURCE_RATE // model.stride, model.encoding)
        shutil.copyfile(clip.with_suffix(".txt"), folder / "base" / f"{clip.stem}.txt")


def print_changes(report: Path) -> None:
    """The mean change of each metric by each defect, in the units of the tables. Bold changes exceed twice their standard error."""
    content = json.loads(report.read_text())["content"]
    values: dict[tuple[str, str], list[float]] = defaultdict(list)
    for score in sorted(content["scores"], key=lambda score: score["video"]["sample"]):
        if "value" in score:
            values[score["video"]["variant"], score["metric"]].append(score["value"])
    for result in content["set_values"]:
        values[result["variant"], result["metric"]].append(result["value"])

    def cell(model: str, metric: str, scale: float) -> str:
        if len(values[model, metric]) != len(values["base", metric]):
            return "–"
        changes = scale * (np.array(values[model, metric]) - values["base", metric])
        text = f"{changes.mean():+.0f}" if abs(changes.mean()) >= 10 else f"{changes.mean():+.2g}"
        is_clear = len(changes) > 1 and abs(changes.mean()) > 2 * changes.std(ddof=1) / np.sqrt(len(changes))
        return f"**{text}**" if is_clear else text

    metrics = content["metrics"]
    print("| defect | " + " | ".join(metric["title"] for metric in metrics) + " |")
    print("|---|" + "--:|" * len(metrics))
    for model in list(MODELS)[1:]:
        print(f"| {model} | " + " | ".join(cell(model, metric["id"], metric["scale"]) for metric in metrics) + " |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path)
    parser.add_argument("folder", type=Path)
    parser.add_argument("clips", type=Path, nargs="+")
    parser.add_argument("--metrics", default=METRICS)
    parser.add_argument("--weights", default="official")
    options = parser.parse_args()

    draw(options.clips, options.folder)
    strides = ",".join(f"{name}={model.stride}" for name, model in MODELS.items())
    inputs = ["--images", "images", "--reference", "real", "--reference-stride", strides, "--reference-fit", "crop"]
    scoring = ["--metrics", options.metrics, "--weights", options.weights, "--out", "scores"]
    # FVD fails for the short videos, which gives exit code 2.
    subprocess.run([options.program.resolve(), "score", *MODELS, *inputs, *scoring], cwd=options.folder, check=False)
    print_changes(options.folder / "scores" / "report.json")


if __name__ == "__main__":
    main()
