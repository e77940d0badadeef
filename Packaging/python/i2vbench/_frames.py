"""Events and per-frame values of a run."""

from __future__ import annotations

import csv
import importlib
import io
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, fields
from typing import Any


@dataclass(frozen=True)
class Event:
    """Something that goes visibly wrong in a video. Frames count from 0."""

    system: str
    category: str
    sample: str
    #: None for videos that were scored without a seed.
    seed: int | None
    #: ``"freeze"``, ``"cut"``, ``"glitch"``, ``"blank"`` or ``"colour_drift"``.
    kind: str
    frame: int
    last_frame: int
    #: The time of ``frame``.
    seconds: float
    #: Seconds for a freeze and for blank frames; otherwise the change in 8-bit pixel values.
    strength: float


@dataclass(frozen=True)
class FrameValue:
    """One per-frame value of a metric. The value of a pair of frames belongs to the later one."""

    system: str
    category: str
    sample: str
    seed: int | None
    metric: str
    #: Which of the metric's series, such as ``"cos_previous"``.
    part: str
    frame: int
    seconds: float
    value: float


def system_names(content: Mapping[str, Any]) -> dict[str, str]:
    """The keys of ``Result.systems`` by the ids of the models."""
    titles = {variant["id"]: variant["title"] for variant in content["variants"]}
    return dict.fromkeys(titles, "videos") if len(titles) == 1 else titles


def read_events(record: Mapping[str, Any]) -> list[Event]:
    summary = record.get("events")
    if not summary or not any(count["inspected"] for count in summary["counts"]):
        raise ValueError("events were not looked for; repeating the command does that, if the videos exist")
    names = system_names(record["content"])
    return [
        Event(
            system=names[row["video"]["variant"]],
            category=row["video"]["category"],
            sample=row["video"]["sample"],
            seed=row["video"].get("seed"),
            kind=row["kind"],
            frame=row["frame"],
            last_frame=row["last_frame"],
            seconds=row["seconds"],
            strength=row["strength"],
        )
        for row in summary["found"]
    ]


def read_frame_values(table: str, content: Mapping[str, Any]) -> list[FrameValue]:
    """Reads the text of ``frames.csv``."""
    names = system_names(content)
    return [
        FrameValue(
            system=names[_unguarded(row["variant"])],
            category=_unguarded(row["category"]),
            sample=_unguarded(row["sample"]),
            seed=int(row["seed"]) if row["seed"] else None,
            metric=row["metric"],
            part=row["part"],
            frame=int(row["frame"]),
            seconds=float(row["seconds"]),
            value=float(row["value"]),
        )
        for row in csv.DictReader(io.StringIO(table))
    ]


def _unguarded(name: str) -> str:
    """A name without the apostrophe that keeps spreadsheets from computing it."""
    return name[1:] if name.startswith(("'=", "'@", "'+", "'-")) else name


def data_frame(rows: Sequence[Any], kind: type) -> Any:
    """A ``pandas.DataFrame`` with the fields of a data class as columns."""
    pandas = importlib.import_module("pandas")
    frame = pandas.DataFrame([vars(row) for row in rows], columns=[column.name for column in fields(kind)])
    # Missing seeds would otherwise turn the column into floats.
    frame["seed"] = pandas.array([row.seed for row in rows], dtype="UInt64")
    return frame
