#!/usr/bin/env python3
"""Computes the ten main metrics in PyTorch or OpenVINO, as the peer of compare_main_metrics.py, and prints them as JSON.

It is leaner than the published tools. Each video is decoded once, each network is loaded once, both motion metrics share one
optical flow, and RAFT upsamples only its last iteration. OpenVINO runs ONNX files that the engine `export` has written before.
"""

import argparse
import json
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from statistics import fmean
from typing import Any

import numpy as np
import torch
from torch import Tensor
from torch.nn import functional as F
from torch_reference import (
    amt,
    c3d,
    clip,
    dimensions,
    dino,
    i3d,
    inception,
    raft,
    synthetic,
    words,
)
from torch_reference.forward import Forward

PROMPT = "a cat walks along a beach"
MEAN_CLIP = "mean2.npz"
# Runs one forward pass.
Call = Callable[..., Tensor]


@dataclass(frozen=True)
class Network:
    file: str
    make: Callable[[], torch.nn.Module]
    # Takes the module and its inputs.
    forward: Call = lambda module, *inputs: module(*inputs)
    # Keeps the outputs of random weights in a usual range.
    scale: Callable[[Any], Any] = lambda module: module


NETWORKS = {
    "dino": Network("dino_vitbase16_pretrain.pth", dino.DINO),
    "clip": Network("ViT-B-32.pt", clip.CLIP, lambda module, images: module.image(images)),
    "clip_text": Network("ViT-B-32.pt", clip.CLIP, lambda module, tokens: module.text(tokens)),
    "amt": Network("amt-s.pth", amt.AMT, scale=amt.scaled),
    "raft": Network("raft-things.pth", raft.RAFT, lambda module, *pair: module(*pair, every=False)[1], raft.scaled),
    "i3d": Network("i3d_pretrained_400.pt", i3d.I3D),
    "inception": Network("pt_inception-2015-12-05-6726825d.pth", inception.Inception),
    "c3d": Network("c3d_ucf101.pt", c3d.C3D),
}


def write_weights(folder: Path) -> None:
    """Writes random weights. The time of a network does not depend on their values."""
    folder.mkdir(parents=True, exist_ok=True)
    for network in NETWORKS.values():
        if not (folder / network.file).exists():
            torch.save(network.scale(synthetic.build(network.make)).state_dict(), folder / network.file)
    np.savez(folder / MEAN_CLIP, mean=np.full((3, 16, 128, 171), 128, np.float32))


@cache
def load(file: Path, make: Callable[[], torch.nn.Module]) -> torch.nn.Module:
    with torch.device("meta"):
        module = make()
    module.load_state_dict(torch.load(file, mmap=True), assign=True)
    return module.eval()


class PyTorch:
    def __init__(self, weights: Path, graphs: Path) -> None:
        self.weights = weights
        self.graphs = graphs

    def __call__(self, name: str, *inputs: Tensor) -> Tensor:
        network = NETWORKS[name]
        return network.forward(load(self.weights / network.file, network.make), *inputs)


class Exporter(PyTorch):
    """Writes each network for the shapes of its first inputs, and then repeats its first result."""

    def __init__(self, weights: Path, graphs: Path) -> None:
        super().__init__(weights, graphs)
        self.results: dict[str, Tensor] = {}

    def __call__(self, name: str, *inputs: Tensor) -> Tensor:
        if name not in self.results:
            network = NETWORKS[name]
            module = load(self.weights / network.file, network.make)

            def forward(*given: Tensor) -> Tensor:
                self.results[name] = network.forward(module, *given)
                return self.results[name]

            Forward(module, forward, list(inputs)).export(self.graphs / f"{name}.onnx")
        return self.results[name].detach()


class OpenVINO:
    """Uses OpenVINO's default settings, which means bf16 on CPUs that have it."""

    def __init__(self, weights: Path, graphs: Path) -> None:
        import openvino

        self.core = openvino.Core()
        self.graphs = graphs
        self.compiled: dict[str, Any] = {}

    def __call__(self, name: str, *inputs: Tensor) -> Tensor:
        if name not in self.compiled:
            self.compiled[name] = self.core.compile_model(self.graphs / f"{name}.onnx", "CPU")
        return torch.from_numpy(self.compiled[name]([tensor.contiguous().numpy() for tensor in inputs])[0])


ENGINES: dict[str, Callable[[Path, Path], Call]] = {"pytorch": PyTorch, "openvino": OpenVINO, "export": Exporter}


def decode(path: Path) -> tuple[Tensor, float]:
    """Returns the frames in 0…255, [F, 3, H, W], and their rate."""
    frames, rate = dimensions.decode(dimensions.Video(path, PROMPT))
    return frames.float(), rate


