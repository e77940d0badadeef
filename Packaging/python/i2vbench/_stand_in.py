"""What the stand-ins for other tools share: refused and ignored arguments, folders of images, complete results."""

from __future__ import annotations

import ctypes
import functools
import json
import os
import re
import sys
import tempfile
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any, Callable, Dict, Iterable, Iterator, List, NoReturn, Optional, Sequence, Tuple, Union

from ._commands import score
from ._program import I2VBenchError, start
from ._results import Result

#: As argparse ends for a wrong call.
WRONG_CALL = 2


def refuse(reason: str) -> NoReturn:
    """Ends a call that would give another number than the tool, or none."""
    raise I2VBenchError(reason, WRONG_CALL)


def note(text: str) -> None:
    print(f"note: {text}", file=sys.stderr, flush=True)


def ignore(names: Iterable[str]) -> None:
    """Names arguments that were given and change nothing."""
    given = list(names)
    if given:
        note(f"ignored, no number depends on them: {', '.join(given)}")


def run(command: Callable[[], None]) -> NoReturn:
    """Runs a command and ends the process: 0 all well, 2 a wrong call, 1 anything else."""
    try:
        command()
    except (I2VBenchError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        sys.exit(WRONG_CALL if isinstance(error, I2VBenchError) and error.exit_code in (WRONG_CALL, 64) else 1)
    sys.exit(0)


def device(name: Any) -> Optional[str]:
    """The device for the program. ``cuda`` alone, the default of most tools, is the GPU if one can be used."""
    text = str(name)
    if text == "cuda":
        if _gpu_count() == 0:
            return None
        problem = _gpu_problem()
        if problem is not None:
            note(f"using the CPU: {problem}")
        return "cuda" if problem is None else None
    if text != "cpu" and re.fullmatch(r"cuda:(all|\d+(,\d+)*)", text) is None:
        refuse(f"unknown device {text!r}; expected cpu, cuda, cuda:N, cuda:N,M or cuda:all")
    return text


def precision(device: Optional[str]) -> Dict[str, str]:
    """The option that keeps the numbers of the replaced tool, which computes in fp32 on a CPU."""
    return {"metric_precision": "fp32"} if device in (None, "cpu") else {}


def first_gpus(wanted: int) -> str:
    """The device name for the first ``wanted`` GPUs. A note says so if this machine has fewer."""
    available = _gpu_count()
    if wanted > available:
        note(f"--ngpus {wanted}: this machine has {available}; using {available or 'the CPU'}")
    count = min(wanted, available)
    return "cuda:" + ",".join(map(str, range(count))) if count > 0 else "cpu"


@functools.lru_cache(maxsize=None)
def _gpu_problem() -> Optional[str]:
    """Why the program cannot use this machine's GPU, for example without ONNX Runtime; None if it can."""
    # Checks that scoring does not depend on may fail, such as that of the H.264 encoder.
    process = start(["doctor", "--json"])
    output, errors = process.communicate()
    if not output:
        raise I2VBenchError(f"i2vbench doctor failed: {errors.strip()}", process.returncode)
    diagnosis = json.loads(output)
    reason: Optional[str] = diagnosis["gpu"].get("reason")
    return reason


def _gpu_count() -> int:
    try:
        driver = ctypes.CDLL("libcuda.so.1")
    except OSError:
        return 0
    count = ctypes.c_int(0)
    return count.value if driver.cuInit(0) == 0 and driver.cuDeviceGetCount(ctypes.byref(count)) == 0 else 0


@contextmanager
def links(files: Sequence[Path], ending: str = ".png") -> Iterator[Path]:
    """A temporary folder of links ``00000000.png``, …: some metrics depend on the order. Errors name the files."""
    with tempfile.TemporaryDirectory(prefix="i2vbench-") as scratch:
        folder = Path(scratch) / files[0].parent.name
        folder.mkdir()
        places = {folder / f"{place:08d}{ending}": file for place, file in enumerate(files)}
        for link, file in places.items():
            link.symlink_to(file.resolve())
        try:
            yield folder
        except I2VBenchError as error:
            text = str(error)
            for link, file in places.items():
                text = text.replace(str(link), str(file))
            raise I2VBenchError(text.replace(str(folder), str(files[0].parent)), error.exit_code) from None


def scored(videos: Any, metrics: Sequence[str], **arguments: Any) -> Tuple[Result, List[Dict[str, Any]]]:
    """The result of :func:`i2vbench.score`, whose notes are printed, and the scores of all videos.

    Raises:
        I2VBenchError: also where a file could not be used, which is no error of ``score``.
    """
    with tempfile.TemporaryDirectory(prefix="i2vbench-") as folder:
        out = os.path.join(folder, "run")
        options = {**precision(arguments.get("device")), **arguments}
        result = score(videos, metrics=metrics, out=out, no_report=True, per_video=True, **options)
        if not result.is_complete or result.left_out:
            raise I2VBenchError("\n".join(_problems(result)), 1)
        for text in result.notes:
            note(text)
        return result, result.to_dict()["content"]["scores"]


def images_scored(
    images: Sequence[Path], metrics: Sequence[str], reference: Union[None, str, Sequence[Path]], **arguments: Any
) -> Result:
    """The result for a set of images. The reference is another one, or a file of statistics."""
    with ExitStack() as stack:
        videos = stack.enter_context(links(images))
        if reference is not None and not isinstance(reference, str):
            reference = str(stack.enter_context(links(reference)))
        return scored(videos, metrics, reference=reference, **arguments)[0]


def _problems(result: Result) -> List[str]:
    """What could not be used. Other lists repeat the first that says something."""
    failures = [failure.reason for failure in result.failures]
    left_out = [f"{', '.join(group.places)}: {group.reason}" for group in result.left_out]
    missing = [
        f"{metric}: {value.reason}"
        for scores in result.systems.values()
        for metric, value in scores.items()
        if value.value is None
    ]
    return failures or left_out or missing or result.notes


def number(result: Result, metric: str) -> float:
    """A metric's value, without which there is no answer."""
    value = result[metric]
    if value.value is None:
        raise I2VBenchError(f"{metric}: {value.reason}", 1)
    return float(value)
