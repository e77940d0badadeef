"""What the program found, as values and tables."""

from __future__ import annotations

import importlib
import json
import re
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Dict, Iterator, List, Mapping, Optional, Sequence, Tuple

from ._frames import Event, FrameValue, data_frame, read_events, read_frame_values, system_names
from ._program import execute
from ._tables import as_html, as_text, decimals_to_separate, scale_remark


@dataclass(frozen=True)
class Value:
    """A metric's value for all videos of a variant.

    Attributes are unscaled: a consistency of 97.41 in the report has the ``value`` 0.9741. ``scaled`` and ``str()`` give
    the report's number.
    """

    #: None where there is none; ``reason`` says why.
    value: Optional[float]
    #: One standard error; None for too few samples. Reports show ``interval`` instead.
    error: Optional[float]
    #: Videos behind the value.
    n: int
    reason: Optional[str] = None
    #: Further numbers of some metrics of sets, such as ``subset_deviation`` of KID.
    parts: Mapping[str, float] = field(default_factory=dict, hash=False)
    #: The 95 % confidence interval, as in the report; None for too few samples.
    interval: Optional[Tuple[float, float]] = field(default=None, compare=False)
    #: Tables print the value multiplied by this.
    scale: float = field(default=1, compare=False)
    #: Which values are better: ``"higher"``, ``"lower"`` or ``"neither"``.
    direction: Optional[str] = field(default=None, compare=False)
    #: Decimals of the scaled value in tables.
    decimals: int = field(default=4, compare=False, repr=False)

    @property
    def scaled(self) -> Optional[float]:
        """The value as reports and the command line print it, such as 97.41."""
        return None if self.value is None else self.value * self.scale

    @property
    def half_width(self) -> Optional[float]:
        """Half the width of ``interval``, unscaled. This is what ± means in reports."""
        return None if self.interval is None else (self.interval[1] - self.interval[0]) / 2

    def __float__(self) -> float:
        if self.value is None:
            raise ValueError(self.reason or "no value")
        return float(self.value)

    def __str__(self) -> str:
        """The scaled value and its interval: ``97.41 [97.02, 97.80]``."""
        return self._text(self.decimals)

    def _text(self, decimals: int) -> str:
        if self.value is None:
            return "–"
        value, *bounds = (f"{number * self.scale:.{decimals}f}" for number in (self.value, *(self.interval or ())))
        return f"{value} [{', '.join(bounds)}]" if bounds else value


class Scores(Mapping[str, Value]):
    """The values of one variant by metric. ``"fvd"`` is short for the first id that begins so, ``"fvd@i3d-tats"``."""

    def __init__(self, values: Mapping[str, Value]) -> None:
        self._values = dict(values)

    def __getitem__(self, metric: str) -> Value:
        if metric in self._values:
            return self._values[metric]
        wanted = {"flicker": "temporal_flickering", "is": "inception_score"}.get(str(metric).lower(), metric)
        for name, value in self._values.items():
            if f"{name}@".lower().startswith((f"{wanted}@".lower(), f"{wanted}_".lower())):
                return value
        raise KeyError(f"{metric}; there are {', '.join(self._values)}")

    def __iter__(self) -> Iterator[str]:
        return iter(self._values)

    def __len__(self) -> int:
        return len(self._values)

    def __repr__(self) -> str:
        return "\n".join(f"{name}: {value}" for name, value in self._values.items())


class _Systems(Dict[str, Scores]):
    """Also finds a variant by the short name that tables print, such as ``"w/o FrameInit"``."""

    def __missing__(self, name: str) -> Scores:
        def letters(text: str) -> str:
            return re.sub(r"[\W_]", "", text).lower()

        wanted = letters(str(name))
        found = [own for own in self if wanted and letters(own).endswith(wanted)]
        if len(found) != 1:
            raise KeyError(f"{name!r} is not a model of this experiment; there are {', '.join(map(repr, self))}")
        return self[found[0]]


@dataclass(frozen=True)
class LeftOut:
    """Files that were not used, and why."""

    reason: str
    count: int
    #: Folders or names, the first few.
    places: Sequence[str]


@dataclass(frozen=True)
class Failure:
    """Videos of one variant that failed for the same reason."""

    system: str
    metrics: Sequence[str]
    reason: str
    videos: Sequence[str]


