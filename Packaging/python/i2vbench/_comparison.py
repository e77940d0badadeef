"""The result of comparing two experiments."""

from __future__ import annotations

import importlib
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ._tables import as_html, as_text, decimals_to_separate, scale_remark


@dataclass(frozen=True)
class Finding:
    """The difference between two experiments in one metric. Numbers are unscaled."""

    metric: str
    system: str
    baseline: str
    #: None for all videos.
    category: str | None
    mean: float
    baseline_mean: float
    difference: float
    #: After the correction for multiple tests; 1 if the difference was not tested.
    p_value: float
    pairs: int
    #: The 95 % confidence interval of the difference.
    interval: tuple[float, float] | None = field(default=None, compare=False)
    #: Which values are better: ``"higher"``, ``"lower"`` or ``"neither"``.
    direction: str | None = field(default=None, compare=False)
    #: ``"better"`` or ``"worse"`` than the baseline, ``"equivalent"`` within the margin, or ``"not_enough_data"``.
    #: Metrics without a direction have ``"higher"`` and ``"lower"`` instead of the first two.
    verdict: str | None = field(default=None, compare=False)
    #: Tables print the numbers multiplied by this.
    scale: float = field(default=1, compare=False)
    #: The name of the suite, if sweeps with several suites were compared.
    suite: str | None = None
    #: The p value before any correction. It is the same in reports and in the gate.
    uncorrected_p_value: float | None = field(default=None, compare=False)
    #: The differences between the two sides that can change the metric, such as ``"crop"`` or ``"length"``.
    differences: tuple[str, ...] = ()
    #: The same as ``verdict``.
    page_verdict: str | None = field(default=None, compare=False)

    @property
    def is_significant(self) -> bool:
        return self.p_value < 0.05


class Comparison:
    """How two experiments differ."""

    findings: list[Finding]
    #: With ``fail_if_worse``: ``"passed"``, ``"failed"`` or ``"undecided"``. Otherwise None.
    outcome: str | None
    #: About how many samples would settle an undecided outcome.
    samples_needed: int | None
    #: What a reader has to know: the correction, defects of the videos, and what was not compared or not scored alike.
    remarks: list[str]

    def __init__(self, record: Mapping[str, Any]) -> None:
        self._record = dict(record)
        self.findings = [_finding(finding) for finding in record["findings"]]
        self.outcome = record.get("gate", {}).get("outcome")
        self.samples_needed = record.get("gate", {}).get("samples_needed")
        self.remarks = list(dict.fromkeys([*record.get("gate", {}).get("remarks", []), *record.get("notices", [])]))

    def to_dict(self) -> dict[str, Any]:
        """What ``i2vbench compare --json`` prints."""
        return dict(self._record)

    def to_pandas(self) -> Any:
        """A ``pandas.DataFrame`` with a row for each finding."""
        return importlib.import_module("pandas").DataFrame([vars(finding) for finding in self.findings])

    def _table(self) -> tuple[list[str], list[list[str]], list[str]]:
        overall = [finding for finding in self.findings if finding.category is None]
        has_several_pairs = len({(finding.system, finding.baseline) for finding in overall}) > 1
        header = ["metric", *(["model"] if has_several_pairs else []), "first", "second", "difference", "verdict"]
        has_suites = any(finding.suite for finding in overall)
        header = [*(["suite"] if has_suites else []), *header]
        rows = []
        for finding in overall:
            first = finding.mean * finding.scale
            second = finding.baseline_mean * finding.scale
            decimals = decimals_to_separate([first, second], at_least=2)
            rows.append(
                [
                    *([finding.suite or ""] if has_suites else []),
                    finding.metric,
                    *([finding.system] if has_several_pairs else []),
                    f"{first:.{decimals}f}",
                    f"{second:.{decimals}f}",
                    f"{finding.difference * finding.scale:+.{decimals}f}",
                    (finding.verdict or "").replace("not_enough_data", "undecided"),
                ]
            )
        outcome = [f"outcome: {self.outcome}"] if self.outcome else []
        gaps = [f"not compared: {gap['suite']}: {gap['reason']}" for gap in self._record.get("uncompared_suites", [])]
        return header, rows, scale_remark([finding.scale for finding in overall]) + gaps + self.remarks + outcome

    def __repr__(self) -> str:
        return as_text(*self._table())

    def _repr_html_(self) -> str:
        return as_html(*self._table())


def _finding(record: Mapping[str, Any]) -> Finding:
    interval = record.get("interval")
    return Finding(
        metric=record["metric"],
        system=record["variant"],
        baseline=record["baseline"],
        category=record.get("category"),
        mean=record["mean"],
        baseline_mean=record["baseline_mean"],
        difference=record["difference"],
        p_value=record.get("adjusted_p_value", 1.0),
        pairs=record["pairs"],
        interval=(interval["lower"], interval["upper"]) if interval else None,
        direction=record.get("direction"),
        verdict=record.get("verdict"),
        page_verdict=record.get("page_verdict"),
        scale=record.get("scale", 1),
        suite=record.get("suite"),
        uncorrected_p_value=record.get("p_value"),
        differences=tuple(difference["kind"] for difference in record.get("differences", [])),
    )
