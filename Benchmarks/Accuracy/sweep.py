"""Runs the sweep, and reads what its report says."""

import json
import math
import re
import sqlite3
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

import torch
from metrics import Metric
from program import Program
from weights import Files

# At this rate dynamic degree reads every fourth frame. That makes RAFT cheap, and the small model's pans fast enough to count.
FRAME_RATE = 30
OVERALL = "all videos"
STORED = "the summary in the database"


@dataclass(frozen=True)
class Reported:
    # By sample id, by category, and under OVERALL and STORED.
    values: dict[str, float]
    # The number in the table of report.md, and the factor by which that table multiplies.
    printed: str | None
    scale: float
    weights_label: str

    def value(self, subject: str) -> float:
        return self.values.get(subject, math.nan)


def run(program: Program, test_set: Path, results: Path, metrics: list[Metric], own_files: Files, precision: str) -> None:
    arguments = ["sweep", test_set, "--out", results, "--generator-weights", "small", "--fps", FRAME_RATE]
    arguments += ["--metric-precision", precision]
    arguments += ["--metrics", ",".join(metric.id for metric in metrics), "--threads", torch.get_num_threads()]
    arguments += ["--weights", ",".join([*map(str, own_files.values()), "official"]), "--offline"]
    # After a partial failure, the comparison names the values that are missing.
    program.run(f"Running the sweep in {precision}", arguments, tolerated=(2,))


def generated_videos(results: Path) -> dict[str, Path]:
    with closing(sqlite3.connect(results / "store.sqlite")) as database:
        rows = database.execute("SELECT DISTINCT sample, path FROM current_scores WHERE path IS NOT NULL")
        return {sample: results / path for sample, path in rows}


def reported(results: Path, metric: Metric) -> Reported:
    report = json.loads((results / "report.json").read_text("utf-8"))
    content = report["content"]
    values = {}
    for score in content["scores"]:
        if score["metric"] == metric.id and "value" in score:
            values[score["video"]["sample"]] = score["value"]
    for aggregate in report["aggregates"]:
        if aggregate["metric"] == metric.id and "summary" in aggregate:
            values[aggregate.get("category", OVERALL)] = aggregate["summary"]["mean"]
    for set_value in content["set_values"]:
        if set_value["metric"] == metric.id:
            values[OVERALL] = set_value["value"]
    with closing(sqlite3.connect(results / "store.sqlite")) as database:
        for (value,) in database.execute("SELECT value FROM current_summary WHERE metric = ?", [metric.id]):
            values[STORED] = value

    page = (results / "report.md").read_text("utf-8")
    cell = re.search(rf"^\| {re.escape(metric.title)} [^|]*\| *([-−]?[\d.]+)", page, re.MULTILINE)
    printed = cell[1].replace("−", "-") if cell else None
    description = {entry["id"]: entry for entry in content["metrics"]}.get(metric.id, {})
    return Reported(values, printed, description.get("scale", 1), description.get("weights", "unknown"))
