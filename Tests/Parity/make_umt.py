#!/usr/bin/env python3
"""Writes what VBench's UMT computes at every stage, with synthetic weights and a synthetic input.

Usage: PYTHONPATH=VBENCH/vbench/third_party make_umt.py OUT.safetensors [WIDTH DEPTH HEADS]

The default is the narrow network of umt/narrow.safetensors; the published one is 1024 24 16. Needs timm.
"""

import sys
from functools import partial

import synthetic
import torch
from safetensors.torch import save_file
from torch import Tensor, nn
from umt.models.modeling_finetune import VisionTransformer

#: Only every so many tokens of a stage are kept.
TOKEN_STRIDE = 97


@torch.no_grad()
def main(path: str, width: int = 64, depth: int = 3, heads: int = 2) -> None:
    model = VisionTransformer(
        embed_dim=width,
        depth=depth,
        num_heads=heads,
        num_classes=400,
        qkv_bias=True,
        norm_layer=partial(nn.LayerNorm, eps=1e-6),
        tubelet_size=1,
    ).eval()
    for name, tensor in model.state_dict().items():
        # The position table keeps the values that the constructor has computed.
        if name != "pos_embed":
            tensor.copy_(torch.from_numpy(synthetic.weight(name, tensor.shape)))
    stages: dict[str, Tensor] = {}

    def record(name: str, module: nn.Module, arguments: object, output: Tensor) -> None:
        stages[name] = (output[0, ::TOKEN_STRIDE] if output.ndim == 3 else output).contiguous()

    blocks = {f"block{index}": block for index, block in enumerate(model.blocks)}
    for name, module in {"patch_embed": model.patch_embed, **blocks, "fc_norm": model.fc_norm, "logits": model}.items():
        module.register_forward_hook(partial(record, name))
    video = torch.from_numpy(synthetic.unit("input:umt/video", (1, 16, 3, 224, 224)))
    model(video.transpose(1, 2))
    save_file(stages, path)


if __name__ == "__main__":
    main(sys.argv[1], *map(int, sys.argv[2:]))
