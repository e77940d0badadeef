"""The program's commands as functions."""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import Any, Iterable, List, Mapping, Optional, Sequence, Union

from ._comparison import Comparison
from ._program import execute
from ._results import Result
from ._videos import Inputs, PathLike, Prompts, ValueRange, Videos, warn_of_guesses

#: The value of a command-line option. True stands for a flag; None and False omit the option.
#: ``vary`` also takes a mapping of settings to their levels: ``{"text-guidance": [1, 4]}``.
Option = Union[None, str, int, float, bool, "os.PathLike[str]", Sequence[Union[str, int, float]], Mapping[str, Any]]
#: Further options of a command: ``{"steps": 25, "camera": "zoom_in"}``.
Options = Mapping[str, Option]

#: Options that are repeated for several values. All others take one list with commas.
_REPEATED = {
    "--annotations",
    "--cite",
    "--latex",
    "--quote",
    "--data",
    "--exclude",
    "--include",
    "--reference",
    "--rename",
    "--row",
    "--sample",
    "--suite",
    "--suite-version",
    "--suites",
    "--variant",
    "--vary",
}


def score(
    videos: Videos,
    *,
    metrics: Optional[Sequence[str]] = None,
    reference: Optional[Videos] = None,
    prompts: Optional[Prompts] = None,
    images: Optional[PathLike] = None,
    weights: Optional[str] = None,
    baseline: Optional[str] = None,
    out: Optional[PathLike] = None,
    device: Optional[str] = None,
    value_range: Optional[ValueRange] = None,
    options: Optional[Options] = None,
    progress: bool = True,
    **more: Option,
) -> Result:
    """Scores finished videos of any model.

    Args:
        videos: a folder, file or pattern, or several; NumPy arrays or torch tensors of B×T×C×H×W (or with the channels
            last, or of single videos), as bytes, in 0…1 or in −1…1. A mapping of names to folders compares models.
            A path with fields, such as ``"out/cfg{cfg}/{sample}.mp4"``, states the factors of a sweep.
        metrics: ids or groups, such as ``["fvd", "subject_consistency"]`` or ``["vbench"]``. The usual ones by default.
        reference: real videos for FVD, FID and other metrics of sets, or a file from ``i2vbench stats build``.
        prompts: a file, a mapping of video names to prompts, or one prompt for each array.
        images: a folder of input images, matched by name.
        weights: ``"official"`` (downloaded when missing), ``"demo"``, a path, or several separated by commas.
        baseline: the variant that all others are compared with, by its name or its levels.
        out: folder for the report. By default one in ``runs/``, named after the videos.
        device: ``"cpu"`` or ``"cuda"``.
        value_range: black and white in arrays of floats, such as ``(-1, 1)``. Values beyond it are clipped. By default it
            is guessed from the values, with a warning if few of them decide.
        options: other options of ``i2vbench score``, such as ``{"limit": 10}``. They can also be keywords: ``limit=10``.

    Raises:
        I2VBenchError: with the program's own text. Videos that fail are no error; see ``Result.failures``.
    """
    with Inputs(value_range=value_range) as inputs:
        words = ["score", *inputs.videos(videos)]
        if prompts is not None:
            words += ["--prompts", inputs.prompts(prompts)]
        if out is None and inputs.identity:
            out = f"runs/arrays-{inputs.identity}"
        with Inputs(value_range=value_range) as others:
            if reference is not None:
                words += ["--reference", *others.videos(reference)]
            words += command_options(options, metrics=metrics, images=images, weights=weights, out=out, device=device)
            words += command_options(None, baseline=baseline, **more)
            result = _result(words, progress)
    warn_of_guesses(result.notes)
    return result


