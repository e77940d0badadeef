"""VBench's files: which videos belong to which prompts, and results in its layout."""

from __future__ import annotations

import importlib.util
import json
import math
import os
import re
from pathlib import Path
from typing import Any, Dict, Iterator, List, Mapping, NamedTuple, Optional, Sequence

from . import _stand_in, weights
from ._program import I2VBenchError

#: Dimensions whose score weighs every frame the same, not every video.
_OF_FRAMES = ("subject_consistency", "background_consistency", "object_class", "scene", "appearance_style")
#: Prompts ask for them as in “camera pans left” and “camera static”.
_MOVEMENTS = ("pan_left", "pan_right", "tilt_up", "tilt_down", "zoom_in", "zoom_out", "static")
#: Videos of each prompt that count.
SAMPLES = 5

#: A prompt with its dimensions and videos, as in ``…_full_info.json``.
Entry = Dict[str, Any]


class Score(NamedTuple):
    """A metric's value for one video."""

    entry: Entry
    path: str
    #: None where the metric does not count the video.
    value: Optional[float]
    #: Frames, or pairs of frames, behind the value.
    terms: int
    #: What the camera does, for ``camera_motion``.
    movements: Sequence[str]
    #: The values of frames and clips, by the names on the metric's page.
    parts: Mapping[str, Sequence[float]]


def video_files(folder: str) -> Iterator[Path]:
    """The videos in a folder, not in those below it."""
    if not os.path.isdir(folder):
        raise I2VBenchError(f"{folder} is no folder of videos", 1)
    return (file for file in Path(folder).iterdir() if file.suffix.lower() in (".mp4", ".gif"))


def prompt_of(name: str) -> str:
    """``a fox`` for ``a fox-0.mp4``."""
    return re.sub(r"-\d+$", "", Path(name).stem)


def own_entries(path: str, dimensions: Sequence[str], prompts: Any, images: Any) -> List[Entry]:
    """An entry for each video, whose name is its prompt unless prompts are given: one for a file, or by file name."""
    if os.path.isfile(path):
        files = [path]
        named = {os.path.abspath(path): prompts[0]} if len(prompts) == 1 and not isinstance(prompts, Mapping) else {}
    else:
        files = [os.path.join(path, file.name) for file in sorted(video_files(path))]
        if len(prompts) > 0 and not isinstance(prompts, Mapping):
            _stand_in.refuse("a prompt was given for a folder; give a prompt for each file, by its name")
        named = {os.path.abspath(os.path.join(path, name)): prompt for name, prompt in dict(prompts).items()}
    if not files:
        raise I2VBenchError(f"{path} has no videos; expected .mp4 or .gif", 1)
    without = [file for file in files if named and os.path.abspath(file) not in named]
    if without:
        raise I2VBenchError(f"no prompt for {', '.join(without)}", 1)
    entries: List[Entry] = [
        {
            "prompt_en": named.get(os.path.abspath(file), prompt_of(file)),
            "dimension": list(dimensions),
            "video_list": [file],
        }
        for file in files
    ]
    if images is not None:
        pictures = {
            file.stem: file
            for file in sorted(Path(images).iterdir())
            if file.suffix.lower() in (".jpg", ".jpeg", ".png")
        }
        for entry, file in zip(entries, files):
            if prompt_of(file) not in pictures:
                raise I2VBenchError(
                    f"no image for {file}; expected {prompt_of(file)}.jpg, .jpeg or .png in {images}", 1
                )
            entry["custom_image_path"] = os.path.join(images, pictures[prompt_of(file)].name)
    return entries


def read_entries(path: Any, package: str, name: str) -> List[Entry]:
    """VBench's list of prompts: the given file, that of an installed VBench, which is not imported, or a download."""
    if path is None:
        found = importlib.util.find_spec(package)
        places = [os.path.join(place, name) for place in (found and found.submodule_search_locations) or []]
        path = next(filter(os.path.isfile, places), None)
    problem = ""
    if path is None and package == "vbench":
        try:
            path = weights.fetch("vbench_prompts", progress=False)[0]
        except I2VBenchError:
            problem = " and could not be downloaded with `i2vbench weights fetch vbench_prompts`"
    if path is None:
        _stand_in.refuse(
            f"VBench's list of prompts is missing{problem}; give {name} of github.com/Vchitect/VBench as --full_json_dir, "
            "or use --mode custom_input for your own prompts"
        )
    with open(path, encoding="utf-8") as file:
        entries: List[Entry] = json.load(file)
    return entries


