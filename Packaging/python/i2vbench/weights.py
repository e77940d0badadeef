"""The published weights of metrics and models."""

from __future__ import annotations

import json
from pathlib import Path
from typing import List, Optional, Sequence

from ._commands import command_options
from ._program import execute


def fetch(*names: str, metrics: Optional[Sequence[str]] = None, progress: bool = True) -> List[Path]:
    """Downloads weights that are not here yet, and returns where they are.

    Scoring does this by itself; call it to prepare machines without a network. Interrupted downloads resume.

    Args:
        names: files, networks or models, such as ``"clip_vit_b32"``, or ``"all"``.
        metrics: everything that these metrics need.

    Raises:
        I2VBenchError: nothing could be downloaded, or the disk is full.
    """
    words = ["weights", "fetch", *names, *command_options(metrics=metrics or None), "--json"]
    rows = json.loads(execute(words, progress=progress)[0])
    return [Path(row["path"]) for row in rows if row.get("path")]
