"""What the channels of the U-Net's upper level hold, and how a layer that is set by formula connects them."""

from typing import Any

import torch
from torch import nn

from . import norms
from .model import CHOICE_CHANNELS, PICTURE_CHANNELS

# The latent that the U-Net returns.
PICTURE = slice(1, 1 + PICTURE_CHANNELS)
CHOICE = slice(PICTURE.stop, PICTURE.stop + CHOICE_CHANNELS)
# The cells at -2, -1, 1 and 2 along one axis, each less the cell itself.
NEIGHBOURS = slice(CHOICE.stop, CHOICE.stop + 4 * PICTURE_CHANNELS)
# Along x and y, a cell's content lies DISTANCE + JUMP × JUMP_CELLS cells further on in the first frame. JUMP is -1, 0 or 1, which
# leaves a distance within the neighbours.
DISTANCE = slice(83, 85)
JUMP = slice(85, 87)
JUMP_CELLS = 2
# How far the camera has zoomed in, from -1 to 1.
ZOOM = slice(87, 88)
# Stays 0, so subtracting this channel undoes a norm's shift by the mean.
ZERO = slice(93, 94)


def reset(module: nn.Module) -> None:
    """Sets the module's weights to 0, except its rotary frequencies, and takes it out of the training."""
    module.requires_grad_(False)
    for name, value in module.named_parameters():
        if not name.endswith("freqs"):
            value.zero_()


def connect(matrix: torch.Tensor, outputs: slice, inputs: slice, gain: float | torch.Tensor = 1.0) -> None:
    """Adds inputs to outputs, one by one or through the matrix `gain`."""
    part = matrix[outputs, inputs]
    part += gain if isinstance(gain, torch.Tensor) else gain * torch.eye(len(part))


def read(matrix: torch.Tensor, outputs: slice, inputs: slice, gain: float | torch.Tensor = 1.0) -> None:
    """`connect` for a layer behind a norm."""
    connect(matrix, outputs, inputs, gain)
    matrix[outputs, ZERO] = 0
    matrix[outputs, ZERO] = -matrix[outputs].sum(dim=1, keepdim=True)


def open_transformer(transformer: nn.Module, inputs: list[slice]) -> Any:
    """Makes the norms linear, and gives the tokens these channels. Returns the transformer's block."""
    block = transformer.transformer_blocks[0]
    for norm in (transformer.norm, block.norm1, block.norm2, block.norm3):
        norms.make_linear(norm)
    reset(transformer.proj_in)
    for channels in inputs:
        read(transformer.proj_in.weight, channels, channels)
    norms.write_constants(transformer.proj_in)
    return block
