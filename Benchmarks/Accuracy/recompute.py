"""Computes the metrics from video files alone, by the protocols of their pages in Metrics/.

Each function loads its network, and returns a value for each sample, or one for the whole set.
"""

import io
from functools import cache
from pathlib import Path
from statistics import fmean
from types import SimpleNamespace

import checkpoints
import clips
import cpu_torchvision  # noqa: F401 (open_clip imports torchvision)
import numpy as np
import open_clip
import scipy.linalg
import timm
import torch
from clips import Sample
from PIL import Image
from torch.nn import functional as F
from torch_fidelity.feature_extractor_inceptionv3 import FeatureExtractorInceptionV3
from torch_fidelity.metric_isc import KEY_METRIC_ISC_MEAN, isc_features_to_metric
from torch_reference import amt, c3d, dimensions, i3d, libraries

Samples = tuple[Sample, ...]


def videos(samples: Samples) -> list[dimensions.Video]:
    return [dimensions.Video(sample.video, sample.prompt) for sample in samples]


def dimension(name: str, network: object, samples: Samples) -> list[float]:
    """Runs one of VBench's protocols from torch_reference with the given network."""
    score = dimensions.DIMENSIONS[name](lambda *_: network)
    return [score(video) for video in videos(samples)]


def planes(frames: list[Image.Image]) -> torch.Tensor:
    """Returns 8-bit RGB, [F, 3, H, W]."""
    return torch.from_numpy(np.stack(frames)).permute(0, 3, 1, 2)


@cache
def clip_model(weights: Path) -> torch.nn.Module:
    model = open_clip.CLIP(**open_clip.get_model_config("ViT-B-32-quickgelu"))
    # OpenAI's archive also stores sizes and masks as tensors.
    extras = ("input_resolution", "context_length", "vocab_size", "attn_mask")
    tensors = {name: tensor for name, tensor in checkpoints.read(weights).items() if not name.endswith(extras)}
    return libraries.filled(model, tensors)


def subject_consistency(samples: Samples, weights: Path) -> list[float]:
    model = libraries.filled(timm.create_model("vit_base_patch16_224", num_classes=0), checkpoints.read(weights))
    return dimension("subject_consistency", model, samples)


def background_consistency(samples: Samples, weights: Path) -> list[float]:
    return dimension("background_consistency", SimpleNamespace(image=clip_model(weights).encode_image), samples)


def temporal_flickering(samples: Samples) -> list[float]:
    return dimension("temporal_flickering", None, samples)


def motion_smoothness(samples: Samples, weights: Path) -> list[float]:
    return dimension("motion_smoothness", libraries.filled(amt.AMT(), checkpoints.read(weights)), samples)


@cache
def motions(samples: Samples, weights: Path) -> list[dimensions.Motion]:
    model = libraries.raft_model(checkpoints.read(weights))

    def flow(first: torch.Tensor, second: torch.Tensor) -> torch.Tensor:
        return model(2 * (first / 255) - 1, 2 * (second / 255) - 1, num_flow_updates=20)[-1]

    return [dimensions.motion(video, flow) for video in videos(samples)]


def dynamic_degree(samples: Samples, weights: Path) -> list[float]:
    return [float(motion.is_dynamic) for motion in motions(samples, weights)]


def flow_magnitude(samples: Samples, weights: Path) -> list[float]:
    return [fmean(motion.speeds) for motion in motions(samples, weights)]


def clipsim(samples: Samples, weights: Path) -> list[float]:
    model = clip_model(weights)
    prepare = open_clip.image_transform(224, is_train=False)
    scores = []
    for sample in samples:
        images = torch.stack([prepare(frame) for frame in clips.decode(sample.video)])
        text = model.encode_text(open_clip.tokenize([sample.prompt]))
        scores.append(F.cosine_similarity(model.encode_image(images), text).mean().item())
    return scores


def frechet_distance(generated: list[torch.Tensor], reference: list[torch.Tensor]) -> float:
    """With covariances AᵀA and BᵀB, the trace of the root of their product is the sum of the singular values of ABᵀ.

    The libraries take the root of the product itself. With fewer vectors than features, that adds up the roots of
    the rounding errors in hundreds of eigenvalues that should be zero.
    """
    sets = [torch.cat(features).double().numpy() for features in (generated, reference)]
    shift = sets[0].mean(axis=0) - sets[1].mean(axis=0)
    a, b = [(features - features.mean(axis=0)) / np.sqrt(len(features) - 1) for features in sets]
    return float(shift @ shift + np.sum(a**2) + np.sum(b**2) - 2 * scipy.linalg.svdvals(a @ b.T).sum())


def fvd(samples: Samples, weights: Path) -> float:
    model = libraries.filled(i3d.I3D(), checkpoints.read(weights))

    def logits(frames: list[Image.Image]) -> torch.Tensor:
        resized = F.interpolate(planes(frames).float(), (224, 224), mode="bilinear")
        return model(2 * resized.transpose(0, 1)[None] / 255 - 1)

    generated = [logits(clips.decode(sample.video)) for sample in samples]
    reference = [logits(clips.cut_reference(sample.clip)) for sample in samples]
    return frechet_distance(generated, reference)


def fid(samples: Samples, weights: Path) -> float:
    # torch-fidelity unpickles its file without restrictions, so it gets a copy that has only tensors.
    copy = io.BytesIO()
    torch.save(checkpoints.read(weights), copy)
    copy.seek(0)
    model = FeatureExtractorInceptionV3("inception-v3-compat", ["2048"], feature_extractor_weights_path=copy)
    generated = [model(planes(clips.decode(sample.video)))[0] for sample in samples]
    reference = [model(planes(clips.cut_reference(sample.clip)))[0] for sample in samples]
    return frechet_distance(generated, reference)


def inception_score(samples: Samples, weights: Path, mean_file: Path) -> float:
    model = libraries.filled(c3d.C3D(), checkpoints.read(weights))
    # TGANv2's window of the mean clip is not centred horizontally.
    mean = checkpoints.read(mean_file)["mean"][..., 8:120, 8:120]
    logits = []
    for sample in samples:
        bgr = planes(clips.decode(sample.video)).flip(1).float()
        resized = F.interpolate(bgr, (112, 112), mode="bilinear", align_corners=True)
        logits.append(model(256 * resized.transpose(0, 1)[None] / 255 - mean))
    # A split of one video always scores 1.
    splits = 10 if len(samples) >= 20 else 1
    return float(isc_features_to_metric(torch.cat(logits), splits=splits, rng_seed=42)[KEY_METRIC_ISC_MEAN])
