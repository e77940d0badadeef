"""VBench-Long: its options, the length of its clips, and results in its layout."""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from . import _stand_in
from ._vbench_files import SAMPLES, Score, video_result

#: The long modes, with the modes that find the same videos.
MODES = {"long_vbench_standard": "vbench_standard", "long_custom_input": "custom_input"}
_CONSISTENCIES = ("subject_consistency", "background_consistency")
#: Videos of a prompt with one of these dimensions have clips of 10 seconds, all others of 2.
_OF_TEN_SECONDS = ("human_action", "temporal_style", "overall_consistency")
#: The dimensions whose variant ``@long`` has clips of 10 seconds.
_LONG_IS_TEN_SECONDS = (*_OF_TEN_SECONDS, "aesthetic_quality", "imaging_quality")
#: Options for which only VBench's default is supported. Of paths, the file name is compared.
FIXED_OPTIONS = {
    "sb_clip2clip_feat_extractor": "dinov2",
    "bg_clip2clip_feat_extractor": "dreamsim",
    "clip_length_config": "clip_length_mix.yaml",
    "subject_mapping_file_path": "subject_mapping_table.yaml",
    "background_mapping_file_path": "background_mapping_table.yaml",
    "slow_fast_eval_config": "slow_fast_params.yaml",
    "w_inclip": "1.0",
    "w_clip2clip": "0.0",
}
FLAGS = ("dev_flag", "static_filter_flag", "use_semantic_splitting")
OPTIONS = (*FIXED_OPTIONS, *FLAGS, "num_of_samples_per_prompt")


class LongOptions(NamedTuple):
    """What VBench-Long's arguments ask for."""

    #: Whether the consistencies also compare across clips, as on the leaderboard.
    across_clips: bool = True
    static_filter: bool = True
    samples: int = SAMPLES


def read_options(options: Mapping[str, Any], dimensions: Sequence[str]) -> LongOptions:
    """Refuses the arguments that would give other numbers."""
    if options.get("use_semantic_splitting"):
        _stand_in.refuse("use_semantic_splitting is not supported; the leaderboard does not use it")
    for name, usual in FIXED_OPTIONS.items():
        value = options.get(name)
        if value is not None and os.path.basename(str(float(value) if name.startswith("w_") else value)) != usual:
            _stand_in.refuse(f"{name} {value} is not supported, only {usual}")
    samples = options.get("num_of_samples_per_prompt")
    result = LongOptions(
        bool(options.get("dev_flag")),
        bool(options.get("static_filter_flag")),
        SAMPLES if samples is None else int(samples),
    )
    if not result.across_clips and set(dimensions) & set(_CONSISTENCIES):
        _stand_in.note("without --dev_flag, the consistencies compare within clips only; the leaderboard uses the flag")
    return result


def clip_seconds(dimensions: Iterable[str]) -> int:
    """The length of the clips of one of VBench's prompts, given all dimensions that it belongs to."""
    return 10 if set(dimensions) & set(_OF_TEN_SECONDS) else 2


def long_metric(dimension: str, short_metric: str, seconds: int) -> str:
    """The id of the long variant with clips of this length."""
    usual = 10 if dimension in _LONG_IS_TEN_SECONDS else 2
    return short_metric.partition("@")[0] + ("@long" if seconds == usual else f"@long-{seconds}s")


def long_result(dimension: str, scores: Sequence[Score], options: LongOptions) -> list[Any]:
    """``[score, clips]`` for the consistencies and ``[score, clips, groups]`` for the others, as VBench-Long writes them."""
    if dimension in _CONSISTENCIES:
        return _consistency_result(scores, options)
    by_video = [[video_result(dimension, clip) for clip in _clips(score)] for score in scores]
    clips = [clip for own in by_video for clip in own]
    if dimension == "temporal_flickering" and options.static_filter:
        groups = [_group(score.path, own) for score, own in zip(scores, by_video)]
    else:
        owners = [score for score, own in zip(scores, by_video) for _ in own]
        groups = [_group(_group_path(clip["video_path"], owner), [clip]) for owner, clip in zip(owners, clips)]
    mean = _mean(groups)
    return [mean / 100 if dimension == "imaging_quality" else mean, clips, groups]


def _consistency_result(scores: Sequence[Score], options: LongOptions) -> list[Any]:
    # VBench cuts names at the first underscore, and then finds no value across clips.
    unmatched = [score.path for score in scores if "_" in Path(score.path).stem and "across" in score.parts]
    if unmatched and options.across_clips:
        _stand_in.note(
            f"as in VBench, {len(unmatched)} of {len(scores)} videos are not compared across clips because of an "
            f"underscore in their name, such as {unmatched[0]}; rename them, or use `i2vbench score`"
        )
    entries = []
    for score in scores:
        is_compared = "across" in score.parts and score.path not in unmatched
        for clip, within in zip(_clips(score), score.parts["within"]):
            entries.append(
                {
                    "video_path": _group_path(clip.path, score),
                    "inclip_score": within,
                    "clip2clip_score": score.parts["across"][0] if is_compared else 0,
                    "mapped_clip2clip_score": score.parts["mapped_across"][0] if is_compared else 0,
                    "video_results": clip.value if is_compared and options.across_clips else within,
                }
            )
    return [_mean(entries), entries]


def _clips(score: Score) -> list[Score]:
    """The clips that have a value, under the paths at which VBench would write them."""
    values = score.parts["clips"]
    video = Path(score.path)
    clips = []
    for index, (value, number) in enumerate(zip(values, score.parts["clip_numbers"])):
        # Every clip has as many of these.
        parts = {
            name: own[index * len(own) // len(values) : (index + 1) * len(own) // len(values)]
            for name, own in score.parts.items()
            if name in ("per_frame", "similarity")
        }
        path = video.parent / "split_clip" / video.stem / f"{video.stem}_{int(number):03d}.mp4"
        clips.append(Score(score.entry, str(path), value, score.terms // len(values), (), parts))
    return clips


def _group_path(clip: str, score: Score) -> str:
    return os.path.join(clip, Path(score.path).stem + ".mp4")


def _group(path: str, clips: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    return {"video_path": path, "video_results": _mean(clips)}


def _mean(entries: Sequence[Mapping[str, Any]]) -> float:
    return float(sum(entry["video_results"] for entry in entries)) / len(entries)