def action_of(path: str) -> str:
    """``marching`` for ``A person is marching-0.mp4``: VBench reads the action from the file name."""
    return Path(path).name.lower().split("-")[0].split("person is ")[-1].split("_")[0]


def manifest_row(place: int, entry: Entry, path: str) -> Dict[str, Any]:
    """What belongs to the video of a numbered link, as a row of a manifest."""
    labels = entry.get("auxiliary_info", {})
    spatial = labels.get("spatial_relationship", {}).get("spatial_relationship", {})
    named = labels.get("object_class") or labels.get("multiple_objects", {})
    objects = [spatial.get("object_a"), spatial.get("object_b")] if spatial else [named.get("object")]
    row = {
        "id": f"{place:08d}",
        "video": f"{place:08d}.mp4",
        "prompt": entry["prompt_en"],
        "image": os.path.abspath(entry["custom_image_path"]) if "custom_image_path" in entry else None,
        "objects": [name for name in objects if name is not None] or None,
        "relationship": spatial.get("relationship"),
        "color": labels.get("color", {}).get("color"),
        "style": labels.get("appearance_style", {}).get("appearance_style"),
        "action": action_of(path) if "human_action" in entry["dimension"] else None,
        "scene": labels.get("scene", {}).get("scene", {}).get("scene"),
    }
    return {name: value for name, value in row.items() if value is not None}


def dimension_result(dimension: str, scores: Sequence[Score]) -> List[Any]:
    """``[score, videos]`` as VBench writes it, with the means of all movements in between for ``camera_motion``."""
    weights = [score.terms if dimension in _OF_FRAMES else 1 for score in scores]
    mean = sum(_value(score) * weight for score, weight in zip(scores, weights)) / sum(weights)
    videos = [video_result(dimension, score) for score in scores]
    if dimension != "camera_motion":
        return [mean, videos]
    groups = {
        movement: [video["video_results"] for video in videos if video["prompt_type"] == movement]
        for movement in _MOVEMENTS
    }
    return [mean, {name: sum(own) / len(own) if own else math.nan for name, own in groups.items()}, videos]


def video_result(dimension: str, score: Score) -> Dict[str, Any]:
    """What VBench writes of one video."""
    value = _value(score)
    video: Dict[str, Any] = {"video_path": score.path, "video_results": value}
    if dimension == "dynamic_degree":
        video["video_results"] = bool(value)
    elif dimension == "imaging_quality":
        # The mean is on a scale to 1, the videos are on one to 100.
        video["video_results"] = value * 100
    elif dimension == "background_consistency":
        video.update(video_sim=value * score.terms, cnt_per_video=score.terms)
    elif dimension == "human_action":
        video.update(video_results=bool(value), cor_num_per_video=int(value))
    elif dimension == "color":
        video["cur_success_frame_rate"] = value
    elif dimension == "spatial_relationship":
        video["frame_results"] = list(score.parts["per_frame"])
    elif dimension == "appearance_style":
        video.update(frame_results=list(score.parts["similarity"]), cur_sim=score.parts["similarity"][-1])
    elif dimension in ("object_class", "scene", "multiple_objects"):
        video.update(success_frame_count=round(value * score.terms), frame_count=score.terms)
    elif dimension in ("i2v_subject", "i2v_background"):
        video = {"image_path": score.entry["custom_image_path"], **video}
    elif dimension == "camera_motion":
        prompt = score.entry["prompt_en"]
        video["prompt_type"] = next(name for name in _MOVEMENTS if f"camera {name.replace('_', 's ')}" in prompt)
        video["predict_type"] = list(score.movements) or ["None"]
    return video


def _value(score: Score) -> float:
    assert score.value is not None, "videos without a value end the evaluation"
    return float(score.value)
