"""Stands in for VBench: ``python -m i2vbench.vbench evaluate`` or ``from i2vbench.vbench import VBench, VBenchI2V``."""

from __future__ import annotations

import argparse
import json
import os
import tempfile
from datetime import datetime
from pathlib import Path
from typing import Any, Dict, List, Mapping, Optional, Sequence, Tuple

from . import _stand_in
from ._program import I2VBenchError
from ._vbench_files import (
    SAMPLES,
    Entry,
    Score,
    dimension_result,
    manifest_row,
    own_entries,
    prompt_of,
    read_entries,
    video_files,
)

_QUALITY = ("subject_consistency", "background_consistency", "aesthetic_quality", "imaging_quality")
_MOTION = ("temporal_flickering", "motion_smoothness", "dynamic_degree")
#: Our metric for each dimension. ``temporal_style`` is the same measure on other prompts.
METRICS = {
    **{name: name for name in _QUALITY},
    "object_class": "object_consistency",
    "scene": "scene_consistency@vbench",
    "temporal_style": "overall_consistency",
    "overall_consistency": "overall_consistency",
    **{name: name for name in _MOTION},
}
I2V_METRICS = {name: name for name in ("i2v_subject", "i2v_background", "camera_motion", *_QUALITY, *_MOTION)}
UNMEASURED = ("multiple_objects", "color", "spatial_relationship", "human_action", "appearance_style")


