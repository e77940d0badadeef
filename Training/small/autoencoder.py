"""The small model's autoencoder: principal components of 4×4 pixels, and a trained decoder."""

from argparse import Namespace
from typing import Any

import numpy as np
import torch
from common.muon import Muon
from common.options import step_random
from common.run import Run
from components import start_from_components
from torch import nn
from torch.nn import functional as F
from torch_reference import vae

from . import norms
from .model import AUTOENCODER, LATENT_CHANNELS, PICTURE_CHANNELS
from .pictures import draw_frames

TRAINING_SIDE = 32


def make_autoencoder(seed: int) -> Any:
    """With its final encoder and an untrained decoder."""
    torch.manual_seed(seed)
    model = vae.VAE(AUTOENCODER)
    images = draw_frames(np.random.default_rng(seed), count=256, side=TRAINING_SIDE)
    start_from_components(model, images, remainder=0, constant=200)
    model.requires_grad_(False)
    output = model.encoder.conv_out
    output.weight[PICTURE_CHANNELS:] = 0
    # The logarithm of the variance: a latent is its mean.
    output.bias[LATENT_CHANNELS:] = -30
    model.post_quant_conv.bias.zero_()
    model.post_quant_conv.weight.zero_()
    model.post_quant_conv.weight[:PICTURE_CHANNELS, :PICTURE_CHANNELS, 0, 0] = torch.eye(PICTURE_CHANNELS)
    prepare_decoder(model.decoder.requires_grad_(True))
    # Attention adds nothing in either half, so the training skips it.
    for half in (model.encoder, model.decoder):
        attention = half.mid_block.attentions[0].requires_grad_(False)
        for value in attention.parameters():
            value.zero_()
        attention.forward = nn.Identity().forward
    return model


def prepare_decoder(decoder: nn.Module) -> None:
    norms.write_constants(decoder.conv_in)
    for module in decoder.modules():
        if isinstance(module, vae.Resnet):
            norms.prepare_resnet(module)
        if isinstance(module, vae.Upsampler):
            norms.prepare_resampler(module.conv)
    norms.prepare_output(decoder.conv_norm_out, decoder.conv_out)


class LinearEncoder:
    """The encoder as the one convolution that it amounts to, which is much faster."""

    def __init__(self, model: Any) -> None:
        patches = torch.cat([torch.zeros(1, 48), torch.eye(48)]).view(-1, 3, 4, 4)
        latents = model.encode(patches)[:, :LATENT_CHANNELS, 0, 0]
        self.bias = latents[0]
        self.weight = (latents[1:] - self.bias).T.reshape(LATENT_CHANNELS, 3, 4, 4)

    def __call__(self, frames: torch.Tensor) -> torch.Tensor:
        """[N, 3, H, W] -> [N, C, H / 4, W / 4]"""
        return F.conv2d(frames, self.weight, self.bias, stride=4)

    @property
    def error_weights(self) -> torch.Tensor:
        """What a squared error in each channel of the picture costs in pixels: [C]."""
        return self.weight[:PICTURE_CHANNELS].flatten(1).square().sum(1).reciprocal()


def train_decoder(model: Any, options: Namespace) -> Run:
    encode = LinearEncoder(model)
    optimiser = Muon(model.decoder.parameters())
    run = Run("small_vae", options, model=model, optimiser=optimiser)
    for step in run.steps(log_every=100):
        frames = draw_frames(step_random(options.seed, step), options.batch, TRAINING_SIDE)
        loss = F.mse_loss(model.decode(encode(frames)), frames)
        optimiser.minimise(loss, run.rate(options.rate, warmup=20, floor=0.005))
        run.record(loss=loss.item())
    return run
