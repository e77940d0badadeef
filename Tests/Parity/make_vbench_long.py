#!/usr/bin/env python3
"""Computes VBench-Long's subject consistency of videos in PyTorch, with trained DINO and DINOv2. Prints one JSON line each.

Usage: make_vbench_long.py [--crf 23] DINO.safetensors DINOV2.safetensors subject_mapping_table.yaml VIDEO...

DINO is the file of timm/vit_base_patch16_224.dino, DINOV2 that of facebook/dinov2-base. With --crf, every clip is
encoded with H.264 and decoded again before it is scored, as VBench does, and so is the video of the clips' first frames.
"""

import argparse
import io
import json
import sys
from pathlib import Path

import av
import numpy as np
import torch
from safetensors.torch import load_file
from torch import Tensor, nn
from torch.nn import functional as F
from torchvision.transforms import InterpolationMode
from torchvision.transforms import functional as T
from transformers import Dinov2Config, Dinov2Model

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "Benchmarks/Performance"))
from torch_reference.dino import DINO

MEAN, DEVIATION = [0.485, 0.456, 0.406], [0.229, 0.224, 0.225]


def decode(file: str | io.BytesIO) -> tuple[Tensor, int]:
    """F×3×H×W bytes, and the frame rate without its fraction."""
    with av.open(file, metadata_errors="ignore") as container:
        stream = container.streams.video[0]
        frames = [frame.to_ndarray(format="rgb24") for frame in container.decode(stream)]
        return torch.from_numpy(np.stack(frames)).permute(0, 3, 1, 2), int(stream.average_rate)


def reencode(frames: Tensor, rate: int, crf: int | None) -> Tensor:
    if crf is None:
        return frames
    file = io.BytesIO()
    with av.open(file, "w", format="mp4") as container:
        stream = container.add_stream("libx264", rate=rate, options={"crf": str(crf), "threads": "1"})
        stream.height, stream.width = frames.shape[2:]
        stream.pix_fmt = "yuv420p"
        for frame in frames.permute(0, 2, 3, 1).contiguous().numpy():
            container.mux(stream.encode(av.VideoFrame.from_ndarray(frame, format="rgb24")))
        container.mux(stream.encode())
    file.seek(0)
    return decode(file)[0]


def load_dinov2(path: str) -> nn.Module:
    """The network of the Transformers library, with the position table resized as in the authors' code."""
    config = Dinov2Config(image_size=518, patch_size=14)
    model = Dinov2Model.from_pretrained(None, config=config, state_dict=load_file(path)).eval()
    table = model.embeddings.position_embeddings
    grid = table[:, 1:].unflatten(1, (37, 37)).permute(0, 3, 1, 2)
    grid = F.interpolate(grid, scale_factor=16.1 / 37, mode="bicubic", antialias=False)
    positions = torch.cat([table[:, :1], grid.flatten(2).transpose(1, 2)], dim=1)
    model.embeddings.interpolate_pos_encoding = lambda *_: positions
    return model


def dino_features(model: nn.Module, frames: Tensor) -> Tensor:
    inputs = T.normalize(T.resize(frames.float(), 224, antialias=False) / 255, MEAN, DEVIATION)
    return torch.cat([model(batch) for batch in inputs.split(8)])


def dinov2_features(model: nn.Module, frames: Tensor) -> Tensor:
    resized = T.resize(frames.float(), 256, InterpolationMode.BICUBIC, antialias=True)
    return model(T.normalize(T.center_crop(resized, 224) / 255, MEAN, DEVIATION)).pooler_output


def consistency(features: Tensor) -> float:
    unit = F.normalize(features.double())
    previous = (unit[1:] * unit[:-1]).sum(1).clamp(min=0)
    first = (unit[1:] @ unit[0]).clamp(min=0)
    return float((previous + first).mean() / 2)


def clips(count: int, length: int) -> list[slice]:
    starts = list(range(0, count - length + 1, length)) or [0]
    if count > length and count % length:
        starts.append(count - length)
    return [slice(start, start + length) for start in starts]


def score(path: str, dino: nn.Module, dinov2: nn.Module, table: np.ndarray, crf: int | None) -> dict[str, object]:
    frames, rate = decode(path)
    windows = clips(len(frames), 2 * rate)
    parts = [reencode(frames[window], rate, crf) for window in windows]
    if crf is None:
        features = dino_features(dino, frames)
        within = [consistency(features[window]) for window in windows]
    else:
        within = [consistency(dino_features(dino, part)) for part in parts]
    result = {"video": Path(path).name, "frames": len(frames), "within": within, "value": float(np.mean(within))}
    if len(parts) > 1:
        across = consistency(dinov2_features(dinov2, reencode(torch.stack([part[0] for part in parts]), rate, crf)))
        result.update(across=across, value=float(np.mean(within) + np.interp(across, *table.T)) / 2)
    return result


@torch.no_grad()
def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--crf", type=int)
    for name in ("dino", "dinov2", "table"):
        parser.add_argument(name)
    parser.add_argument("videos", nargs="+")
    given = parser.parse_args()
    dino = DINO().eval()
    dino.load_state_dict(load_file(given.dino))
    dinov2 = load_dinov2(given.dinov2)
    table = np.loadtxt(given.table, delimiter=":")
    for path in given.videos:
        print(json.dumps(score(path, dino, dinov2, table, given.crf)), flush=True)


if __name__ == "__main__":
    main()
