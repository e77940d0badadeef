#!/usr/bin/env python3
"""Recomputes clip_vit_b32, clip_vit_l14 and clip_vit_l14_336 with OpenAI's code."""

from collections.abc import Iterator

import golden
from golden import TensorFile, Tensors
from torch import Tensor, nn
from torch.nn.functional import normalize

PROMPTS = [
    "timelapse at the snow land with aurora in the sky.",
    "clown fish swimming through the coral reef.",
    "A photo of a cat 🐱 & it's café",
]
BASE_TOLERANCES = {
    "image.conv1": 1e-4,
    "image.ln_pre": 6e-5,
    "image.block0": 7e-5,
    "image.block11": 2e-4,
    "image.ln_post": 3e-5,
    "image.features": 5e-5,
    "text.block0": 2e-5,
    "text.ln_final": 3e-5,
    "text.features": 3e-5,
    "cosine.image_text": 7e-7,
}
LARGE_TOLERANCES = {"conv1": 8e-5, "ln_pre": 3e-5, "block0": 3e-5, "block23": 1e-4, "ln_post": 2e-5, "features": 5e-5, "aesthetic": 6e-8}
LARGE_336_TOLERANCES = {"ln_pre": 2e-5, "block23": 6e-5, "features": 4e-5}


def image_stages(encoder: nn.Module, images: Tensor) -> Tensors:
    blocks = {f"block{index}": f"transformer.resblocks.{index}" for index in (0, encoder.transformer.layers - 1)}
    with golden.recording(encoder, ["conv1", "ln_pre", "ln_post", *blocks.values()]) as outputs:
        features = encoder(images)
    return {
        "conv1": outputs["conv1"][0, :8],
        "ln_pre": outputs["ln_pre"][:, :4, :64],
        # The blocks work on T×B×D.
        **{name: outputs[layer].transpose(0, 1)[:, :4, :64] for name, layer in blocks.items()},
        "ln_post": outputs["ln_post"],
        "features": features,
    }


def base() -> Tensors:
    from clip import tokenize
    from clip.model import CLIP

    model = CLIP(
        embed_dim=512,
        image_resolution=224,
        vision_layers=12,
        vision_width=768,
        vision_patch_size=32,
        context_length=77,
        vocab_size=49408,
        transformer_width=512,
        transformer_heads=8,
        transformer_layers=12,
    )
    golden.fill(model)
    image = image_stages(model.visual, 2 * golden.unit("clip_vit_b32/image", 2, 3, 224, 224))
    tokens = tokenize(PROMPTS)
    with golden.recording(model, ["transformer.resblocks.0", "ln_final"]) as outputs:
        text_features = model.encode_text(tokens)
    return {
        **{f"image.{name}": value for name, value in image.items()},
        "tokens": tokens,
        "text.block0": outputs["transformer.resblocks.0"].transpose(0, 1)[:, :6, :64],
        "text.ln_final": outputs["ln_final"][:, :6, :64],
        "text.features": text_features,
        "cosine.image_text": normalize(image["features"]) @ normalize(text_features).T,
    }


def large(network: str, count: int, side: int) -> Tensors:
    from clip.model import VisionTransformer

    encoder = VisionTransformer(input_resolution=side, patch_size=14, width=1024, layers=24, heads=16, output_dim=768)
    golden.fill(encoder, lambda name, like: golden.weight(f"visual.{name}", like))
    return image_stages(encoder, 2 * golden.unit(f"{network}/image", count, 3, side, side))


def files() -> Iterator[TensorFile]:
    yield TensorFile("clip_vit_b32/full.safetensors", base(), BASE_TOLERANCES)

    stages = large("clip_vit_l14", count=2, side=224)
    # LAION's aesthetic predictor is a plain linear layer, whose score VBench divides by 10.
    predictor = golden.fill(nn.Linear(768, 1))
    stages["aesthetic"] = predictor(normalize(stages["features"]))[:, 0] / 10
    yield TensorFile("clip_vit_l14/full.safetensors", stages, LARGE_TOLERANCES)

    stages = large("clip_vit_l14_336", count=1, side=336)
    yield TensorFile("clip_vit_l14_336/full.safetensors", {name: stages[name] for name in LARGE_336_TOLERANCES}, LARGE_336_TOLERANCES)


if __name__ == "__main__":
    options = golden.options_with_checkout(__doc__, "openai/CLIP", "clip/model.py")
    golden.run(files(), ["clip_vit_*/*.safetensors"], options.write)
