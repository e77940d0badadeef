"""Reads the folders of ``i2vbench report --bundle``. Those of earlier versions have no database."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

_SUMMARY = "bundle.json"


def read_bundle(folder: Path) -> dict[str, dict[str, Any]]:
    """What ``i2vbench show --summary`` would print, by test set. Empty if the folder is no bundle."""
    if (folder / "store.sqlite").exists() or not (folder / _SUMMARY).is_file():
        return {}
    folder = folder.resolve()
    summary = _read(folder / _SUMMARY)
    if "suite_name" in summary:
        report = folder / "report.json"
        return {summary["suite_name"]: {**_read(report), **summary, "report": str(report), "run": str(folder), "bundle": True}}

    statuses = summary.get("suite_statuses", [])
    return {
        entry["suite"]: {**record, "suite_statuses": statuses}
        for entry in statuses
        for record in read_bundle(folder / entry["folder"]).values()
    }


def _read(file: Path) -> dict[str, Any]:
    return dict(json.loads(file.read_text(encoding="utf-8")))
