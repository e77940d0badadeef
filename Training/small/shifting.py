"""The U-Net's last layers, which shift the first frame along x and then along y.

For each axis, a residual block fetches the neighbouring cells, and a feed-forward layer mixes them according to the distance. The
mixtures are fitted to drawn pictures by least squares; the rest is set by formula.
"""

from typing import Any

import numpy as np
import torch
from torch import nn

from . import norms
from .autoencoder import LinearEncoder
from .channels import (
    CHOICE,
    DISTANCE,
    JUMP,
    JUMP_CELLS,
    NEIGHBOURS,
    PICTURE,
    ZERO,
    connect,
    open_transformer,
    read,
    reset,
)
from .model import PICTURE_CHANNELS, REDUCTION, UNET, WIDTH
from .pictures import FRAMES, TRAVEL, Motion, draw_picture, film

# Shifts are fitted at this many distances in each direction, and interpolated between them. That fills a feed-forward layer.
KNOTS = 12
FITTED_PICTURES = 200
FITTED_SIDE = 48


def wire_last_layers(model: Any, encode: LinearEncoder, random: np.random.Generator) -> None:
    block = model.up_blocks[1]
    coarse = UNET.widths[1]
    for axis, shifts in enumerate(fit_shifts(encode, random)):
        resnet = block.resnets[axis]
        reset(resnet)
        shortcut = resnet.conv_shortcut.weight[:, :, 0, 0]
        if axis == 0:
            # The input is the lower level's distances for a zoom, beside the first layers' output.
            norms.prepare_resnet(resnet, [coarse, WIDTH])
            inputs, scale = slice(coarse, None), 1.0
            connect(shortcut, DISTANCE, slice(0, 2))
        else:
            # The input is the picture that was shifted along x, beside the noisy latent.
            norms.prepare_resnet(resnet, [WIDTH, WIDTH])
            inputs, scale = slice(0, WIDTH), 0.5
        connect(shortcut[:, inputs], PICTURE, PICTURE, scale)
        for channels in (CHOICE, DISTANCE, JUMP):
            connect(shortcut[:, inputs], channels, channels)
        wire_neighbours(resnet, axis, inputs, scale)
        wire_shift(block.tempo_attns[axis], axis, shifts)
    norms.prepare_output(model.conv_norm_out, model.conv_out)
    model.conv_out.weight[:PICTURE_CHANNELS] *= 0.5


def wire_neighbours(resnet: nn.Module, axis: int, inputs: slice, scale: float) -> None:
    """Fetches the neighbours along the axis, and makes the jump along the other one. Beyond an edge, the last cell repeats.

    For each of the four directions, hidden channels hold the next cell less this one, on an offset that SiLU lets pass. At an
    edge, or without a jump that way, the offset is negative instead. One more channel holds the offset alone, to be subtracted.
    """
    offset = 2 * norms.SILU_OFFSET
    nn.init.constant_(resnet.norm1.bias, norms.SILU_OFFSET)
    for number, (along, step) in enumerate([(0, -1), (0, 1), (1, -1), (1, 1)]):
        first = number * (PICTURE_CHANNELS + 1)
        differences = slice(first, first + PICTURE_CHANNELS)
        gate = slice(differences.stop, differences.stop + 1)
        both = slice(first, gate.stop)
        row, column = (1, 1 + step) if along == 0 else (1 + step, 1)
        here, ahead = resnet.conv1.weight[:, inputs, 1, 1], resnet.conv1.weight[:, inputs, row, column]
        every = torch.ones(PICTURE_CHANNELS + 1, 1)

        connect(ahead, differences, PICTURE, scale)
        connect(here, differences, PICTURE, -scale)
        # Padding lacks the first norm's offset, which closes the gate at an edge.
        connect(ahead, both, ZERO, 4 * offset / norms.SILU_OFFSET * every)
        connect(here, both, ZERO, -4 * offset / norms.SILU_OFFSET * every)
        resnet.conv1.bias[both] = offset if along == axis else -offset
        if along != axis:
            connect(here, both, slice(JUMP.start + along, JUMP.start + along + 1), 2 * offset * step * every)
            connect(here, both, ZERO, -2 * offset * step * every)

        # A cell two steps away differs by the sum of two differences.
        taps = [resnet.conv2.weight[:, :, 1, 1], resnet.conv2.weight[:, :, row, column]]
        targets = [(neighbour(step), 1), (neighbour(2 * step), 2)] if along == axis else [(PICTURE, JUMP_CELLS)]
        for outputs, steps in targets:
            for tap in taps[:steps]:
                connect(tap, outputs, differences)
                connect(tap, outputs, gate, -torch.ones(PICTURE_CHANNELS, 1))


