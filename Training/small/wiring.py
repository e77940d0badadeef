"""The U-Net's first layers, which are set by formula and not trained.

They give every frame what it needs to predict itself: the first frame's latent, and how far the camera has come.

    input                  each frame's latent; frame 0 is clean, the others are noisy
    temporal convolution   moves each latent one frame on, and marks frame 1 and the last frame
    spatial transformer    takes the camera's speeds from the prompt, or else from the mean of the noise
    temporal transformer   copies frame 1 to all frames, counts frames, and multiplies the count by the speeds

Frame 0 cannot be copied directly, because T.Cond puts its eight neighbours beside it under the same position.
"""

import math
from typing import Any

import torch
from torch import nn

from . import norms
from .channels import (
    CHOICE,
    DISTANCE,
    JUMP,
    JUMP_CELLS,
    PICTURE,
    ZOOM,
    connect,
    open_transformer,
    read,
    reset,
)
from .model import CHOICE_CHANNELS, PICTURE_CHANNELS, REDUCTION, WIDTH
from .pictures import FRAMES, TRAVEL
from .prompts import IS_LAST_TOKEN, IS_UNSTATED, STATED_SPEEDS

# Channels that only these layers use.
NOISE = slice(48, 48 + CHOICE_CHANNELS)
IS_SECOND = slice(50, 51)
IS_LAST = slice(51, 52)
SPEEDS = slice(88, 91)

# The logit that makes attention look at one token alone.
CERTAIN = 16.0
CARRIER = 1024.0


class Carried:
    """Values on their way through a temporal convolution, whose norms have groups of three channels.

    A group holds the value, its negative and a large constant. The constant keeps the norm linear, and silu(a) - silu(-a) = a.
    """

    def __init__(self, first: int, count: int) -> None:
        end = first + 3 * count
        self.positive = slice(first, end, 3)
        self.negative = slice(first + 1, end, 3)
        self.carriers = slice(first + 2, end, 3)

    def read(self, matrix: torch.Tensor, outputs: slice, gain: float = 1.0) -> None:
        connect(matrix, outputs, self.positive, gain)
        connect(matrix, outputs, self.negative, -gain)


def choice_vectors() -> torch.Tensor:
    """[3, 2]: a clean latent's choice channels for a unit of each speed. The six motions share a circle evenly.

    From the second step on, these outweigh the mean of the noise, so all steps keep the motion that the first one chose.
    """
    angles = torch.arange(3) * math.pi / 3
    return 0.5 * torch.stack([angles.cos(), angles.sin()], dim=1)


def wire_first_layers(model: Any) -> None:
    block = model.down_blocks[0]
    for layer in (model.conv_in, block.resnets[0], block.conv3ds[0], block.attentions[0], block.tempo_attns[0]):
        reset(layer)
    wire_input(model.conv_in, block.resnets[0])
    wire_delay(block.conv3ds[0])
    wire_choice(block.attentions[0])
    wire_copy(block.tempo_attns[0])


def wire_input(convolution: nn.Module, resnet: nn.Module) -> None:
    picture = Carried(0, PICTURE_CHANNELS)
    centre = convolution.weight[:, :, 1, 1]
    connect(centre, picture.positive, slice(PICTURE_CHANNELS))
    connect(centre, picture.negative, slice(PICTURE_CHANNELS), -1.0)
    connect(centre, NOISE, slice(PICTURE_CHANNELS, None))
    norms.write_constants(convolution)
    resnet.conv2.bias[picture.carriers] = CARRIER


def wire_delay(layer: nn.Module) -> None:
    # A channel that is 1 in every frame. Beyond the ends it is padded with 0, which is how the ends are found.
    one = slice(60, 61)
    silu_is_one = 1.2784645
    picture = Carried(0, PICTURE_CHANNELS)
    is_first = Carried(63, 1)
    is_last = Carried(66, 1)
    for norm in (layer.norm1, layer.norm2):
        norm.bias[one] = silu_is_one
        for value in (picture, is_first, is_last):
            for channels in (value.positive, value.negative):
                norm.weight[channels] = CARRIER * math.sqrt(2) / 3
                norm.bias[channels] = CARRIER / 3

    previous, current, following = layer.conv1.weight[..., 0, 0].unbind(-1)
    picture.read(current, picture.positive)
    picture.read(current, picture.negative, -1.0)
    for marker, tap in ((is_first, previous), (is_last, following)):
        for channels, sign in ((marker.positive, 1.0), (marker.negative, -1.0)):
            connect(tap, channels, one, -sign)
            layer.conv1.bias[channels] = sign
    for value in (picture, is_first, is_last):
        layer.conv1.bias[value.carriers] = CARRIER

    previous, current, _ = layer.conv2.weight[..., 0, 0].unbind(-1)
    picture.read(current, picture.positive, -1.0)
    picture.read(current, picture.negative)
    layer.conv2.bias[picture.carriers] = -CARRIER
    picture.read(previous, PICTURE)
    is_first.read(previous, IS_SECOND)
    is_last.read(current, IS_LAST)


def give_queries(attention: nn.Module, norm: nn.Module, query: torch.Tensor) -> None:
    """All tokens get the same query. Queries have no bias, so that of a reserved channel's norm stands in."""
    head_width = WIDTH // attention.heads
    norm.bias[-1] = 1
    attention.to_q.weight[:, -1] = query * math.sqrt(head_width)


