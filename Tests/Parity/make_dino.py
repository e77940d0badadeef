#!/usr/bin/env python3
"""Recomputes dino_vitb16 with the authors' code."""

from collections.abc import Iterator

import golden
from golden import TensorFile

TOLERANCES = {
    "patch_embed": 3e-5,
    "block0": 4e-5,
    "block11": 9e-5,
    "cls": 3e-5,
    "wide.pos_embed": 2e-7,
    "wide.tokens": 4e-5,
    "wide.cls": 3e-5,
}
LAYERS = {"patch_embed": "patch_embed", "block0": "blocks.0", "block11": "blocks.11"}


def files() -> Iterator[TensorFile]:
    from vision_transformer import vit_base

    model = golden.fill(vit_base(patch_size=16))
    with golden.recording(model, LAYERS.values()) as outputs:
        tensors = {"cls": model(2 * golden.unit("dino_vitb16/image", 2, 3, 224, 224))}
    for name, layer in LAYERS.items():
        tensors[name] = outputs[layer][:, :4, :64]

    # This width is no whole number of patches, and makes the network interpolate its table of positions.
    wide = 2 * golden.unit("dino_vitb16/wide", 1, 3, 224, 398)
    tokens = model.prepare_tokens(wide)
    tensors["wide.pos_embed"] = model.interpolate_pos_encoding(tokens, *wide.shape[2:])[0, :, :24]
    tensors["wide.tokens"] = tokens[:, :4, :64]
    tensors["wide.cls"] = model(wide)
    yield TensorFile("dino_vitb16/full.safetensors", tensors, TOLERANCES)


if __name__ == "__main__":
    options = golden.options_with_checkout(__doc__, "facebookresearch/dino", "vision_transformer.py")
    golden.run(files(), ["dino_vitb16/*.safetensors"], options.write)