class VBench:
    """Takes VBench's arguments and writes its files: ``NAME_eval_results.json`` and ``NAME_full_info.json``."""

    _metrics: Mapping[str, str] = METRICS
    _full_info = ("vbench", "VBench_full_info.json")

    def __init__(
        self, device: Any, full_info_dir: Any, output_path: Any, *, weights: Optional[str] = None, progress: bool = True
    ) -> None:
        self.device = device
        self.full_info_dir = full_info_dir
        self.output_path = os.fspath(output_path)
        self.weights = weights
        self.progress = progress
        os.makedirs(self.output_path, exist_ok=True)

    def evaluate(
        self,
        videos_path: Any,
        name: str,
        prompt_list: Any = (),
        dimension_list: Optional[Sequence[str]] = None,
        local: bool = False,
        read_frame: Any = False,
        mode: str = "vbench_standard",
        **kwargs: Any,
    ) -> None:
        """Scores the videos and writes both files.

        Raises:
            I2VBenchError: a dimension or argument is not measured, or a video cannot be read. Nothing is written then.
        """
        _stand_in.ignore(["local"] if local else [])
        self._evaluate(videos_path, name, dimension_list, mode, read_frame, kwargs, prompts=prompt_list)

    def evaluate_suite(self, videos_path: Any, name: str) -> Dict[str, float]:
        """Scores a folder with VBench's own prompts in all measured dimensions that have videos; returns the scores.

        ``temporal_flickering`` counts the first five static videos of each prompt, in the order of VBench's own filter;
        ``NAME_full_info.json`` lists them.
        """
        results = self._evaluate(videos_path, name, list(self._metrics), "vbench_standard", False, {}, filters=True)
        return {dimension: result[0] for dimension, result in results.items()}

    def _evaluate(
        self,
        videos_path: Any,
        name: str,
        dimension_list: Optional[Sequence[str]],
        mode: str,
        read_frame: Any,
        options: Mapping[str, Any],
        prompts: Any = (),
        images: Any = None,
        filters: bool = False,
    ) -> Dict[str, List[Any]]:
        dimensions = self._checked(dimension_list, mode, read_frame, options)
        folder = os.fspath(videos_path)
        if mode == "custom_input":
            entries = own_entries(folder, dimensions, prompts, images)
        else:
            if len(prompts) > 0:
                _stand_in.refuse("prompts are taken with mode custom_input only")
            entries = self._standard_entries(folder, dimensions, images)
        if filters:
            found = {name for entry in entries if entry["video_list"] for name in entry["dimension"]}
            dimensions = [name for name in dimensions if name in found]
        with tempfile.TemporaryDirectory(prefix="i2vbench-") as scratch:
            # Shared, so that no feature is computed twice.
            store = os.path.join(scratch, "store.sqlite")
            if "temporal_flickering" in dimensions and filters:
                self._keep_static(folder, entries, store)
            scores = self._scores(entries, dimensions, store)
        results = {dimension: dimension_result(dimension, scores[dimension]) for dimension in dimensions}
        for kind, text, content in (
            ("full_info", "Evaluation meta data", entries),
            ("eval_results", "Evaluation results", results),
        ):
            path = os.path.join(self.output_path, f"{name}_{kind}.json")
            with open(path, "w", encoding="utf-8") as file:
                json.dump(content, file, indent=4)
            print(f"{text} saved to {path}", flush=True)
        return results

    def _checked(
        self, dimensions: Optional[Sequence[str]], mode: str, read_frame: Any, options: Mapping[str, Any]
    ) -> List[str]:
        wanted = list(dimensions) if dimensions is not None else [*self._metrics, *UNMEASURED]
        missing = [name for name in wanted if name not in self._metrics]
        if missing:
            unknown = [name for name in missing if name not in UNMEASURED]
            _stand_in.refuse(
                f"{', '.join(missing)}: {'unknown' if unknown else 'not measured'}; choose from "
                + ", ".join(self._metrics)
            )
        if not wanted:
            _stand_in.refuse("no dimension was asked for")
        if mode not in ("vbench_standard", "custom_input"):
            _stand_in.refuse(f"mode {mode} is not supported; choose vbench_standard or custom_input")
        labelled = [name for name in wanted if name in ("object_class", "scene")]
        if mode == "custom_input" and labelled:
            _stand_in.refuse(f"{', '.join(labelled)}: needs VBench's own prompts, as in VBench")
        if read_frame not in (None, False, "", "False"):
            _stand_in.refuse(
                "read_frame gives other numbers, because VBench then resizes with antialiasing; leave it out"
            )
        preparation = options.get("imaging_quality_preprocessing_mode", "longer")
        if preparation != "longer":
            _stand_in.refuse(f"imaging_quality_preprocessing_mode {preparation} is not measured, only longer")
        # VBench's evaluate.py passes `category=None` in every mode, and reads it in mode vbench_category only.
        _stand_in.ignore(["category"] if options.get("category") is not None else [])
        unknown = sorted(set(options) - {"imaging_quality_preprocessing_mode", "category"})
        if unknown:
            _stand_in.refuse(f"unknown argument {', '.join(unknown)}")
        return list(dict.fromkeys(wanted))

    def _standard_entries(self, folder: str, dimensions: Sequence[str], images: Any) -> List[Entry]:
        """VBench's prompts for the dimensions, with the videos that there are."""
        names = {file.name for file in video_files(folder)}
        ending = next((Path(name).suffix for name in sorted(names)), ".mp4")
        entries: List[Entry] = []
        missing = 0
        for entry in read_entries(self.full_info_dir, *self._full_info):
            if not set(dimensions) & set(entry["dimension"]):
                continue
            wanted = [f"{entry['prompt_en']}-{place}{ending}" for place in range(SAMPLES)]
            found = [os.path.join(folder, name) for name in wanted if name in names]
            missing += len(wanted) - len(found)
            entries.append({**entry, "video_list": found})
            if images is not None and "image_name" in entry:
                entries[-1]["custom_image_path"] = os.path.join(images, entry["image_name"])
        if missing:
            _stand_in.note(f"{missing} of {len(entries) * SAMPLES} videos of VBench's prompts are missing in {folder}")
        return entries

    def _keep_static(self, folder: str, entries: Sequence[Entry], store: str) -> None:
        """Gives each flickering prompt its first static videos, in the order of their names as VBench's filter does."""
        waiting: List[Tuple[Entry, List[str]]] = []
        found = sorted(video_files(folder))
        for entry in entries:
            if "temporal_flickering" in entry["dimension"]:
                own = [os.path.join(folder, file.name) for file in found if prompt_of(file.name) == entry["prompt_en"]]
                waiting.append((entry, own))
                entry["video_list"] = []
        while True:
            # As few videos as can decide: the flow of each takes long.
            batch = [
                {**entry, "dimension": ["static"], "video_list": own[: SAMPLES - len(entry["video_list"])], "of": entry}
                for entry, own in waiting
            ]
            if not any(entry["video_list"] for entry in batch):
                break
            for score in self._scores(batch, ["static"], store)["static"]:
                if score.value is not None:
                    score.entry["of"]["video_list"].append(score.path)
            waiting = [(entry, own[len(taken["video_list"]) :]) for (entry, own), taken in zip(waiting, batch)]
        few = sum(len(entry["video_list"]) < SAMPLES for entry, _ in waiting)
        if few:
            _stand_in.note(f"{few} of {len(waiting)} flickering prompts have fewer than {SAMPLES} static videos")

    def _scores(self, entries: Sequence[Entry], dimensions: Sequence[str], store: str) -> Dict[str, List[Score]]:
        """Scores by dimension, in the order of the entries. Those with the same dimensions are scored together."""
        groups: Dict[Tuple[str, ...], List[Entry]] = {}
        for entry in entries:
            own = tuple(name for name in dimensions if name in entry["dimension"])
            groups.setdefault(own, []).append(entry)
        scores: Dict[str, List[Score]] = {name: [] for name in dimensions}
        for own, members in groups.items():
            if any(entry["video_list"] for entry in members):
                for dimension, found in self._scores_together(members, own, store).items():
                    scores[dimension] += found
        empty = [name for name, found in scores.items() if not found]
        if empty:
            raise I2VBenchError(f"no videos for {', '.join(empty)}", 1)
        return scores

    def _scores_together(
        self, entries: Sequence[Entry], dimensions: Sequence[str], store: str
    ) -> Dict[str, List[Score]]:
        metrics = {
            name: "temporal_flickering@static" if name == "static" else self._metrics[name] for name in dimensions
        }
        videos = [(entry, path) for entry in entries for path in entry["video_list"]]
        # Names that say nothing, so that `a fox-0` and `a fox-1` are no seeds of one sample.
        with _stand_in.links([Path(path) for _, path in videos], ".mp4") as folder:
            manifest = folder / "manifest.json"
            manifest.write_text(json.dumps([manifest_row(place, entry) for place, (entry, _) in enumerate(videos)]))
            _, content = _stand_in.scored(
                manifest,
                list(dict.fromkeys(metrics.values())),
                weights=self.weights,
                device=_stand_in.device(self.device),
                options={"store": store},
                progress=self.progress,
            )
        found = {(int(score["video"]["sample"]), score["metric"]): score for score in content}
        scores: Dict[str, List[Score]] = {}
        for dimension, metric in metrics.items():
            own = [(video, found[place, metric]) for place, video in enumerate(videos)]
            lacking = [f"{path}: {score['reason']}" for (_, path), score in own if "value" not in score]
            if lacking and dimension != "static":
                raise I2VBenchError("\n".join(lacking), 1)
            scores[dimension] = [
                Score(*video, score.get("value"), score.get("terms", 1), score.get("movements", ()))
                for video, score in own
            ]
        return scores


