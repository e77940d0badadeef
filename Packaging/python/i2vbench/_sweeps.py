"""Runs sweeps and loads the results of earlier experiments."""

from __future__ import annotations

import hashlib
import html
import importlib
import json
import os
import warnings
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any, Mapping  # noqa: UP035 (Python 3.8 cannot subscript the Mapping of collections.abc)

from ._bundles import read_bundle
from ._commands import Option, Options, command_options
from ._program import execute
from ._results import Result
from ._videos import PathLike


class SweepResult(Mapping[str, Result]):
    """The results of a sweep by test set, in the plan's order: ``results["ucf-101"]`` is a :class:`Result`."""

    def __init__(self, results: Sequence[Result]) -> None:
        records = [result._record for result in results]
        self._results = {record.get("suite_name") or result.folder.name: result for record, result in zip(records, results)}
        #: ``"current"``, ``"outdated"``, ``"unfinished"`` or ``"not run"`` for every suite of the plan, selected or not.
        self.statuses: dict[str, str] = {
            entry["suite"]: entry["status"] for record in records for entry in record.get("suite_statuses", [])
        }

    def __getitem__(self, suite: str) -> Result:
        if suite not in self._results:
            raise KeyError(f"{suite!r} is not a test set of this sweep; its test sets are {', '.join(self._results)}")
        return self._results[suite]

    def __iter__(self) -> Iterator[str]:
        return iter(self._results)

    def __len__(self) -> int:
        return len(self._results)

    @property
    def folder(self) -> Path:
        """The results folder, with the report of the whole sweep."""
        first = next(iter(self.values()))
        # The bundle of a sweep with one test set has no subfolder.
        is_flat = first._record.get("bundle") and not self.statuses
        return first.folder if is_flat else first.folder.parent

    def __fspath__(self) -> str:
        """Lets :func:`compare` and :func:`report` take a whole sweep."""
        return str(self.folder)

    @property
    def is_complete(self) -> bool:
        """Whether every video and metric of every test set has a value."""
        return all(result.is_complete for result in self.values())

    def to_pandas(self) -> Any:
        """:meth:`Result.to_pandas` of all test sets, with an additional column ``suite``."""
        return self._joined(Result.to_pandas)

    def per_video(self) -> Any:
        """:meth:`Result.per_video` of all test sets, with an additional column ``suite``."""
        return self._joined(Result.per_video)

    def per_frame(self) -> Any:
        """:meth:`Result.per_frame` of all test sets, with an additional column ``suite``."""
        return self._joined(Result.per_frame)

    def per_event(self) -> Any:
        """:meth:`Result.per_event` of all test sets, with an additional column ``suite``."""
        return self._joined(Result.per_event)

    def _joined(self, frame_of: Callable[[Result], Any]) -> Any:
        frames = {suite: frame_of(result) for suite, result in self.items()}
        joined = importlib.import_module("pandas").concat(frames, names=["suite"])
        return joined.reset_index(level="suite").reset_index(drop=True)

    def __repr__(self) -> str:
        return "\n\n".join([f"{suite}\n{result!r}" for suite, result in self.items()] + self._cautions())

    def _repr_html_(self) -> str:
        tables = [f"<h4>{html.escape(suite)}</h4>{result._repr_html_()}" for suite, result in self.items()]
        return "".join(tables + [f"<p>{html.escape(line)}</p>" for line in self._cautions()])

    def _cautions(self) -> list[str]:
        return [f"{suite}: {status}" for suite, status in self.statuses.items() if status != "current"]


def sweep(
    plan: PathLike | Mapping[str, Any],
    *,
    out: PathLike | None = None,
    options: Options | None = None,
    progress: bool = True,
    **more: Option,
) -> SweepResult:
    """Runs a plan of models, test sets, seeds and metrics. The same call again resumes it.

    Args:
        plan: a YAML file as described by ``i2vbench sweep --help``, ``"paper"``, or the contents of such a file as a
            mapping. A mapping is saved as ``plan-HASH.yaml`` in the working directory, so that it can be reproduced.
        out: the results folder. By default one in ``runs/``, named after the plan.
        options: other options of ``i2vbench sweep``. They can also be keywords, such as ``limit=8, weights="demo"``.

    Raises:
        I2VBenchError: with all problems of the plan. Videos that fail are no error; see ``Result.failures``.
    """
    words = command_options(options, out=out, **more)
    for option in ("--dry-run", "--print-plan", "--shard"):
        if option in words:
            raise ValueError(f"{option} produces no results to return; run `i2vbench sweep {option}` in a shell")
    if isinstance(plan, Mapping):
        plan = _saved(plan)
    output, is_complete = execute(["sweep", *words, "--json", "--", os.fspath(plan)], progress=progress)
    results = [Result(record) for record in json.loads(output)]
    if not is_complete:
        # The exit code covers all suites; the database knows which of them is incomplete.
        for result in results:
            result.is_complete = _load(result.reference).is_complete
    return SweepResult(results)


