"""The blocks of ConsistI2V's U-Net, at the shapes that 16 frames of 256×256 give them."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial

import torch

from . import synthetic, unet
from .forward import Forward
from .unet_attention import SpatialTransformer, TemporalTransformer

CONFIG = unet.Config()
RUN = unet.Run()
EMBEDDING_WIDTH = 1280


@dataclass(frozen=True)
class Block:
    name: str
    title: str
    prepare: Callable[[], dict[str, Forward]]


def images(side: int, channels: int) -> torch.Tensor:
    return synthetic.draw("benchmark/unet_block", (RUN.frames, channels, side, side))


def residual(side: int, channels: int) -> dict[str, Forward]:
    block = synthetic.build(lambda: unet.Resnet(channels, channels, EMBEDDING_WIDTH, CONFIG.groups))
    embedding = synthetic.draw("benchmark/unet_embedding", (1, EMBEDDING_WIDTH))
    return {"": Forward(block, block, [images(side, channels), embedding])}


def temporal_residual(side: int, channels: int) -> dict[str, Forward]:
    block = synthetic.build(lambda: unet.TemporalConvolution(channels))
    return {"": Forward(block, lambda x: block(x, RUN), [images(side, channels)])}


def transformer(kind: Callable[..., torch.nn.Module], heads: int, side: int, channels: int) -> dict[str, Forward]:
    block = synthetic.build(lambda: kind(channels, heads, CONFIG.text_width, CONFIG.groups))
    text = synthetic.draw("benchmark/unet_text", (1, 77, CONFIG.text_width))
    return {"": Forward(block, lambda x, words: block(x, words, RUN), [images(side, channels), text])}


def downsampler(side: int, channels: int) -> dict[str, Forward]:
    block = synthetic.build(lambda: unet.Downsampler(channels))
    return {"": Forward(block, block, [images(side, channels)])}


def upsampler(side: int, channels: int) -> dict[str, Forward]:
    block = synthetic.build(lambda: unet.Upsampler(channels))
    return {"": Forward(block, lambda x: block(x, (2 * side, 2 * side)), [images(side, channels)])}


def blocks() -> Iterator[Block]:
    for level, channels in enumerate(CONFIG.widths):
        side = 32 >> level
        kinds: list[tuple[str, str, Callable[[int, int], dict[str, Forward]]]] = [
            ("residual", "residual block", residual),
            ("temporal", "temporal convolutions", temporal_residual),
        ]
        if level < len(CONFIG.widths) - 1:
            spatial = partial(transformer, SpatialTransformer, CONFIG.heads[level])
            temporal = partial(transformer, TemporalTransformer, CONFIG.temporal_heads)
            kinds += [
                ("spatial_transformer", "spatial transformer", spatial),
                ("temporal_transformer", "temporal transformer", temporal),
                ("down", "downsampler", downsampler),
            ]
        if level > 0:
            kinds.append(("up", "upsampler", upsampler))
        for name, title, prepare in kinds:
            yield Block(f"unet_{name}_{side}", f"U-Net {title}, {side}×{side}", partial(prepare, side, channels))