class VBenchI2V(VBench):
    """The same for VBench-I2V. ``custom_image_folder`` has ``PROMPT.jpg`` for ``PROMPT-0.mp4``."""

    _metrics = I2V_METRICS
    _full_info = ("vbench2_beta_i2v", "vbench2_i2v_full_info.json")

    def evaluate(  # type: ignore[override]
        self,
        videos_path: Any,
        name: str,
        dimension_list: Optional[Sequence[str]] = None,
        custom_image_folder: Any = None,
        mode: str = "vbench_standard",
        local: bool = False,
        read_frame: Any = False,
        resolution: Optional[str] = "1-1",
        **kwargs: Any,
    ) -> None:
        """As :meth:`VBench.evaluate`; in standard mode, images are in ``vbench2_beta_i2v/data/crop/RESOLUTION``."""
        _stand_in.ignore(["local"] if local else [])
        images = custom_image_folder
        if mode == "vbench_standard":
            images = os.path.join("vbench2_beta_i2v", "data", "crop", str(resolution))
        dimensions = list(self._metrics) if dimension_list is None else dimension_list
        self._evaluate(videos_path, name, dimensions, mode, read_frame, kwargs, images=images)


def _main() -> None:
    parser = argparse.ArgumentParser(
        prog="python -m i2vbench.vbench", description="Scores videos as VBench does, with its arguments and files."
    )
    commands = parser.add_subparsers(dest="command", required=True)
    for command, text, output in (
        ("evaluate", "score videos as `vbench evaluate` and evaluate.py do", "./evaluation_results/"),
        ("evaluate_i2v", "score videos as evaluate_i2v.py does", "./evaluation_i2v_results/"),
        (
            "suite",
            "score a folder PROMPT-0.mp4, … of VBench's prompts in all measured dimensions",
            "./evaluation_results/",
        ),
    ):
        own = commands.add_parser(command, help=text, description=text)
        own.add_argument("--videos_path", required=True, help="folder of videos")
        own.add_argument("--output_path", default=output, help="folder for the two files (default: %(default)s)")
        own.add_argument("--full_json_dir", help="VBench's list of prompts (default: that of an installed VBench)")
        own.add_argument("--weights", help="as in `i2vbench score`")
        own.add_argument("--device", default="cuda", help="cpu, cuda or cuda:N; by default the GPU if there is one")
        if command == "suite":
            continue
        own.add_argument("--dimension", required=True, nargs="+", help="dimensions, as words or as one text")
        own.add_argument("--mode", default="vbench_standard", help="vbench_standard or custom_input")
        own.add_argument("--imaging_quality_preprocessing_mode", default="longer", help="longer")
        own.add_argument("--read_frame", help=argparse.SUPPRESS)
        own.add_argument("--load_ckpt_from_local", help=argparse.SUPPRESS)
        if command == "evaluate":
            own.add_argument("--ngpus", type=int, help="number of GPUs to use, one process each")
            own.add_argument("--category", help=argparse.SUPPRESS)
            own.add_argument("--prompt", default="None", help="prompt of a single file, with --mode custom_input")
            own.add_argument("--prompt_file", help="JSON of file names and prompts, with --mode custom_input")
        else:
            own.add_argument("--ratio", help="folder of input images in standard mode, such as 16-9")
            own.add_argument("--custom_image_folder", help="input images, with --mode custom_input")
    given = parser.parse_args()
    name = datetime.now().strftime("results_%Y-%m-%d-%H:%M:%S")
    kind = VBenchI2V if given.command == "evaluate_i2v" else VBench
    if given.command == "suite":
        _print_suite(kind(given.device, given.full_json_dir, given.output_path, weights=given.weights), given, name)
        return
    _stand_in.ignore(
        f"--{option}" for option in ("load_ckpt_from_local", "category") if getattr(given, option, None) is not None
    )
    arguments: Dict[str, Any] = {
        "dimension_list": " ".join(given.dimension).split(),
        "mode": given.mode,
        "read_frame": given.read_frame,
        "imaging_quality_preprocessing_mode": given.imaging_quality_preprocessing_mode,
    }
    if given.command == "evaluate_i2v":
        arguments.update(custom_image_folder=given.custom_image_folder, resolution=given.ratio)
    else:
        arguments["prompt_list"] = _prompts(given)
    scorer = kind(_device(given), given.full_json_dir, given.output_path, weights=given.weights)
    scorer.evaluate(given.videos_path, name, **arguments)
    print("done", flush=True)