@dataclass(frozen=True)
class VideoScore:
    """One metric's value for one video."""

    system: str
    category: str
    sample: str
    #: None for videos that were scored without a seed.
    seed: Optional[int]
    metric: str
    #: Unscaled; None unless the status is ``"scored"``.
    value: Optional[float]
    #: ``"scored"``, ``"skipped"``, ``"failed"`` or ``"unavailable"``.
    status: str
    #: Why there is no value.
    reason: Optional[str]


@dataclass(frozen=True)
class _CurvePoint:
    #: The variant's name without its checkpoint.
    curve: str
    step: int


_WANDB_STEP = "i2vbench_step"


class Result:
    """The values of a run. ``result["fvd"]`` is a :class:`Value`; a notebook shows the whole table."""

    #: By name of the system, in the order of the table.
    systems: Dict[str, Scores]
    #: Number of videos.
    videos: int
    left_out: List[LeftOut]
    failures: List[Failure]
    #: What affects the numbers without being visible in them.
    notes: List[str]
    #: Whether all videos, real ones included, and all metrics could be used.
    is_complete: bool

    def __init__(self, record: Mapping[str, Any], is_complete: bool = True, has_tests: bool = True) -> None:
        self.is_complete = is_complete
        self._has_tests = has_tests
        self._record = dict(record)
        self.systems = _Systems(_systems(record))
        self.videos = record["videos"]
        self.left_out = [LeftOut(**group) for group in record["left_out"]]
        self.failures = [
            Failure(**{name: failure[name] for name in Failure.__annotations__}) for failure in record["failures"]
        ]
        self.notes = list(record["notes"])
        self._video_scores: Optional[List[VideoScore]] = None

    @property
    def folder(self) -> Path:
        """The folder with ``report.html``, ``report.json``, tables and the database; a :class:`Scorer` writes none."""
        if "folder" in self._record:
            return Path(self._record["folder"])
        if "report" not in self._record:
            raise AttributeError("a Scorer writes no report; use i2vbench.score")
        return Path(self._record["report"]).parent

    @property
    def status(self) -> Optional[str]:
        """``"current"``, ``"outdated"`` or ``"unfinished"``; None for a run of an earlier experiment."""
        status = self._record.get("suite_status")
        return None if status is None else str(status)

    @property
    def reference(self) -> str:
        """The name of this run for commands such as ``i2vbench show``: ``FOLDER:NUMBER``."""
        return str(self._record.get("run") or f"{self.folder}:{self._record['content']['provenance']['run']}")

    def __getitem__(self, metric: str) -> Value:
        """The value of the only variant. With several, use ``result.systems[name][metric]``."""
        if metric in self.systems and metric not in self.systems[metric]:
            raise KeyError(f"{metric!r} is a model, not a metric; use result.systems[{metric!r}][metric]")
        if len(self.systems) > 1:
            raise KeyError(
                f"there are several models; use result.systems[name][{metric!r}], where name is one of "
                f"{', '.join(map(repr, self.systems))}"
            )
        return next(iter(self.systems.values()))[metric]

    def to_dict(self) -> Dict[str, Any]:
        """What ``i2vbench … --json`` prints."""
        if not self._has_tests:
            # Tests take seconds for a large experiment, so `load` leaves them until they are needed.
            whole = json.loads(execute(["show", "--summary", "--", self.reference], progress=False)[0])
            self._record = {**whole, **self._record, "comparisons": whole["comparisons"]}
            self._has_tests = True
        return dict(self._record)

    def to_pandas(self) -> Any:
        """A ``pandas.DataFrame`` with a row for each variant and metric.

        ``lower`` and ``upper`` are the 95 % confidence interval. Numbers are unscaled; reports multiply them by ``scale``.
        This and the other data frames end with a column for each of the :attr:`factors`, and ``step`` if there are checkpoints.
        """
        rows = [
            (system, metric, value.value, value.error, value.n, *(value.interval or (None, None)), value.scale)
            for system, metric, value in self._lines()
        ]
        columns = ["system", "metric", "value", "error", "n", "lower", "upper", "scale"]
        frame = importlib.import_module("pandas").DataFrame(rows, columns=columns)
        return self._with_factors(frame.astype({"lower": float, "upper": float}))

    def contrasts(self) -> Any:
        """A ``pandas.DataFrame`` with a row for each metric and each pair of variants that differ in one factor.

        ``difference`` is the variant's mean minus the baseline's, and ``lower`` and ``upper`` are its 95 % confidence
        interval. Numbers are unscaled. ``page_verdict`` is the same as ``verdict``.
        """
        keys = ["metric", "factor", "from", "to", "variant", "baseline", "difference", "p_value", "adjusted_p_value", "verdict"]
        rows = [
            [
                *map(contrast.get, keys),
                *map((contrast.get("interval") or {}).get, ("lower", "upper")),
                contrast.get("page_verdict"),
            ]
            for contrast in self.to_dict().get("planned_comparisons") or []
        ]
        return importlib.import_module("pandas").DataFrame(rows, columns=[*keys, "lower", "upper", "page_verdict"])

    def to_markdown(self) -> str:
        """The report's first page. Its links are relative to :attr:`folder`."""
        return (self.folder / "report.md").read_text(encoding="utf-8")

    @property
    def factors(self) -> Dict[str, Dict[str, Any]]:
        """What the variants differ in: ``factors["text-guidance"][system]`` is the level of a variant.

        A level is a number if all levels of its factor are numbers, and a text otherwise. A model that holds a setting fixed
        is listed with that value. A variant that lacks a factor, such as a control, is not listed under it.
        """
        if not self._record.get("factors"):
            return {}
        names = system_names(self._record["content"])
        found = {}
        for factor in self._record["factors"]:
            levels = {variant: level["level"] for level in factor["levels"] for variant in level["variants"]}
            if factor["kind"] == "setting":
                levels.update(_fixed_values(factor["name"], self._record["content"]["variants"], levels))
            values = _level_values(list(levels.values()))
            found[factor["name"]] = {names[variant]: value for variant, value in zip(levels, values)}
        return found

    def _with_factors(self, frame: Any) -> Any:
        """The data frame with a column for each factor and for the training step, after its other columns."""
        for name, levels in self.factors.items():
            frame[f"{name} (factor)" if name in frame.columns else name] = frame["system"].map(levels)
        steps = {system: point.step for system, point in self._curve_points().items()}
        if steps:
            frame["step (training)" if "step" in frame.columns else "step"] = frame["system"].map(steps).astype("Int64")
        return frame

    def _curve_points(self) -> Dict[str, _CurvePoint]:
        """The variants that are checkpoints of a training, such as ``checkpoint-500``."""
        points = {}
        for levels in self.factors.values():
            for system, level in levels.items():
                match = re.fullmatch(r"checkpoint-([0-9]+)", str(level))
                step = int(match[1]) if match else self._final_step(system) if level == "final_checkpoint" else None
                if step is not None:
                    points[system] = _CurvePoint(_without_level(system, level), step)
        return points

    def _final_step(self, system: str) -> Optional[int]:
        """The step of a final model, if its training's configuration states it."""
        content = self._record["content"]
        names = system_names(content)
        for variant in content["variants"]:
            for setting in variant.get("settings") or []:
                if names[variant["id"]] == system and "checkpoint" in setting:
                    step: Optional[int] = setting["checkpoint"].get("final_step")
                    return step
        return None

    def video_scores(self) -> List[VideoScore]:
        """The score of every video in every metric. FVD, FID and other distribution metrics have no per-video values."""
        if self._video_scores is None:
            content = self._record["content"]
            has_database = ("report" in self._record or "folder" in self._record) and "bundle" not in self._record
            if not content["scores"] and has_database:
                # Commands omit them by default, because a large run has hundreds of thousands.
                scores = json.loads(execute(["show", "--scores", "--", self.reference], progress=False)[0])
                content = {**content, "scores": scores}
            self._video_scores = _video_scores(content)
        return list(self._video_scores)

    def per_video(self) -> Any:
        """:meth:`video_scores` as a ``pandas.DataFrame``, with the fields of :class:`VideoScore` as columns."""
        return self._with_factors(data_frame(self.video_scores(), VideoScore).astype({"value": float}))

    def frame_values(self) -> List[FrameValue]:
        """The per-frame values of every video, in every metric that has them. Frames count from 0."""
        if self._record.get("bundle"):
            table = (self.folder / "frames.csv").read_text(encoding="utf-8")
        else:
            table, _ = execute(["show", "--per-frame", "--", self.reference], progress=False)
        return read_frame_values(table, self._record["content"])

    def per_frame(self) -> Any:
        """:meth:`frame_values` as a ``pandas.DataFrame``, with the fields of :class:`FrameValue` as columns."""
        return self._with_factors(data_frame(self.frame_values(), FrameValue))

    def events(self) -> List[Event]:
        """The freezes, cuts, glitches, blank frames and colour drifts of all videos.

        Raises:
            ValueError: if they were not looked for, as in a run of an earlier version.
        """
        return read_events(self._record)

    def per_event(self) -> Any:
        """:meth:`events` as a ``pandas.DataFrame``, with the fields of :class:`Event` as columns."""
        return self._with_factors(data_frame(self.events(), Event))

    def log_to_wandb(self, run: Any = None, step: Optional[int] = None) -> None:
        """Logs every value to a run of Weights & Biases; to the current one unless told otherwise.

        Without ``step``, the checkpoints of a training are logged as a curve over ``i2vbench_step``.
        """
        run = run or importlib.import_module("wandb")
        # It sorts and filters by such names alone.
        for own_step, values in self._named_by_step(step, "[^A-Za-z0-9]+").items():
            if own_step is None:
                run.log(values, step=step)
                continue
            # Its own step cannot go back, and the run may be that of the training.
            for name in values:
                run.define_metric(name, step_metric=_WANDB_STEP)
            run.log({**values, _WANDB_STEP: own_step})

    def log_to_mlflow(self, step: Optional[int] = None) -> None:
        """Logs every value to the current run of MLflow, with ``fvd.i3d-tats`` for ``fvd@i3d-tats``.

        Without ``step``, the checkpoints of a training are logged at their steps.
        """
        # Names may become paths there, in which `..` and nothing between two slashes are refused.
        refused = r"[^\w. @/-]|(?<=/)\.*(?=/)"
        for own_step, named in self._named_by_step(step, refused).items():
            values = {name.replace("@", "."): value for name, value in named.items()}
            importlib.import_module("mlflow").log_metrics(values, step=step if own_step is None else own_step)

    def log_to_tensorboard(self, writer: Any, step: Optional[int] = None) -> None:
        """Logs every value to a ``SummaryWriter``. Without ``step``, the checkpoints of a training are logged at their steps."""
        for own_step, values in self._named_by_step(step).items():
            for name, value in values.items():
                writer.add_scalar(name, value, step if own_step is None else own_step)

    def _lines(self) -> Iterator[Tuple[str, str, Value]]:
        for system, scores in self.systems.items():
            for metric, value in scores.items():
                yield system, metric, value

    def _named_by_step(self, given_step: Optional[int], refused: str = "$^") -> Dict[Optional[int], Dict[str, float]]:
        """The values by training step, in order, and last under None those that have none. With a given step, none has.

        A name is ``i2vbench/fvd@i3d-tats``, with that of the curve or variant in between where there are several.
        What ``refused`` matches becomes an underscore. Names that are equal then get another one.
        """
        points = self._curve_points() if given_step is None else {}
        names: Dict[Tuple[str, bool, str], str] = {}
        values: Dict[Optional[int], Dict[str, float]] = {} if points else {None: {}}
        for system, metric, value in self._lines():
            point = points.get(system)
            subject = point.curve if point else system
            key = (subject, point is None, metric)
            if key not in names:
                # MLflow takes 250 characters in all.
                name = "/".join(["i2vbench", *([subject[:200]] if point or len(self.systems) > 1 else []), metric])
                name = re.sub(refused, "_", name)
                while name in names.values():
                    name += "_"
                names[key] = name
            if value.value is not None:
                values.setdefault(point.step if point else None, {})[names[key]] = value.value
        return {step: values[step] for step in sorted(values, key=lambda step: (step is None, step))}

    def _table(self) -> Tuple[List[str], List[List[str]], List[str]]:
        rows = []
        for metric in dict.fromkeys(metric for _, metric, _ in self._lines()):
            values = [scores[metric] for scores in self.systems.values()]
            numbers = [value.scaled for value in values if value.scaled is not None]
            decimals = decimals_to_separate(numbers, at_least=values[0].decimals)
            rows.append([metric, *(value._text(decimals) for value in values)])
        values = [value for _, _, value in self._lines()]
        remarks = ["[…]: 95 % confidence interval."] if any(value.interval for value in values) else []
        remarks += scale_remark([value.scale for value in values]) + self._weights_remarks()
        return ["metric", *(self.systems if len(self.systems) > 1 else ["value"])], rows, remarks

    def _weights_remarks(self) -> List[str]:
        content = self._record.get("content", {})
        used = {item.get("weights") for item in content.get("metrics", []) + content.get("variants", [])}
        return [
            f"Computed with {kind} weights: not comparable with published numbers."
            for kind in ("synthetic", "demo")
            if kind in used
        ]

    def __repr__(self) -> str:
        return as_text(*self._table())

    def _repr_html_(self) -> str:
        header, rows, remarks = self._table()
        remarks += [f"{group.count} skipped: {group.reason}" for group in self.left_out]
        remarks += [f"failed: {', '.join(failure.metrics)}: {failure.reason}" for failure in self.failures]
        return as_html(header, rows, remarks + self.notes)


