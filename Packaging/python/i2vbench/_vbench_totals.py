"""The Quality, Semantic and Total scores of VBench's leaderboard, and the archive that is submitted to it."""

from __future__ import annotations

import json
import zipfile
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple


class Limits(NamedTuple):
    """The scores that are normalised to 0 and 1, and the weight of a dimension."""

    lower: float = 0
    upper: float = 1
    weight: float = 1


QUALITY = {
    "subject_consistency": Limits(0.1462),
    "background_consistency": Limits(0.2615),
    "temporal_flickering": Limits(0.6293),
    "motion_smoothness": Limits(0.706, 0.9975),
    "dynamic_degree": Limits(weight=0.5),
    "aesthetic_quality": Limits(),
    "imaging_quality": Limits(),
}
SEMANTIC = {
    "object_class": Limits(),
    "multiple_objects": Limits(),
    "human_action": Limits(),
    "color": Limits(),
    "spatial_relationship": Limits(),
    "scene": Limits(upper=0.8222),
    "appearance_style": Limits(0.0009, 0.2855),
    "temporal_style": Limits(upper=0.364),
    "overall_consistency": Limits(upper=0.364),
}


def totals(scores: Mapping[str, float]) -> dict[str, float | None]:
    """``quality``, ``semantic`` and ``total`` of scores from 0 to 1. Each is None if one of its dimensions is missing."""
    quality, semantic = (_weighted_mean(QUALITY, scores), _weighted_mean(SEMANTIC, scores))
    total = None if quality is None or semantic is None else 0.8 * quality + 0.2 * semantic
    return {"quality": quality, "semantic": semantic, "total": total}


def _weighted_mean(dimensions: Mapping[str, Limits], scores: Mapping[str, float]) -> float | None:
    if not set(dimensions) <= set(scores):
        return None
    terms = [own.weight * (scores[name] - own.lower) / (own.upper - own.lower) for name, own in dimensions.items()]
    return sum(terms) / sum(own.weight for own in dimensions.values())


def write_submission(path: str, results: Mapping[str, Any], warnings: Sequence[str]) -> None:
    """Writes the ZIP file for the leaderboard. It has one JSON file, because any other can break VBench's reader."""
    missing = [name for name in (*QUALITY, *SEMANTIC) if name not in results]
    lines = list(warnings)
    if missing:
        lines.append(f"The leaderboard counts missing dimensions as 0: {', '.join(missing)}.")
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr("eval_results.json", json.dumps(results, indent=4))
        if lines:
            archive.writestr("WARNINGS.txt", "\n".join(lines) + "\n")
