"""The metrics that are checked: what each one needs, what recomputes it, and how far the two values may differ."""

from collections.abc import Callable
from dataclasses import dataclass

import recompute
from weights import AMT, C3D, C3D_MEAN, CLIP, DINO, I3D, INCEPTION, RAFT, Network


@dataclass(frozen=True)
class Tolerance:
    limit: float
    is_relative: bool = False

    def difference(self, value: float, expected: float) -> float:
        return abs(value - expected) / (abs(expected) if self.is_relative and expected else 1)

    def __str__(self) -> str:
        return f"{self.limit:.0e}{' rel.' if self.is_relative else ''}"


@dataclass(frozen=True)
class Metric:
    id: str
    title: str
    # Takes the samples, and then the file of each network.
    recompute: Callable[..., list[float] | float]
    networks: tuple[Network, ...]
    library: str
    tolerance: Tolerance
    minimum_samples: int = 1
    reads_references: bool = False
    # The value of a network that ignores its input. Agreeing on it proves nothing.
    trivial_value: float | None = None

    @property
    def name(self) -> str:
        return self.id.partition("@")[0]


PORT = "our port"

METRICS = [
    Metric(
        "subject_consistency",
        "Subject consistency",
        recompute.subject_consistency,
        (DINO,),
        "timm",
        Tolerance(1e-5),
        trivial_value=1,
    ),
    Metric(
        "background_consistency",
        "Background consistency",
        recompute.background_consistency,
        (CLIP,),
        "open_clip",
        Tolerance(1e-5),
        trivial_value=1,
    ),
    Metric("temporal_flickering", "Temporal flickering", recompute.temporal_flickering, (), "PyTorch", Tolerance(1e-7)),
    Metric("motion_smoothness", "Motion smoothness", recompute.motion_smoothness, (AMT,), PORT, Tolerance(1e-5)),
    Metric("dynamic_degree", "Dynamic degree", recompute.dynamic_degree, (RAFT,), "torchvision", Tolerance(1e-12)),
    # Dynamic degree is 0 or 1, and would often agree with a wrong flow.
    Metric(
        "dynamic_degree@flow",
        "Flow magnitude",
        recompute.flow_magnitude,
        (RAFT,),
        "torchvision",
        Tolerance(1e-4, is_relative=True),
        trivial_value=0,
    ),
    Metric("clipsim", "CLIPSIM", recompute.clipsim, (CLIP,), "open_clip", Tolerance(1e-5), trivial_value=0),
    Metric(
        "fvd@i3d-tats",
        "FVD",
        recompute.fvd,
        (I3D,),
        PORT,
        Tolerance(1e-5, is_relative=True),
        minimum_samples=2,
        reads_references=True,
        trivial_value=0,
    ),
    Metric(
        "fid@inception-2015",
        "FID",
        recompute.fid,
        (INCEPTION,),
        "torch-fidelity",
        Tolerance(1e-4, is_relative=True),
        reads_references=True,
        trivial_value=0,
    ),
    Metric(
        "inception_score@c3d-ucf101",
        "IS",
        recompute.inception_score,
        (C3D, C3D_MEAN),
        PORT,
        Tolerance(1e-5, is_relative=True),
        minimum_samples=10,
        trivial_value=1,
    ),
]