def _systems(record: Mapping[str, Any]) -> Dict[str, Scores]:
    """The summary's values, with the intervals and scales of the report's data in the same record."""
    content = record.get("content", {})
    metrics = {metric["id"]: metric for metric in content.get("metrics", [])}
    # The summary lists the systems by title, the report's data by id, both in the same order.
    places = {variant["id"]: place for place, variant in enumerate(content.get("variants", []))}
    intervals = {
        (places[group["variant"]], group["metric"]): (group["interval"]["lower"], group["interval"]["upper"])
        for group in record.get("aggregates", [])
        if group.get("category") is None and group.get("interval")
    }

    def value(place: int, metric: str, fields: Mapping[str, Any]) -> Value:
        display = {key: item for key, item in metrics.get(metric, {}).items() if key in ("scale", "direction", "decimals")}
        return Value(**fields, **display, interval=intervals.get((place, metric)))

    rows = record.get("systems") or [{"name": "videos", "metrics": record["metrics"]}]
    return {
        row["name"]: Scores({metric: value(place, metric, row["metrics"][metric]) for metric in record["order"]})
        for place, row in enumerate(rows)
    }


def _fixed_values(name: str, variants: Sequence[Mapping[str, Any]], levels: Mapping[str, str]) -> Dict[str, str]:
    """The values of a setting in the models that do not vary it, by variant. As in levels, a path goes by its last part."""
    varying = {variant.get("model", variant["id"]) for variant in variants if variant["id"] in levels}
    return {
        variant["id"]: Path(setting["value"]).name
        for variant in variants
        if variant.get("model", variant["id"]) not in varying and not variant.get("is_control")
        for setting in variant.get("settings") or []
        if setting["name"] == name
    }


def _without_level(system: str, level: str) -> str:
    """``ft (steps 4)`` for ``ft (weights checkpoint-500, steps 4)`` and the level ``checkpoint-500``."""
    rest = re.sub(rf"((?<=[( ])[\w-]+ (?={level}[,)]))?{level}(?![0-9])(, )?", "", system)
    return rest.replace(", )", ")").replace(" ()", "").strip() or "training"


def _level_values(levels: Sequence[str]) -> Sequence[Any]:
    """Levels as numbers, if all are written as numbers. ``0500`` is a text."""
    if not all(re.fullmatch(r"-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?", level) for level in levels):
        return levels
    return [json.loads(level) for level in levels]


def _video_scores(content: Mapping[str, Any]) -> List[VideoScore]:
    titles = system_names(content)
    of_sets = {metric["id"] for metric in content["metrics"] if metric.get("describes_sets")}
    return [
        VideoScore(
            system=titles[score["video"]["variant"]],
            category=score["video"]["category"],
            sample=score["video"]["sample"],
            seed=score["video"].get("seed"),
            metric=score["metric"],
            value=score.get("value"),
            status=score["status"],
            reason=score.get("reason"),
        )
        for score in content["scores"]
        if score["metric"] not in of_sets
    ]
