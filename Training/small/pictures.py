"""Random pictures that never repeat, and the frames that a moving camera sees of them."""

from dataclasses import dataclass

import numpy as np
import torch
from torch.nn import functional as F

SIDE = 128
FRAMES = 16
# Pixels by which a pan shifts the picture from the first frame to the last. A zoom moves each edge half as far.
TRAVEL = 16
# Pictures are drawn larger and averaged down, which smooths their edges as a lens does.
OVERSAMPLING = 2


@dataclass(frozen=True)
class Motion:
    """The camera's speed to the right, downwards and into the picture: -1, 0 or 1 each."""

    name: str
    right: int = 0
    down: int = 0
    zoom: int = 0

    @property
    def speeds(self) -> list[float]:
        return [self.right, self.down, self.zoom]


MOTIONS = [
    Motion("left", right=-1),
    Motion("in", zoom=1),
    Motion("up", down=-1),
    Motion("right", right=1),
    Motion("out", zoom=-1),
    Motion("down", down=1),
    Motion("still"),
]


def draw_picture(random: np.random.Generator, side: int, margin: int = TRAVEL) -> torch.Tensor:
    """Overlapping, shaded shapes of all sizes, whose statistics resemble those of photographs: [3, H, W] in [-1, 1].

    side: of the frames that will show it. margin: pixels around them, into which the camera can move.
    """
    side += 2 * margin
    size = side * OVERSAMPLING
    base = random.uniform(-0.8, 0.6) + random.normal(0, random.uniform(0.05, 0.4), 3)
    contrast = random.uniform(0.2, 0.8)
    saturation = random.uniform(0.02, 0.3)
    canvas = np.empty((size, size, 3), np.float32)
    canvas[:] = base

    count = random.integers(4, side * side // 40)
    radii = np.minimum(OVERSAMPLING / random.random(count), size / 2)
    for radius in np.sort(radii)[::-1]:
        colour = base + contrast * random.normal() + saturation * random.normal(size=3)
        draw_shape(canvas, radius, colour, random)

    # Shading from coarse to fine, each added at its own size.
    shading = torch.zeros(1, 3, 1, 1)
    for cells, strength in ((3, 0.2), (side // 5, 0.1), (side // 2, 0.07), (side, 0.07)):
        shade = random.normal(size=(1, cells, cells)) + random.normal(0, 0.25, (3, cells, cells))
        shade *= strength * random.uniform(0, 1.5)
        shading = F.interpolate(shading, (cells, cells), mode="bilinear") + torch.from_numpy(shade).float()
    picture = torch.from_numpy(canvas).permute(2, 0, 1)
    return (picture + F.interpolate(shading, (size, size), mode="bilinear")[0]).clamp(-1, 1)


def draw_shape(canvas: np.ndarray, radius: float, colour: np.ndarray, random: np.random.Generator) -> None:
    """An ellipse or a rectangle. Half of them are upright, as many edges in photographs are."""
    size = len(canvas)
    x, y = random.uniform(0, size, 2)
    half_width, half_height = radius * np.exp(random.normal(0, 0.7, 2))
    angle = random.uniform(0, np.pi) if random.random() < 0.5 else 0.0
    reach = np.hypot(half_width, half_height)
    rows = slice(max(int(y - reach), 0), min(int(y + reach) + 1, size))
    columns = slice(max(int(x - reach), 0), min(int(x + reach) + 1, size))
    dy = np.arange(rows.start, rows.stop)[:, None] - y
    dx = np.arange(columns.start, columns.stop) - x
    along = (dx * np.cos(angle) + dy * np.sin(angle)) / half_width
    across = (dy * np.cos(angle) - dx * np.sin(angle)) / half_height
    is_ellipse = random.random() < 0.5
    distance = along**2 + across**2 if is_ellipse else np.maximum(abs(along), abs(across))
    canvas[rows, columns][distance < 1] = colour


def grid(side: int) -> torch.Tensor:
    """The centres of a square of pixels or cells, whose edges are at -1 and 1: [side, side, 2] as (x, y)."""
    centres = (torch.arange(side) + 0.5) / side * 2 - 1
    return torch.stack(torch.meshgrid(centres, centres, indexing="xy"), dim=-1)


def displacements(motion: Motion, frames: torch.Tensor, side: int) -> torch.Tensor:
    """For a grid over each numbered frame, how many pixels further on frame 0 shows the same point: [F, side, side, 2]."""
    travelled = TRAVEL * frames.float()[:, None, None, None] / (FRAMES - 1)
    return travelled * (torch.tensor([motion.right, motion.down]) - motion.zoom * grid(side) / 2)


def film(picture: torch.Tensor, motion: Motion, frames: torch.Tensor, side: int) -> torch.Tensor:
    """The numbered frames of a clip: [F, 3, side, side]."""
    samples = side * OVERSAMPLING
    pixels = grid(samples) * side / 2 + displacements(motion, frames, samples)
    half_width = picture.shape[-1] / OVERSAMPLING / 2
    pictures = picture.expand(len(frames), -1, -1, -1)
    seen = F.grid_sample(pictures, pixels / half_width, padding_mode="border", align_corners=False)
    return F.avg_pool2d(seen, OVERSAMPLING)


def draw_frames(random: np.random.Generator, count: int, side: int) -> torch.Tensor:
    """Single frames of different pictures: [count, 3, side, side]."""
    return F.avg_pool2d(torch.stack([draw_picture(random, side, margin=0) for _ in range(count)]), OVERSAMPLING)