def wire_choice(transformer: nn.Module) -> None:
    block = open_transformer(transformer, [NOISE])
    mean, stated, is_unstated = slice(0, 2), slice(2, 5), slice(5, 6)

    # Without queries and keys, attention is the mean over a frame.
    read(block.attn1.to_v.weight, mean, NOISE)
    connect(block.attn1.to_out[0].weight, mean, mean)

    give_queries(block.attn2, block.norm2, CERTAIN * torch.eye(WIDTH)[0])
    block.attn2.to_k.weight[0, IS_LAST_TOKEN] = 1
    for tokens, text in ((stated, STATED_SPEEDS), (is_unstated, IS_UNSTATED)):
        connect(block.attn2.to_v.weight, tokens, text)
        connect(block.attn2.to_out[0].weight, tokens, tokens)

    # The signs of the mean along the three choice vectors tell the nearest of the six directions. Each sign is
    # gelu(y + 1) - gelu(y - 1) - 1 of a large multiple y, and counts only if the prompt states no motion.
    sharpness = 50_000.0
    vectors = choice_vectors()
    signs_to_speeds = torch.linalg.inv((vectors @ vectors.T).sign())
    factors, gates = block.ff.net[0].proj.weight.chunk(2)
    gate_biases = block.ff.net[0].proj.bias.chunk(2)[1]
    for units, shift in ((slice(0, 3), 1.0), (slice(3, 6), -1.0)):
        read(factors, units, is_unstated, torch.ones(3, 1))
        read(gates, units, mean, sharpness * vectors)
        gate_biases[units] = shift
        connect(block.ff.net[2].weight, stated, units, shift * signs_to_speeds)

    connect(transformer.proj_out.weight, SPEEDS, stated)
    connect(transformer.proj_out.weight, SPEEDS, is_unstated, -signs_to_speeds.sum(dim=1, keepdim=True))
    connect(transformer.proj_out.weight, NOISE, NOISE, -1.0)


def wire_copy(transformer: nn.Module) -> None:
    block = open_transformer(transformer, [PICTURE, SPEEDS, IS_SECOND, IS_LAST])
    attention = block.attn1
    keys, values, output = attention.to_k.weight, attention.to_v.weight, attention.to_out[0].weight
    query = torch.zeros(WIDTH)

    # The third head, whose channels are not rotated, looks at frame 1.
    picture, speeds = slice(54, 54 + PICTURE_CHANNELS), slice(49, 52)
    copied_picture, copied_speeds, progress = slice(20, 20 + PICTURE_CHANNELS), slice(40, 43), slice(43, 44)
    query[48] = CERTAIN
    read(keys, slice(48, 49), IS_SECOND)
    for inputs, head, outputs in ((PICTURE, picture, copied_picture), (SPEEDS, speeds, copied_speeds)):
        read(values, head, inputs)
        connect(output, outputs, head)

    # The second head looks at frame 1 and the last frame. Its last channels hardly turn, and make both certain. Its first two
    # add slope × (f - 1) to the logit of frame 1, so values of 1 and -1 give tanh(slope × (f - 1) / 2), which is nearly linear.
    slope = 0.02
    query[46] = CERTAIN
    read(keys, slice(46, 47), IS_SECOND)
    read(keys, slice(46, 47), IS_LAST)
    query[24] = slope / attention.rotary_emb.freqs[12]
    read(keys, slice(25, 26), IS_SECOND)
    read(values, slice(24, 25), IS_SECOND)
    read(values, slice(24, 25), IS_LAST, -1.0)
    step = 1 / (FRAMES - 1)
    connect(output, progress, slice(24, 25), (1 - step) / math.tanh(slope * (FRAMES - 2) / 2))
    attention.to_out[0].bias[progress] = step
    give_queries(attention, block.norm1, query)

    wire_travel(block.ff, copied_speeds, progress)

    output = transformer.proj_out.weight
    for channels in (PICTURE, SPEEDS, IS_SECOND, IS_LAST):
        connect(output, channels, channels, -1.0)
    connect(output, PICTURE, copied_picture)
    connect(output, CHOICE, copied_speeds, choice_vectors().T)
    for channels in (DISTANCE, JUMP, ZOOM):
        connect(output, channels, channels)


def wire_travel(feed_forward: nn.Module, speeds: slice, progress: slice) -> None:
    """Multiplies the speeds by the progress of the clip, from 0 to 1. In its second half, a part of a pan is a jump."""
    factors, gates = feed_forward.net[0].proj.weight.chunk(2)
    gate_biases = feed_forward.net[0].proj.bias.chunk(2)[1]
    output = feed_forward.net[2].weight
    pan = slice(speeds.start, speeds.start + 2)

    # u × gelu(g) - u × gelu(-g) = u × g.
    for first, sign in ((0, 1.0), (3, -1.0)):
        units = slice(first, first + 3)
        read(factors, units, speeds)
        read(gates, units, progress, sign * torch.ones(3, 1))
        connect(output, DISTANCE, slice(first, first + 2), sign * TRAVEL / REDUCTION)
        connect(output, ZOOM, slice(first + 2, first + 3), sign)

    # gelu(y + 1) - gelu(y - 1) steps from 0 to 2.
    sharpness = 500.0
    for units, shift in ((slice(6, 8), 1.0), (slice(8, 10), -1.0)):
        read(factors, units, pan)
        read(gates, units, progress, sharpness * torch.ones(2, 1))
        gate_biases[units] = shift - sharpness / 2
        connect(output, JUMP, units, shift / 2)
        connect(output, DISTANCE, units, -JUMP_CELLS * shift / 2)
