"""Prints tables as text and, for notebooks, as HTML."""

from __future__ import annotations

import html
from collections.abc import Sequence


def as_text(header: Sequence[str], rows: Sequence[Sequence[str]], remarks: Sequence[str] = ()) -> str:
    """A table whose first column is aligned left and the others right, followed by the remarks."""
    widths = [max(len(row[column]) for row in [header, *rows]) for column in range(len(header))]
    lines = [
        "  ".join([row[0].ljust(widths[0]), *(cell.rjust(width) for cell, width in zip(row[1:], widths[1:]))])
        for row in [header, *rows]
    ]
    return "\n".join([*lines, *remarks])


def as_html(header: Sequence[str], rows: Sequence[Sequence[str]], remarks: Sequence[str] = ()) -> str:
    head = "".join(f"<th>{html.escape(cell)}</th>" for cell in header)
    body = "".join("<tr>" + "".join(f"<td>{html.escape(cell)}</td>" for cell in row) + "</tr>" for row in rows)
    notes = "".join(f"<li>{html.escape(remark)}</li>" for remark in remarks)
    table = f"<table><thead><tr>{head}</tr></thead><tbody>{body}</tbody></table>"
    return table + (f"<ul>{notes}</ul>" if notes else "")


def decimals_to_separate(numbers: Sequence[float], at_least: int) -> int:
    """The fewest decimals, from ``at_least`` to six, at which different numbers also look different."""
    decimals = at_least
    while decimals < 6 and len({round(number, decimals) for number in numbers}) < len(set(numbers)):
        decimals += 1
    return decimals


def scale_remark(scales: Sequence[float]) -> list[str]:
    """Warns that printed numbers differ from the attributes, if they do."""
    if all(scale == 1 for scale in scales):
        return []
    return ["Scaled as in reports (95.14); attributes and data frames are unscaled (0.9514)."]
