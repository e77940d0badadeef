"""Measures what i2vbench generates from photographs with the small model: fidelity, and motion according to RAFT.

Needs Pillow. RAFT is any trained checkpoint of the original network, such as raft-things.pth.
"""

import argparse
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy as np
import torch
from PIL import Image
from small.pictures import FRAMES, MOTIONS, SIDE, TRAVEL, Motion, displacements, grid
from torch.nn import functional as F
from torch_reference.raft import RAFT

PROMPTS = {
    "left": "the camera pans left",
    "right": "the camera pans right",
    "up": "the camera tilts up",
    "down": "the camera tilts down",
    "in": "the camera zooms in",
    "out": "the camera zooms out",
    "still": "the camera stands still",
}
# The part of the first frame that stays in view in every motion, less one cell of the latent.
BORDER = TRAVEL + 4


@dataclass
class Result:
    first_psnr: float
    last_psnr: float
    # RAFT's flow along the expected one, as a share of the frame's width. For a still camera, the mean length of the flow.
    travel: float
    is_right: bool


def read_image(path: Path) -> torch.Tensor:
    """[3, H, W] from 0 to 255"""
    return torch.from_numpy(np.array(Image.open(path).convert("RGB"))).permute(2, 0, 1).float()


def expected_first_frame(photograph: Path) -> torch.Tensor:
    """With antialiasing. The generator resizes without, and the aliasing counts as its error."""
    image = read_image(photograph)
    height, width = (SIDE * side // min(image.shape[1:]) for side in image.shape[1:])
    resized = F.interpolate(image[None], (height, width), mode="bilinear", antialias=True)[0]
    top, left = round((height - SIDE) / 2), round((width - SIDE) / 2)
    return resized[:, top : top + SIDE, left : left + SIDE]


def inner(image: torch.Tensor) -> torch.Tensor:
    return image[..., BORDER:-BORDER, BORDER:-BORDER]


def psnr(image: torch.Tensor, expected: torch.Tensor) -> float:
    return float(10 * torch.log10(255**2 / inner(image - expected).square().mean()))


def expected_flow(motion: Motion) -> torch.Tensor:
    """From the first frame to the last, in pixels: [2, H, W]."""
    backwards = displacements(motion, torch.tensor([FRAMES - 1]), SIDE)[0]
    return -backwards.permute(2, 0, 1) / (1 - motion.zoom * TRAVEL / SIDE)


def measure(frames: list[Path], photograph: Path, motion: Motion, raft: Any) -> Result:
    first, last, expected = read_image(frames[0]), read_image(frames[-1]), expected_first_frame(photograph)
    places = grid(SIDE) + expected_flow(motion).permute(1, 2, 0) * 2 / SIDE
    undone = F.grid_sample(last[None], places[None], mode="bicubic", padding_mode="border", align_corners=False)[0]

    flow = inner(raft(first[None], last[None], every=False)[1][0])
    nearest = min(MOTIONS, key=lambda other: float((flow - inner(expected_flow(other))).square().mean()))
    wanted = inner(expected_flow(motion))
    pixels = TRAVEL * (flow * wanted).sum() / wanted.square().sum() if wanted.any() else flow.norm(dim=0).mean()
    return Result(psnr(first, expected), psnr(undone, expected), float(pixels) / SIDE, nearest == motion)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("raft", type=Path)
    parser.add_argument("photographs", type=Path, nargs="+")
    parser.add_argument("--weights", default="small")
    options = parser.parse_args()
    torch.set_grad_enabled(False)
    torch.set_num_threads(1)
    raft = RAFT().eval()
    state = torch.load(options.raft, map_location="cpu", weights_only=True)
    raft.load_state_dict({name.removeprefix("module."): value for name, value in state.items()})

    print("| motion | frame 0, dB | last frame, dB | travel | right direction |\n|---|--:|--:|--:|--:|")
    for motion in MOTIONS:
        results = []
        for photograph in options.photographs:
            with tempfile.TemporaryDirectory() as folder:
                prompt = f"a photograph in daylight, {PROMPTS[motion.name]}, high quality"
                inputs = ["--weights", options.weights, "--image", photograph, "--prompt", prompt]
                subprocess.run([options.program, "generate", *inputs, "--quiet", "-o", f"{folder}/frames"], check=True, stdout=subprocess.DEVNULL)
                results.append(measure(sorted(Path(folder).glob("frames/*.png")), photograph, motion, raft))
        first, last, travel = np.mean([[result.first_psnr, result.last_psnr, result.travel] for result in results], axis=0)
        right = sum(result.is_right for result in results)
        print(f"| {motion.name} | {first:.1f} | {last:.1f} | {travel:.3f} | {right} of {len(results)} |", flush=True)


if __name__ == "__main__":
    main()