def _device(given: argparse.Namespace) -> str:
    """``--ngpus N`` stands for the first N GPUs, unless ``--device`` names others."""
    count = getattr(given, "ngpus", None)
    if count is None:
        return str(given.device)
    if count < 1:
        _stand_in.refuse(f"--ngpus must be at least 1, found {count}")
    if given.device != "cuda":
        _stand_in.note(f"--ngpus is ignored, because --device {given.device} is given")
        return str(given.device)
    return _stand_in.first_gpus(count)


def _prompts(given: argparse.Namespace) -> Any:
    if given.prompt_file is not None and given.prompt != "None":
        _stand_in.refuse("--prompt_file and --prompt exclude each other")
    if given.prompt_file is None:
        return [] if given.prompt == "None" else [given.prompt]
    with open(given.prompt_file, encoding="utf-8") as file:
        prompts = json.load(file)
    if not isinstance(prompts, dict):
        _stand_in.refuse(f'{given.prompt_file}: expected {{"FILE NAME": "PROMPT", …}}')
    return prompts


def _print_suite(scorer: VBench, given: argparse.Namespace, name: str) -> None:
    scores = scorer.evaluate_suite(given.videos_path, name)
    for dimension in METRICS:
        print(f"{dimension}: {100 * scores[dimension]:.2f}" if dimension in scores else f"{dimension}: no videos")
    print(f"not measured: {', '.join(UNMEASURED)}", flush=True)


if __name__ == "__main__":
    _stand_in.run(_main)
