"""Compares the reported values of a metric with the recomputed ones, and prints the result."""

import math
from dataclasses import dataclass
from statistics import fmean

from clips import Sample
from metrics import PORT, Metric
from sweep import OVERALL, STORED, Reported
from weights import Files

# How many times wider the tolerance is for scores in int16.
INT16_FACTOR = 100


def by_subject(values: list[float] | float, samples: tuple[Sample, ...]) -> dict[str, float]:
    """Returns the value of each video, each category and the whole set. A mean alone could hide swapped videos."""
    if not isinstance(values, list):
        return {OVERALL: values, STORED: values}
    groups: dict[str, list[float]] = {}
    for sample, value in zip(samples, values, strict=True):
        for subject in (sample.id, sample.category, OVERALL, STORED):
            groups.setdefault(subject, []).append(value)
    return {subject: fmean(group) for subject, group in groups.items()}


@dataclass(frozen=True)
class Comparison:
    metric: Metric
    reported: Reported
    in_int16: Reported
    expected: dict[str, float]

    def difference(self, subject: str) -> float:
        difference = self.metric.tolerance.difference(self.reported.value(subject), self.expected[subject])
        # NaN is never larger than a tolerance, so a missing value would pass.
        return math.inf if math.isnan(difference) else difference

    @property
    def difference_in_int16(self) -> float:
        """The largest of any video, any category and the whole set; infinite if a value is missing."""
        differences = [self.metric.tolerance.difference(self.in_int16.value(subject), value) for subject, value in self.expected.items()]
        return math.inf if any(map(math.isnan, differences)) else max(differences)

    @property
    def worst_subject(self) -> str:
        return max(self.expected, key=self.difference)

    @property
    def mismatch(self) -> str | None:
        subject = self.worst_subject
        if subject not in self.reported.values:
            return f"i2vbench has no value for {subject}"
        if self.difference(subject) > self.metric.tolerance.limit:
            return f"for {subject}, i2vbench has {self.reported.value(subject):.9g} and Python {self.expected[subject]:.9g}"
        if self.difference_in_int16 > INT16_FACTOR * self.metric.tolerance.limit:
            return f"in int16, a value differs from Python's by {self.difference_in_int16:.1e}"
        printed = self.reported.printed
        if printed is None:
            return "the table in report.md has no value"
        exact = self.reported.value(OVERALL) * self.reported.scale
        last_digit = 10 ** -len(printed.partition(".")[2])
        # A tie may be rounded either way.
        if abs(float(printed) - exact) > 0.501 * last_digit:
            return f"report.md prints {printed} for {exact:.9g}"
        return None

    @property
    def is_trivial(self) -> bool:
        """Whether a network that ignores its input would have come close to passing."""
        trivial = self.metric.trivial_value
        margin = 10 * self.metric.tolerance.limit
        return trivial is not None and all(abs(value - trivial) <= margin for value in self.expected.values())

    def cells(self, files: Files) -> list[str]:
        networks = self.metric.networks
        label = self.reported.weights_label
        if not networks:
            origin = "none"
        elif label == "official":
            origin = label
        else:
            origin = f"{label}: {files[networks[0]].name}"
        return [
            self.metric.title,
            f"{self.expected[OVERALL]:#.8g}",
            f"{self.reported.value(OVERALL):#.8g}",
            f"{self.difference(self.worst_subject):.1e}",
            f"{self.in_int16.value(OVERALL):#.8g}",
            f"{self.difference_in_int16:.1e}",
            str(self.metric.tolerance),
            "DIFFERS" if self.mismatch else "agrees",
            self.metric.library,
            origin,
        ]


def print_table(comparisons: list[Comparison], files: Files) -> None:
    rows = [["metric", "Python", "fp32", "difference", "int16", "difference", "tolerance", "result", "library", "weights"]]
    rows += [comparison.cells(files) for comparison in comparisons]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    for row in rows:
        print("  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip())
    print("\nThe difference is the largest of any video, any category and the whole set.")
    print(f"The tolerance is that of fp32. That of int16, the default on x86-64, is {INT16_FACTOR} times as wide.")
    if any(comparison.metric.library == PORT for comparison in comparisons):
        print("Our port is the PyTorch code in Benchmarks/Performance/torch_reference, for networks that no usual library has.")
