#!/usr/bin/env python3
"""Recomputes drawn/NETWORK.safetensors: what the reference implementations compute from images that this script draws.

Usage: PYTHONPATH=VBENCH:COTRACKER make_drawn.py [--write] [NETWORK...]

VBENCH and COTRACKER are checkouts. README.md lists their commits and the Python packages that are needed.
"""

import argparse
import importlib
import math
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from unittest import mock

import golden
import numpy as np
import synthetic
import torch
from golden import TensorFile, Tensors, fill, skip_initialisers, weight
from torch import Tensor, nn


@dataclass
class Case:
    model: nn.Module
    inputs: Tensors
    run: Callable[[nn.Module, Tensors], Tensors]
    """Receives the inputs as floating-point numbers."""


def scene(count: int, height: int, width: int, step: float = 1.5) -> Tensor:
    """F×H×W×3 bytes: coloured waves that drift by `step` pixels a frame, behind a square that moves the other way."""
    waves = synthetic.unit("input:drawn/waves", (3, 12, 3)).astype(np.float64)
    rows, columns = np.mgrid[:height, :width]
    video = np.full((count, height, width, 3), 128.0)
    for time, frame in enumerate(video):
        for channel, channel_waves in enumerate(waves):
            for across, down, phase in channel_waves:
                angle = 0.4 * across * (columns + step * time) + 0.4 * down * (rows + step * time / 2) + math.pi * phase
                frame[..., channel] += 20 * np.sin(angle)
        left = width // 4 + round(step * time)
        frame[height // 3 : height // 2, left : left + width // 6] = (240, 200, 40)
    return torch.from_numpy(video.round().clip(0, 255).astype(np.uint8))


def amt() -> Case:
    def scaled(name: str, like: Tensor) -> Tensor:
        factor = 1.0
        if like.ndim == 1 and name.endswith(".weight"):
            factor = 0.25
        elif name.startswith("decoder1.convblock.2."):
            factor = 0.0625
        elif name.startswith("comb_block.2."):
            factor = 0.03125
        elif name.startswith("feat_encoder.conv2."):
            factor = 0.5
        elif any(part in name for part in (".convblock.2.", ".flow_head.2.", ".feat_head.2.")):
            factor = 0.125
        return weight(name, like) * factor

    def run(model: nn.Module, inputs: Tensors) -> Tensors:
        first, second = (inputs[name].permute(2, 0, 1)[None] / 255 for name in ("image0", "image1"))
        result = model(first, second, torch.full((1, 1, 1, 1), 0.5))
        return {"imgt_pred": result["imgt_pred"], "flow0_4": result["flow0_pred"][3], "flow0_2": result["flow0_pred"][1]}

    skip_initialisers("vbench")
    model = importlib.import_module("vbench.third_party.amt.networks.AMT-S").Model(corr_radius=3, corr_lvls=4, num_flows=3)
    frames = scene(2, 128, 128, step=3)
    return Case(fill(model, scaled), {"image0": frames[0], "image1": frames[1]}, run)


def cotracker() -> Case:
    def scaled(name: str, like: Tensor) -> Tensor:
        if name in ("time_emb", "pos_emb"):
            return like.clone()
        value = weight(name, like)
        if name == "updateformer.input_transform.weight":
            value[:, 2:130] *= 0.03125
        elif name.startswith("updateformer.flow_head."):
            value *= 0.0625
        elif name.startswith("vis_predictor.0."):
            value *= -0.5
        return value

    def run(model: nn.Module, inputs: Tensors) -> Tensors:
        in_first_frame = nn.functional.pad(inputs["queries"], (1, 0))
        tracks, visibility, _ = model(inputs["frames"].permute(0, 3, 1, 2)[None], in_first_frame[None], iters=6)
        return {"tracks": tracks, "visibility": visibility}

    model = importlib.import_module("cotracker.models.core.cotracker.cotracker").CoTracker2(stride=4, window_len=8)
    queries = torch.tensor([(x, y) for y in (8.0, 32.5, 56.0) for x in (8.0, 40.25, 72.0)])
    # Ten frames need a second window, which starts from the results of the first.
    return Case(fill(model, scaled), {"frames": scene(10, 64, 80), "queries": queries}, run)


def dreamsim() -> Case:
    # The loaders import these for models that the ensemble does not use.
    sys.modules["open_clip"] = mock.Mock()
    sys.modules["dreamsim.feature_extraction.load_mae_as_vit"] = mock.Mock()
    import peft
    from dreamsim.config import dreamsim_args
    from dreamsim.feature_extraction import extractor
    from dreamsim.feature_extraction.vision_transformer import vit_base
    from dreamsim.model import PerceptualModel

    def placeholder_checkpoint(*_arguments: object, **_options: object) -> dict[str, Tensors]:
        tower = vit_base(patch_size=16)
        tower.pos_drop = nn.LayerNorm(768)
        return {"state_dict": {**tower.state_dict(), "proj": torch.zeros(768, 512)}}

    create = extractor.ViTExtractor.create_model

    def create_offline(kind: str, folder: str) -> object:
        return vit_base(patch_size=16) if kind == "dino_vitb16" else create(kind, folder)

    with mock.patch("torch.load", placeholder_checkpoint), mock.patch.object(extractor.ViTExtractor, "create_model", create_offline):
        ensemble = PerceptualModel(**dreamsim_args["model_config"]["ensemble"], device="cpu", normalize_embeds=True)
    for tower in ensemble.extractor_list[1:]:
        tower.proj = nn.Parameter(tower.proj)
    fill(ensemble)
    model = peft.get_peft_model(ensemble, peft.LoraConfig(r=16, lora_alpha=8, target_modules=["qkv"])).eval()
    for name, tensor in model.state_dict().items():
        if "lora_" in name:
            tensor.copy_(weight(name.replace(".default", ""), tensor))

    def run(model: nn.Module, inputs: Tensors) -> Tensors:
        embedding = model.embed(inputs["images"].permute(0, 3, 1, 2) / 255)
        return {"embedding": embedding}

    return Case(model, {"images": scene(2, 224, 224, step=40)}, run)


def lpips(backbone: str) -> Case:
    def published_names(name: str, like: Tensor) -> Tensor:
        if name.startswith("net.slice"):
            return weight("features." + name.split(".", 2)[2], like)
        # The published heads are never negative.
        return weight(name, like).abs() if name.startswith("lin") and not name.startswith("lins.") else like.clone()

    def run(model: nn.Module, inputs: Tensors) -> Tensors:
        images = inputs["images"].permute(0, 3, 1, 2) / 255
        distance, layers = model(images[:1], images[1:], retPerLayer=True, normalize=True)
        return {"distance": distance, "layers": torch.cat(layers)}

    model = importlib.import_module("lpips").LPIPS(net=backbone, pretrained=False, pnet_rand=True, verbose=False)
    return Case(fill(model, published_names), {"images": scene(2, 77, 101, step=5)}, run)


def musiq(height: int, width: int) -> Case:
    def run(model: nn.Module, inputs: Tensors) -> Tensors:
        outputs = {}
        hook = model.head.register_forward_pre_hook(lambda _, arguments: outputs.update(cls=arguments[0]))
        outputs["score"] = model(inputs["image"].permute(2, 0, 1)[None] / 255)
        hook.remove()
        return outputs

    skip_initialisers("pyiqa", "pyiqa.archs", "pyiqa.data", "pyiqa.utils")
    model = importlib.import_module("pyiqa.archs.musiq_arch").MUSIQ(pretrained=False)
    return Case(fill(model), {"image": scene(1, height, width)[0]}, run)


def raft() -> Case:
    def scaled(name: str, like: Tensor) -> Tensor:
        if name.startswith(("fnet.conv2.", "update_block.flow_head.conv2.")):
            return weight(name, like) * 0.25
        return weight(name, like) * (0.0625 if name.startswith("cnet.conv2.") else 1)

    def run(model: nn.Module, inputs: Tensors) -> Tensors:
        first, second = (inputs[name].permute(2, 0, 1)[None] for name in ("image1", "image2"))
        coarse, fine = model(*utilities.InputPadder(first.shape).pad(first, second), iters=20, test_mode=True)
        return {"flow_low": coarse, "flow_up": fine}

    skip_initialisers("vbench")
    utilities = importlib.import_module("vbench.third_party.RAFT.core.utils_core.utils")
    options = argparse.Namespace(small=False, mixed_precision=False)
    model = importlib.import_module("vbench.third_party.RAFT.core.raft").RAFT(options)
    frames = scene(2, 130, 150, step=3)
    return Case(fill(model, scaled), {"image1": frames[0], "image2": frames[1]}, run)


CASES: dict[str, Callable[[], Case]] = {
    "amt_s": amt,
    "cotracker2": cotracker,
    "dreamsim": dreamsim,
    "lpips_alex": partial(lpips, "alex"),
    "lpips_vgg": partial(lpips, "vgg"),
    # No scale of this size is a whole number of patches.
    "musiq_spaq": partial(musiq, 137, 233),
    # For the PyTorch network in Benchmarks/Performance, which takes only squares of whole patches.
    "musiq_spaq_square": partial(musiq, 64, 64),
    "raft_things": raft,
}


def evaluate(case: Case, precision: torch.dtype) -> Tensors:
    """Some references call .float() on the way, which would undo a run in float64."""
    torch.set_default_dtype(precision)
    with mock.patch.object(Tensor, "float", lambda tensor: tensor.to(precision)):
        outputs = case.run(case.model.to(precision), {name: value.to(precision) for name, value in case.inputs.items()})
    torch.set_default_dtype(torch.float32)
    return outputs


def tolerance(single: Tensor, double: Tensor) -> float:
    """Ten times the reference's own rounding error, at least 1e-6 of the largest value, rounded up to one digit."""
    bound = max(10 * (single - double).abs().max().item(), 1e-6 * double.abs().max().item())
    digit = 10.0 ** math.floor(math.log10(bound))
    return math.ceil(bound / digit) * digit


class DrawnFile(TensorFile):
    """Stores its tolerances as tensors. They measure one machine's rounding, so a check applies them and does not compare them."""

    def committed(self) -> Tensors:
        return {name: value for name, value in super().committed().items() if not name.startswith("tolerance.")}

    def check(self) -> bool:
        stored = super().committed()
        self.tolerances = {name: stored[f"tolerance.{name}"].item() for name in stored if f"tolerance.{name}" in stored}
        return super().check()


def files(networks: list[str], measure_tolerances: bool) -> Iterator[DrawnFile]:
    for network in networks:
        case = CASES[network]()
        single = evaluate(case, torch.float32)
        tensors = single | {f"input.{name}": value for name, value in case.inputs.items()}
        if measure_tolerances:
            for name, double in evaluate(case, torch.float64).items():
                bound = tolerance(single[name], double)
                tensors[f"tolerance.{name}"] = torch.tensor([bound])
                print(f"{network} {name}: largest value {double.abs().max():.3g}, tolerance {bound:.0e}")
        yield DrawnFile(f"drawn/{network}.safetensors", tensors, tolerances={})


def main() -> None:
    parser = golden.option_parser(__doc__)
    parser.add_argument("networks", nargs="*", metavar="NETWORK", help=f"{', '.join(CASES)} (default: all)")
    options = parser.parse_args()
    for network in options.networks:
        if network not in CASES:
            parser.error(f"unknown network {network}; choose from {', '.join(CASES)}")
    patterns = [f"drawn/{network}.safetensors" for network in options.networks or ["*"]]
    golden.run(files(options.networks or list(CASES), measure_tolerances=options.write), patterns, options.write)


if __name__ == "__main__":
    main()
