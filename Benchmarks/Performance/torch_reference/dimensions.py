"""VBench's dimensions, each with its own decode and its own network, as VBench runs them."""

from dataclasses import dataclass
from pathlib import Path
from typing import Callable

import av
import torch
from torch.nn import functional as F

from . import amt, clip, dino

CLIP_MEAN, CLIP_DEVIATION = (0.48145466, 0.4578275, 0.40821073), (0.26862954, 0.26130258, 0.27577711)
IMAGENET_MEAN, IMAGENET_DEVIATION = (0.485, 0.456, 0.406), (0.229, 0.224, 0.225)


@dataclass(frozen=True)
class Video:
    path: Path
    prompt: str


def decode(video: Video):
    """uint8 [F, 3, H, W] and the frame rate."""
    with av.open(str(video.path)) as container:
        stream = container.streams.video[0]
        frames = [torch.from_numpy(frame.to_ndarray(format="rgb24")) for frame in container.decode(stream)]
        return torch.stack(frames).permute(0, 3, 1, 2).contiguous(), float(stream.average_rate)


def normalized(images, mean, deviation) -> torch.Tensor:
    return (images / 255 - images.new_tensor(mean)[:, None, None]) / images.new_tensor(deviation)[:, None, None]


def short_side(images, size: int, mode: str):
    height, width = images.shape[2:]
    if min(height, width) == size:
        return images
    shape = (size, size * width // height) if height < width else (size * height // width, size)
    return F.interpolate(images, shape, mode=mode, align_corners=False)


def centre_crop(images, size: int):
    top, left = (round((side - size) / 2) for side in images.shape[2:])
    return images[:, :, top : top + size, left : left + size]


def padded(images, multiple: int):
    down, across = (-side % multiple for side in images.shape[2:])
    return F.pad(images, (across // 2, across - across // 2, down // 2, down - down // 2), mode="replicate")


def consistency(features) -> float:
    unit = F.normalize(features, dim=-1)
    terms = [
        (max(0.0, (unit[i] @ unit[i - 1]).item()) + max(0.0, (unit[i] @ unit[0]).item())) / 2
        for i in range(1, len(unit))]
    return sum(terms) / len(terms)


def subject_consistency(weights):
    network = weights("dino_vitbase16_pretrain.pth", dino.DINO)

    def score(video):
        images = short_side(decode(video)[0].float(), 224, "bilinear")
        images = normalized(images, IMAGENET_MEAN, IMAGENET_DEVIATION)
        return consistency(torch.cat([network(image[None]) for image in images]))

    return score


def background_consistency(weights):
    network = weights("ViT-B-32.pt", clip.CLIP)

    def score(video):
        images = centre_crop(short_side(decode(video)[0].float(), 224, "bicubic"), 224)
        return consistency(network.image(normalized(images, CLIP_MEAN, CLIP_DEVIATION)))

    return score


def temporal_flickering(weights):
    def score(video):
        frames = decode(video)[0].float()
        return (255 - (frames[1:] - frames[:-1]).abs().mean().item()) / 255

    return score


def motion_smoothness(weights):
    network = weights("amt-s.pth", amt.AMT)

    def score(video):
        frames = decode(video)[0].float()
        height, width = frames.shape[2:]
        even, errors = padded(frames[::2] / 255, 16), []
        top, left = (even.shape[2] - height) // 2, (even.shape[3] - width) // 2
        for index in range(len(even) - 1):
            between = network(even[index : index + 1], even[index + 1 : index + 2])
            between = between[:, :, top : top + height, left : left + width]
            made = (between * 255).clamp(0, 255).trunc()
            errors.append((made[0] - frames[2 * index + 1]).abs().mean().item())
        return (255 - sum(errors) / len(errors)) / 255

    return score


@dataclass(frozen=True)
class Motion:
    # For each pair of frames, the mean of the largest 5 % of the flow.
    speeds: list[float]
    is_dynamic: bool


def motion(video: Video, flow: Callable) -> Motion:
    return motion_of(*decode(video), flow)


def motion_of(frames, rate: float, flow: Callable) -> Motion:
    frames = frames[:: max(1, round(rate / 8))]
    threshold, needed = 6 * min(frames.shape[2:]) / 256, round(4 * len(frames) / 16)
    images, speeds = padded(frames.float(), 8), []
    for first, second in zip(images, images[1:]):
        speed = flow(first[None], second[None]).square().sum(dim=1).sqrt().flatten()
        speeds.append(speed.topk(int(0.05 * len(speed))).values.mean().item())
    return Motion(speeds, sum(speed > threshold for speed in speeds) >= needed)


DIMENSIONS: dict[str, Callable] = {
    "temporal_flickering": temporal_flickering,
    "motion_smoothness": motion_smoothness,
    "background_consistency": background_consistency,
    "subject_consistency": subject_consistency,
}
