"""The small model's U-Net, and the last stage of its training: denoising clips, with T.Cond and S.Cond."""

from argparse import Namespace
from dataclasses import dataclass
from functools import partial
from typing import Any

import generator
import numpy as np
import torch
from common.muon import Muon
from common.options import step_random
from common.run import Run
from torch import nn

from . import norms
from .autoencoder import LinearEncoder
from .channels import DISTANCE, JUMP, NEIGHBOURS, PICTURE, open_transformer, reset
from .model import (
    LATENT_CHANNELS,
    PICTURE_CHANNELS,
    REDUCTION,
    TIMESTEPS,
    UNET,
    signal_levels,
)
from .pictures import (
    FRAMES,
    MOTIONS,
    SIDE,
    Motion,
    displacements,
    draw_picture,
    film,
    grid,
)
from .prompts import embedding
from .shifting import wire_last_layers
from .wiring import choice_vectors, wire_first_layers
from .zoom import prepare_lower_level

TRAINING_SIDE = SIDE // 2
CELLS = TRAINING_SIDE // REDUCTION
# Of a clip's frames, a step takes the first two and this many others.
DRAWN_FRAMES = 3
# What the first frame does not show can only be guessed. Its errors would drown those of the rest.
UNSEEN_WEIGHT = 0.05


def make_unet(encode: LinearEncoder, seed: int) -> Any:
    """With the layers that are set by formula, and untrained otherwise."""
    torch.manual_seed(seed)
    model = generator.UNet(UNET)
    wire_first_layers(model)
    prepare_lower_level(model)
    wire_last_layers(model, encode, np.random.default_rng(seed))

    last_block = model.up_blocks[1]
    for transformer in last_block.attentions:
        open_transformer(transformer, [PICTURE, NEIGHBOURS, DISTANCE, JUMP])
        norms.ignore_constants(transformer.proj_out)
        correct_picture_only(transformer.proj_out)
    for transformer in last_block.tempo_attns:
        transformer.alpha.requires_grad_(False).zero_()
        attention = transformer.transformer_blocks[0].attn1
        attention.rotary_emb.requires_grad_(False)
        correct_picture_only(attention.to_out[0])
        # The fitted shifts read this norm.
        reset(transformer.norm)
        norms.make_linear(transformer.norm)
        transformer.transformer_blocks[0].norm3.requires_grad_(False)
    close_unused_layers(model)
    return model


def correct_picture_only(layer: nn.Module) -> None:
    """The layer starts by adding nothing, and never changes the channels that steer the shifts."""
    mask = torch.zeros(len(layer.weight), 1)
    mask[PICTURE] = 1
    nn.init.zeros_(layer.weight)
    layer.weight.register_hook(lambda gradient: gradient * mask)
    layer.bias.requires_grad_(False).zero_()


def close_unused_layers(model: Any) -> None:
    """They add nothing, so the training skips them."""
    reset(model.time_embedding)
    reset(model.frame_stride_embedding)
    for transformer in [*model.up_blocks[1].attentions, *model.up_blocks[1].tempo_attns]:
        reset(transformer.transformer_blocks[0].attn2)
        transformer.text_attention = lambda *_: 0
    model.mid_block.attentions[0].forward = lambda x, *_: x
    # Steps take frames that are not adjacent, from which a temporal convolution could not learn.
    for block in (model.down_blocks[1], model.mid_block, *model.up_blocks):
        for convolution in block.conv3ds:
            reset(convolution)
            convolution.forward = lambda x, *_: x


@dataclass
class Batch:
    """Clean latents [B, C, F, h, w] of the frames with these numbers, and the weight of each cell's error [B, 1, F, h, w]."""

    frames: torch.Tensor
    motions: list[Motion]
    latents: torch.Tensor
    weights: torch.Tensor


def draw_batch(step: int, size: int, encode: LinearEncoder, random: np.random.Generator) -> Batch:
    # One frame from each part of the clip.
    parts = np.array_split(np.arange(2, FRAMES), DRAWN_FRAMES)
    frames = torch.tensor([0, 1, *(random.choice(part) for part in parts)])
    # Motions take turns, so that a few steps have them all.
    motions = [MOTIONS[(step * size + index) % len(MOTIONS)] for index in range(size)]
    clips = [film(draw_picture(random, TRAINING_SIDE), motion, frames, TRAINING_SIDE) for motion in motions]
    latents = torch.stack([encode(clip) for clip in clips]).transpose(1, 2)
    speeds = torch.tensor([motion.speeds for motion in motions], dtype=torch.float32)
    latents[:, PICTURE_CHANNELS:, 1:] = (speeds @ choice_vectors())[:, :, None, None, None]

    sources = grid(CELLS) + torch.stack([displacements(motion, frames, CELLS) for motion in motions]) * 2 / TRAINING_SIDE
    is_seen = sources.abs().amax(dim=-1) < 1 - 0.75 / CELLS
    return Batch(frames, motions, latents, torch.where(is_seen, 1.0, UNSEEN_WEIGHT)[:, None])


def number_frames(model: Any, frames: torch.Tensor) -> None:
    """Temporal attention takes the frames of the next inputs to have these numbers."""

    def rotate(attention: nn.Module, x: torch.Tensor, _: torch.Tensor) -> torch.Tensor:
        return type(attention).rotate(attention, x, frames.float())

    for module in model.modules():
        if hasattr(module, "rotary_emb"):
            module.rotate = partial(rotate, module)


def denoising_error(model: Any, batch: Batch, encode: LinearEncoder, random: np.random.Generator) -> torch.Tensor:
    """The squared error of the predicted clean frames, in pixels."""
    size, count = len(batch.motions), len(batch.frames)
    timesteps = torch.from_numpy(random.integers(TIMESTEPS, size=size))
    level = signal_levels()[timesteps][:, None, None, None, None]
    noise_random = torch.Generator().manual_seed(int(random.integers(2**62)))
    noise = generator.mixed_noise(size, LATENT_CHANNELS, count, CELLS, 1.0, noise_random)
    noisy = level.sqrt() * batch.latents + (1 - level).sqrt() * noise
    # Of a prompt's tokens, the U-Net reads only the last.
    text = torch.stack([embedding([motion]) for motion in batch.motions])

    number_frames(model, batch.frames)
    first_frame = batch.latents[:, :, :1]
    predicted = model(noisy[:, :, 1:], first_frame, text, timesteps, torch.ones(size), generator.Run(frames=count))
    errors = (predicted - batch.latents[:, :, 1:])[:, :PICTURE_CHANNELS].square() * batch.weights[:, :, 1:]
    return (errors.movedim(1, -1) @ encode.error_weights).mean() / (3 * REDUCTION**2)


def train_unet(model: Any, encode: LinearEncoder, options: Namespace) -> Run:
    optimiser = Muon(model.parameters())
    run = Run("small_unet", options, model=model, optimiser=optimiser)
    for step in run.steps(log_every=len(MOTIONS) * 4):
        random = step_random(options.seed, step)
        loss = denoising_error(model, draw_batch(step, options.batch, encode, random), encode, random)
        optimiser.minimise(loss, run.rate(options.rate, warmup=20, floor=0.01))
        run.record(loss=loss.item())
    return run