def _saved(plan: Mapping[str, Any]) -> Path:
    """The plan as a file in the working directory, to which its paths are relative. JSON is valid YAML."""

    def plain(value: Any) -> Any:
        return os.fspath(value) if isinstance(value, os.PathLike) else list(value)

    # With a fixed name, an extended plan resumes in the same results folder.
    text = json.dumps({"name": "plan", **plan}, indent=2, ensure_ascii=False, default=plain)
    path = Path(f"plan-{hashlib.sha256(text.encode()).hexdigest()[:8]}.yaml")
    path.write_text(text + "\n", encoding="utf-8")
    return path


def load(run: PathLike, *, suite: str | None = None) -> Result:
    """Loads the results of an earlier experiment. Nothing is computed or changed.

    Args:
        run: a results folder, for its latest run; a bundle; or ``"FOLDER@N"`` as listed by ``i2vbench runs``.
        suite: which test set to load from a sweep that has several. :func:`load_sweep` loads all of them.

    Raises:
        I2VBenchError: if the folder has no results.
    """
    bundle = read_bundle(Path(run))
    if not bundle and suite is None and not (Path(run) / "store.sqlite").exists():
        # A run's number or the report folder of one suite, which the program resolves.
        return _load(os.fspath(run))
    runs = bundle or _current_runs(run)
    if suite is not None and suite not in runs:
        raise KeyError(f"{suite!r} is not a test set of {run}; its test sets are {', '.join(runs) or 'none'}")
    if suite is None and len(runs) > 1:
        raise ValueError(f"{run} has the test sets {', '.join(runs)}; choose one with suite=, or use load_sweep()")
    if bundle:
        return _result(bundle[suite or next(iter(bundle))])
    return _load(os.fspath(run)) if suite is None else _load(runs[suite]["reference"], runs[suite])


def load_sweep(folder: PathLike) -> SweepResult:
    """Loads the latest results of every test set in the results folder of a sweep, or in its bundle."""
    bundle = read_bundle(Path(folder))
    if bundle:
        return SweepResult([_result(record) for record in bundle.values()])
    runs = _current_runs(folder)
    if not runs:
        raise ValueError(f"{folder} does not contain a sweep; use load()")
    return SweepResult([_load(run["reference"], run) for run in runs.values()])


def _current_runs(folder: PathLike) -> dict[str, dict[str, Any]]:
    """The run of each test set of the last experiment, by name. Empty if the folder is not that of a sweep."""
    runs = json.loads(execute(["runs", "--json", "--", os.path.abspath(folder)], progress=False)[0])
    runs.sort(key=lambda run: run.get("position", 0))
    return {run["name"]: run for run in runs if run.get("suite_status") and run.get("report_folder")}


def _load(reference: str, listed: Mapping[str, Any] | None = None) -> Result:
    """Loads a run. ``listed`` is its entry in ``i2vbench runs``, which knows the other test sets and unmerged shards."""
    # The program would take a folder that is named like a number for the number of a run.
    output, _ = execute(["show", "--summary", "--without-tests", "--", os.path.abspath(reference)], progress=False)
    record = json.loads(output)
    if listed is not None:
        record.update({key: listed[key] for key in ("suite_status", "suite_statuses")})
    return _result(record, stacklevel=4, has_tests=False)


def _result(record: Mapping[str, Any], stacklevel: int = 3, has_tests: bool = True) -> Result:
    is_outdated = record.get("suite_status") == "outdated"
    if is_outdated:
        warnings.warn(f"the results of {record['suite_name']} are outdated; run its plan again", stacklevel=stacklevel)
    return Result(record, is_complete=record["state"] == "finished" and not is_outdated, has_tests=has_tests)