def neighbour(cells: int) -> slice:
    first = NEIGHBOURS.start + [-2, -1, 1, 2].index(cells) * PICTURE_CHANNELS
    return slice(first, first + PICTURE_CHANNELS)


def fit_shifts(encode: LinearEncoder, random: np.random.Generator) -> list[torch.Tensor]:
    """For each axis, [2 KNOTS + 1, C, 5 C + 1]: from a cell, its `NEIGHBOURS` and 1 to the cell at each distance from -2 to 2."""
    pixels = torch.linspace(-JUMP_CELLS, JUMP_CELLS, 2 * KNOTS + 1) * REDUCTION
    frames = pixels / TRAVEL * (FRAMES - 1)
    results = []
    for motion in (Motion("right", right=1), Motion("down", down=1)):
        gram, correlations = torch.tensor(0.0).double(), torch.tensor(0.0).double()
        for _ in range(FITTED_PICTURES):
            latents = encode(film(draw_picture(random, FITTED_SIDE), motion, frames, FITTED_SIDE))[:, :PICTURE_CHANNELS]
            # [distance, cell along the axis, cell across it, channel]
            cells = (latents.permute(0, 3, 2, 1) if motion.right else latents.permute(0, 2, 3, 1)).double()
            own = cells[KNOTS, 2:-2]
            others = [cells[KNOTS].roll(-step, dims=0)[2:-2] - own for step in (-2, -1, 1, 2)]
            inputs = torch.cat([own, *others, torch.ones_like(own[..., :1])], dim=-1).flatten(0, 1)
            gram = gram + inputs.T @ inputs
            correlations = correlations + inputs.T @ cells[:, 2:-2].flatten(1, 2)
        results.append(torch.linalg.solve(gram, correlations).transpose(1, 2).float())
    return results


def wire_shift(transformer: nn.Module, axis: int, shifts: torch.Tensor) -> None:
    """Interpolates between the shifts: beyond each knot, a group of units adds the change of slope.

    The transformer adds its tokens to its input, so it returns twice the picture.
    """
    block = open_transformer(transformer, [PICTURE, NEIGHBOURS, DISTANCE])
    for module in (block.ff, transformer.proj_out):
        reset(module)
    factors, gates = block.ff.net[0].proj.weight.chunk(2)
    factor_biases, gate_biases = block.ff.net[0].proj.bias.chunk(2)
    distance = slice(DISTANCE.start + axis, DISTANCE.start + axis + 1)
    # Makes GELU as sharp as a ReLU.
    sharpness = 20.0

    first = 0
    for sign, outwards in ((1, shifts[KNOTS:]), (-1, shifts[: KNOTS + 1].flip(0))):
        slopes = outwards.diff(dim=0)
        for knot, change in enumerate(slopes.diff(dim=0, prepend=torch.zeros_like(slopes[:1]))):
            units = slice(first, first + PICTURE_CHANNELS)
            first = units.stop
            read(factors, units, PICTURE, change[:, :PICTURE_CHANNELS])
            read(factors, units, NEIGHBOURS, change[:, PICTURE_CHANNELS:-1])
            factor_biases[units] = change[:, -1]
            read(gates, units, distance, sign * sharpness * KNOTS / JUMP_CELLS * torch.ones(PICTURE_CHANNELS, 1))
            gate_biases[units] = -sharpness * knot
            connect(block.ff.net[2].weight, PICTURE, units, 2 / sharpness)
    connect(transformer.proj_out.weight, PICTURE, PICTURE)