def run(
    suite: str,
    data: Optional[PathLike] = None,
    *,
    generator: Optional[str] = None,
    metrics: Optional[Sequence[str]] = None,
    weights: Optional[str] = None,
    seeds: Optional[Sequence[int]] = None,
    limit: Optional[int] = None,
    skip: Optional[int] = None,
    out: Optional[PathLike] = None,
    device: Optional[str] = None,
    options: Optional[Options] = None,
    progress: bool = True,
    **more: Option,
) -> Result:
    """Generates and scores the videos of one test set: :func:`sweep` for a test set instead of a plan.

    Args:
        suite: a folder, a table, or an id of ``i2vbench list test-sets``, such as ``"i2v-bench"`` or ``"demo"``.
        data: the folder with the files of a dataset or a table.
        generator: an id of ``i2vbench list models``.
        limit: most samples; a random choice in which the categories keep their proportions.
        skip: leaves out the samples that a ``limit`` of this number selects.
        options: other options of ``i2vbench sweep``, such as ``{"steps": 25}``. ``{"ablate": True}`` adds the paper's ablation.

    The other arguments are those of :func:`score`.
    """
    given = {**(options or {}), **more}
    if given.pop("ablate", False):
        given["rows"] = "paper"
    words = command_options(
        given, model=generator, metrics=metrics, weights=weights, seeds=seeds, limit=limit, skip=skip, out=out, device=device
    )
    output, is_complete = execute(["sweep", *_test_set(suite, data), *words, "--json"], progress=progress)
    return Result(json.loads(output)[0], is_complete)


def _test_set(suite: str, data: Optional[PathLike]) -> Sequence[str]:
    if data is None:
        return [suite]
    # ``"folder"`` is the id of every test set that consists of the user's own files.
    return [os.fspath(data)] if suite == "folder" else [suite, "--data", os.fspath(data)]


def ablate(
    suite: str,
    data: Optional[PathLike] = None,
    *,
    variants: Optional[Sequence[str]] = None,
    options: Optional[Options] = None,
    progress: bool = True,
    **more: Option,
) -> Result:
    """Generates and scores a test set with components of ConsistI2V switched off.

    Args:
        variants: the components that each variant lacks, such as ``["full", "FrameInit", "FrameInit+T.Cond"]``. By
            default the four variants of the paper.
        options: other options of ``i2vbench ablate``. They can also be keywords, such as ``metrics=["fvd"], limit=8``.

    The other arguments are those of :func:`run`.
    """
    words = ["ablate", *_test_set(suite, data)]
    return _result(words + command_options(options, rows=variants, **more), progress)


def generate(
    image: Any,
    prompt: Optional[str],
    output: PathLike,
    *,
    generator: Optional[str] = None,
    weights: Optional[str] = None,
    seed: int = 0,
    negative_prompt: Optional[str] = None,
    device: Optional[str] = None,
    options: Optional[Options] = None,
    progress: bool = True,
    **more: Option,
) -> Path:
    """Makes a video from an image and a prompt, and returns its path.

    Args:
        image: a path, or an image of Pillow.
        output: ``.mp4`` (H.264), ``.mkv`` (lossless) or a folder for PNG files.
        options: other options of ``i2vbench generate``, such as ``{"steps": 25, "camera": "zoom_in"}``.
    """
    with Inputs() as inputs:
        words = ["generate", "--image", inputs.image(image), "--output", os.fspath(output), "--seed", str(seed)]
        words += command_options(
            options, prompt=prompt, generator=generator, weights=weights, negative_prompt=negative_prompt, device=device
        )
        execute(words + command_options(None, **more), progress=progress)
    return Path(output)


def compare(
    first: Union[PathLike, Result],
    second: Union[PathLike, Result, None] = None,
    *,
    system: Optional[str] = None,
    baseline: Optional[str] = None,
    margin: Optional[str] = None,
    fail_if_worse: bool = False,
    metrics: Optional[Sequence[str]] = None,
    allow: Optional[Sequence[str]] = None,
) -> Comparison:
    """Tests whether two experiments over the same samples differ.

    Args:
        first: a folder of results, or what :func:`score` and :func:`run` return.
        second: the baseline's run; None if ``system`` and ``baseline`` are both in the first.
        system: the variant to test, where its name is not that of ``baseline``.
        margin: differences up to this size count as equivalent, such as ``"1%"``; see ``i2vbench compare --help``.
        fail_if_worse: whether to decide if the first is no worse than the margin. The answer is ``Comparison.outcome``;
            nothing is raised.
        metrics: those that ``fail_if_worse`` checks; by default all of the baseline's.
        allow: differences and defects that need not keep the first from passing, such as ``["length", "motion"]``.
    """
    words = ["compare", _folder(first), _folder(first if second is None else second), "--json"]
    words += command_options(system=system, baseline=baseline, margin=margin, fail_if_worse=fail_if_worse, metrics=metrics)
    words += command_options(allow=allow)
    return Comparison(json.loads(execute(words)[0]))