def for_clip(frames: Tensor, *, antialias: bool) -> Tensor:
    height, width = frames.shape[2:]
    size = (224 * height // min(height, width), 224 * width // min(height, width))
    resized = F.interpolate(frames, size, mode="bicubic", antialias=antialias)
    pixels = resized.clamp(0, 255).round() if antialias else resized
    return dimensions.normalized(dimensions.centre_crop(pixels, 224), dimensions.CLIP_MEAN, dimensions.CLIP_DEVIATION)


def smoothness(frames: Tensor, run: Call) -> float:
    even = frames[::2] / 255
    errors = []
    for index in range(len(even) - 1):
        between = (255 * run("amt", even[index : index + 1], even[index + 1 : index + 2])).clamp(0, 255).trunc()
        errors.append((between[0] - frames[2 * index + 1]).abs().mean().item())
    return 1 - fmean(errors) / 255


def scores_of_video(frames: Tensor, rate: float, run: Call) -> dict[str, float]:
    for_dino = dimensions.short_side(frames, 224, "bilinear")
    subjects = run("dino", dimensions.normalized(for_dino, dimensions.IMAGENET_MEAN, dimensions.IMAGENET_DEVIATION))
    text = run("clip_text", torch.tensor([tokenizer()(PROMPT, 77)]))
    motion = dimensions.motion_of(frames, rate, lambda first, second: run("raft", first, second))
    return {
        "subject_consistency": dimensions.consistency(subjects),
        "background_consistency": dimensions.consistency(run("clip", for_clip(frames, antialias=False))),
        "clipsim": F.cosine_similarity(run("clip", for_clip(frames, antialias=True)), text).mean().item(),
        "temporal_flickering": 1 - (frames[1:] - frames[:-1]).abs().mean().item() / 255,
        "motion_smoothness": smoothness(frames, run),
        "dynamic_degree": float(motion.is_dynamic),
        "dynamic_degree@flow": fmean(motion.speeds),
    }


@cache
def tokenizer() -> Any:
    return words.BytePairs()


def features_of_video(frames: Tensor, run: Call) -> dict[str, Tensor]:
    for_i3d = F.interpolate(frames, (224, 224), mode="bilinear")
    return {
        "fvd@i3d-tats": run("i3d", 2 * for_i3d.transpose(0, 1)[None] / 255 - 1),
        "fid@inception-2015": run("inception", F.interpolate(frames, (299, 299), mode="bilinear") / 128 - 1),
    }


def frechet_distance(generated: Tensor, reference: Tensor) -> float:
    sets = [features.double() for features in (generated, reference)]
    shift = sets[0].mean(0) - sets[1].mean(0)
    a, b = [(features - features.mean(0)) / (len(features) - 1) ** 0.5 for features in sets]
    return float(shift @ shift + a.square().sum() + b.square().sum() - 2 * torch.linalg.svdvals(a @ b.T).sum())


def class_scores(frames: Tensor, run: Call) -> Tensor:
    resized = F.interpolate(frames.flip(1), (112, 112), mode="bilinear", align_corners=True)
    return run("c3d", 256 * resized.transpose(0, 1)[None] / 255 - 128)


def inception_score(logits: Tensor) -> float:
    probabilities = logits.double().softmax(1)
    divergences = (probabilities * (logits.double().log_softmax(1) - probabilities.mean(0).log())).sum(1)
    return float(divergences.mean().exp())


def score(videos: list[Path], references: list[Path], run: Call, *, with_inception_score: bool) -> dict[str, float]:
    scores = []
    generated = []
    logits = []
    for video in videos:
        frames, rate = decode(video)
        scores.append(scores_of_video(frames, rate, run))
        generated.append(features_of_video(frames, run))
        if with_inception_score:
            logits.append(class_scores(frames, run))
    real = [features_of_video(decode(video)[0], run) for video in references]

    values = {metric: fmean(of_video[metric] for of_video in scores) for metric in scores[0]}
    for metric in generated[0]:
        values[metric] = frechet_distance(*(torch.cat([features[metric] for features in side]) for side in (generated, real)))
    if logits:
        values["inception_score@c3d-ucf101"] = inception_score(torch.cat(logits))
    return values


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("engine", choices=ENGINES, help="`export` writes the weights and the ONNX files")
    parser.add_argument("job", type=Path, help="a folder with `videos` and `references`")
    parser.add_argument("weights", type=Path)
    options = parser.parse_args()

    graphs = options.job / "graphs"
    if options.engine == "export":
        write_weights(options.weights)
        graphs.mkdir(exist_ok=True)
    videos, references = (sorted((options.job / name).glob("*.mp4")) for name in ("videos", "references"))
    with torch.no_grad():
        run = ENGINES[options.engine](options.weights, graphs)
        # The Inception Score needs ten videos.
        print(json.dumps(score(videos, references, run, with_inception_score=len(videos) >= 10)))


if __name__ == "__main__":
    main()
