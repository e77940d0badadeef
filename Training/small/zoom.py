"""The U-Net's lower level, which learns how far a zoom has moved each cell.

A network of convolutions can tell where a cell lies only from the padding at the edges, and only this level sees that far.
"""

from argparse import Namespace
from typing import Any

import torch
from common.muon import Muon
from common.options import step_random
from common.run import Run
from torch import nn
from torch.nn import functional as F

from . import norms
from .channels import ZOOM, reset
from .model import REDUCTION, UNET, WIDTH
from .pictures import FRAMES, SIDE, Motion, displacements


def resnets(model: Any) -> list[nn.Module]:
    return [*model.down_blocks[1].resnets, *model.mid_block.resnets, *model.up_blocks[0].resnets]


def prepare_lower_level(model: Any) -> None:
    coarse = UNET.widths[1]
    downsampler = model.down_blocks[0].downsamplers[0].conv
    reset(downsampler)
    downsampler.weight[:, ZOOM, 1, 1] = torch.randn(WIDTH, 1)
    norms.write_constants(downsampler)
    inputs = [[WIDTH], [coarse], [coarse], [coarse, coarse], [coarse, WIDTH]]
    for resnet, widths in zip(resnets(model), inputs, strict=True):
        norms.prepare_resnet(resnet, widths)
        reset(resnet.time_emb_proj)
    norms.prepare_resampler(model.up_blocks[0].upsamplers[0].conv)
    reset(model.mid_block.attentions[0])


def predict_distances(model: Any, zooms: torch.Tensor, cells: int) -> torch.Tensor:
    """The lower level alone: [B] -> [B, 2, cells, cells]."""
    downsampler = model.down_blocks[0].downsamplers[0].conv
    features = zooms[:, None] * downsampler.weight[:, ZOOM.start, 1, 1] + downsampler.bias
    entry = features[:, :, None, None].expand(-1, -1, cells // 2, cells // 2)
    embedding = torch.zeros(1, 4 * WIDTH)
    down, first_mid, second_mid, first_up, second_up = resnets(model)
    skip = down(entry, embedding)
    x = second_mid(first_mid(skip, embedding), embedding)
    x = first_up(torch.cat([x, skip], dim=1), embedding)
    x = second_up(torch.cat([x, entry], dim=1), embedding)
    return model.up_blocks[0].upsamplers[0](x, size=(cells, cells))[:, :2]


def train_zoom(model: Any, options: Namespace) -> Run:
    """Afterwards the lower level stays as it is."""
    layers = nn.ModuleList([*resnets(model), *model.up_blocks[0].upsamplers])
    optimiser = Muon(layers.parameters())
    run = Run("small_zoom", options, layers=layers, optimiser=optimiser)
    for step in run.steps(log_every=100):
        # Half the size is that of the clips in the last stage of the training.
        cells = SIDE // REDUCTION // (2 if step % 3 == 0 else 1)
        zooms = torch.from_numpy(step_random(options.seed, step).uniform(-1.1, 1.1, options.batch)).float()
        # Pans must not be bent.
        zooms[0] = 0
        wanted = displacements(Motion("in", zoom=1), zooms * (FRAMES - 1), cells).movedim(-1, 1) / REDUCTION
        loss = F.mse_loss(predict_distances(model, zooms, cells), wanted)
        optimiser.minimise(loss, run.rate(options.rate, warmup=20, floor=0.002))
        run.record(loss=loss.item())
    layers.requires_grad_(False)
    return run