def report(
    *runs: Union[PathLike, Result],
    out: PathLike,
    formats: Optional[Sequence[str]] = None,
    bundle: bool = False,
    options: Optional[Options] = None,
) -> Path:
    """Writes the report of one or several experiments again, and returns ``out``: a folder, or a file such as ``results.md``.

    Args:
        formats: ``markdown``, ``html``, ``latex``, ``csv``, ``json``, ``tables``, ``vbench`` and ``npz``; all by default.
        bundle: whether to copy the videos and the database beside the page, so that it can be sent.
    """
    execute(["report", *map(_folder, runs), *command_options(options, out=out, formats=formats, bundle=bundle)])
    return Path(out)


def table(
    *runs: Union[PathLike, Result],
    name: str = "main",
    format: str = "markdown",
    variants: Optional[Sequence[str]] = None,
    suites: Optional[Sequence[str]] = None,
    rename: Optional[Mapping[str, str]] = None,
    **options: Option,
) -> str:
    """One table as text, exactly as ``report --table`` prints it.

    Args:
        format: ``markdown``, ``latex``, ``html``, ``csv`` or ``json``.
        rename: new names of variants, models, factors, metrics, test sets and categories, by their usual ones.
        options: those of ``report``, such as ``metrics=["fvd"]``, ``style="plain"``, ``cite={"SEINE": "seine"}`` and
            ``quote=["SEINE:fvd=306.5"]``.
    """
    renamings = [f"{old}={new}" for old, new in (rename or {}).items()]
    words = command_options(options, table=name, formats=format, variant=variants, suite=suites, rename=renamings)
    output, _ = execute(["report", *map(_folder, runs), *words])
    return output


def _folder(run: Union[PathLike, Result]) -> str:
    if not isinstance(run, Result):
        return os.fspath(run)
    # A loaded run need not be the latest one of its folder.
    return str(run._record.get("run") or run.folder)


def _result(words: Sequence[str], progress: bool) -> Result:
    output, is_complete = execute([*words, "--json"], progress=progress)
    return Result(json.loads(output), is_complete)


def command_options(more: Optional[Options] = None, **options: Any) -> List[str]:
    """``metrics=["a", "b"]`` as ``--metrics a,b``, True as an option without a value; nothing for None and False."""
    words: List[str] = []
    for name, value in {**options, **(more or {})}.items():
        if value is None or value is False:
            continue
        option = "--" + name.replace("_", "-")
        if value is True:
            words.append(option)
            continue
        if option in ("--cite", "--latex") and isinstance(value, Mapping):
            value = [f"{subject}={text}" for subject, text in value.items()]
        if option == "--vary" and isinstance(value, Mapping):
            value = [_factor(setting, levels) for setting, levels in value.items()]
        items = [str(item) for item in value] if isinstance(value, Sequence) and not isinstance(value, str) else [str(value)]
        for item in items if option in _REPEATED else [",".join(items)]:
            words += [option, item]
    return words


def _factor(setting: str, levels: Any) -> str:
    """``text-guidance=1,4``, as ``--vary`` takes it."""
    if isinstance(levels, (str, os.PathLike)) or not isinstance(levels, Iterable):
        levels = [levels]
    texts = [str(level).lower() if isinstance(level, bool) else str(level) for level in levels]
    return setting + "=" + ",".join(text.replace(",", "\\,") for text in texts)
