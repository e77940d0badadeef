"""Makes norms keep the contrast of a picture.

A norm divides by the spread of its input, so a pale picture and a vivid one look alike behind it. If two channels hold large
constants of opposite signs, the spread is theirs, and the norm is nearly linear. Every feature map reserves its last two channels
for them.
"""

import math

import torch
from torch import nn

RESERVED = 2
# What the constants make of a feature map's spread. Its own values stay below 40.
SPREAD = 1000.0
# SiLU is the identity for values this large.
SILU_OFFSET = 16.0


def write_constants(layer: nn.Module) -> None:
    value = SPREAD * math.sqrt(len(layer.bias) / RESERVED)
    layer.bias.data[-RESERVED:] = torch.tensor([value, -value])


def ordinary_channels(widths: list[int]) -> torch.Tensor:
    """1 for the channels that are not reserved, in feature maps that lie side by side."""
    return torch.cat([torch.arange(width) < width - RESERVED for width in widths]).float()


def ignore_constants(layer: nn.Module, widths: list[int] | None = None) -> None:
    """The layer does not read the constants, and does not learn to: they would amplify the noise of its updates."""
    weight = layer.weight
    mask = ordinary_channels(widths or [weight.shape[1]]).view(1, -1, *[1] * (weight.ndim - 2))
    weight.data *= mask
    if weight.requires_grad:
        weight.register_hook(lambda gradient: gradient * mask)


def make_linear(norm: nn.Module, widths: list[int] | None = None) -> None:
    """The norm passes its input on, without its mean and the constants."""
    norm.weight.data = SPREAD * ordinary_channels(widths or [len(norm.weight)])
    norm.weight.requires_grad_(False)


def prepare_resnet(resnet: nn.Module, widths: list[int] | None = None) -> None:
    """A residual block with linear norms that starts by adding nothing. widths: of the feature maps in its input."""
    make_linear(resnet.norm1, widths)
    write_constants(resnet.conv1)
    make_linear(resnet.norm2)
    nn.init.zeros_(resnet.conv2.weight)
    nn.init.zeros_(resnet.conv2.bias)
    if resnet.conv_shortcut is not None:
        ignore_constants(resnet.conv_shortcut, widths)
        write_constants(resnet.conv_shortcut)


def prepare_resampler(convolution: nn.Module) -> None:
    ignore_constants(convolution)
    write_constants(convolution)


def prepare_output(norm: nn.Module, convolution: nn.Module) -> None:
    """Fixes the last layers so that output i is channel i + 1 less channel 0, which undoes the norm's shift and the offset."""
    make_linear(norm)
    nn.init.constant_(norm.bias, SILU_OFFSET)
    nn.init.zeros_(convolution.weight)
    nn.init.zeros_(convolution.bias)
    centre = convolution.weight.data[:, :, 1, 1]
    centre[:, 0] = -1
    centre[:, 1 : len(centre) + 1] = torch.eye(len(centre))
    norm.requires_grad_(False)
    convolution.requires_grad_(False)
