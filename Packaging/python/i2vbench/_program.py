"""Finds and runs the ``i2vbench`` executable."""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import threading
from collections import deque
from importlib import metadata
from pathlib import Path
from typing import IO, Deque, List, Optional, Sequence, Tuple

from ._progress import Progress


class I2VBenchError(RuntimeError):
    """The program refused or failed; the text is its own.

    ``exit_code`` is 1 for a failure, 64 for a wrong call, 65 for bad data and 69 for missing weights.
    """

    def __init__(self, message: str, exit_code: int) -> None:
        super().__init__(message)
        self.exit_code = exit_code


def version() -> str:
    """The version of this package. In a checkout, that of the executable."""
    installed = _distribution()
    if installed is not None:
        return installed.version
    # Such as "0.2.0 (6d212d4f3a)".
    return execute(["--version"], progress=False)[0].split()[0]


def program() -> str:
    """The path of the executable.

    It is the first of: ``I2VBENCH_PROGRAM``; the one installed with this package, or the newest build of the checkout that
    the package is imported from; ``i2vbench`` on the ``PATH``.
    """
    chosen = os.environ.get("I2VBENCH_PROGRAM")
    if chosen:
        if shutil.which(chosen) is None:
            raise I2VBenchError(f"I2VBENCH_PROGRAM is {chosen}, which is not an executable file; correct or unset it", 69)
        return chosen
    found = _installed_program() or _built_program() or shutil.which("i2vbench")
    if found is None:
        raise I2VBenchError(
            "the i2vbench executable was not found; build it with `make program` in the checkout, put it on the PATH, "
            "or set I2VBENCH_PROGRAM to its path",
            69,
        )
    return found


def _checkout() -> Optional[Path]:
    """The root of the repository, if this package is imported from its ``Packaging/python``."""
    package = Path(__file__).resolve().parent
    root = package.parent.parent.parent
    return root if package == root / "Packaging/python/i2vbench" and (root / "Package.swift").exists() else None


def _distribution() -> Optional[metadata.Distribution]:
    """The installed wheel. A checkout ignores it, since it may be of another version."""
    try:
        return metadata.distribution("i2vbench") if _checkout() is None else None
    except metadata.PackageNotFoundError:
        return None


def _installed_program() -> Optional[str]:
    installed = _distribution()
    for file in (installed.files if installed is not None else None) or []:
        if file.parts[-2:] == ("bin", "i2vbench"):
            return os.path.realpath(str(file.locate()))
    return None


def _built_program() -> Optional[str]:
    root = _checkout()
    if root is None:
        return None
    builds = [root / ".build" / configuration / "i2vbench" for configuration in ("release", "debug")]
    newest = max((build for build in builds if build.is_file()), key=os.path.getmtime, default=None)
    return None if newest is None else str(newest)


def start(arguments: Sequence[str], stdin: int = subprocess.DEVNULL) -> subprocess.Popen[str]:
    """Starts the program. Ctrl-C in a terminal reaches this process alone, which decides how the program ends."""
    return subprocess.Popen(
        [program(), *arguments],
        stdin=stdin,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        encoding="utf-8",
        errors="replace",
        start_new_session=True,
        env={**os.environ, "I2VBENCH_MESSAGES": "json", "I2VBENCH_PROGRESS_SECONDS": "0.5"},
    )


def execute(arguments: Sequence[str], *, progress: bool = True) -> Tuple[str, bool]:
    """Runs the program and returns what it prints, and whether everything could be used.

    Some failed samples are no error; the result names them. Ctrl-C stops after the video in hand, a second one at once.
    """
    process = start(arguments)
    assert process.stdout is not None and process.stderr is not None
    messages = Messages()
    display = Progress(progress)
    reader = threading.Thread(target=messages.read, args=(process.stderr, display), daemon=True)
    reader.start()
    try:
        output = process.stdout.read()
        status = process.wait()
    except BaseException:
        _stop(process)
        raise
    finally:
        reader.join(timeout=5)
        display.close()
        process.stdout.close()
        process.stderr.close()
    # 3 and 4 are outcomes of `compare --fail-if-worse`.
    if status not in (0, 2, 3, 4):
        raise I2VBenchError(messages.error, status)
    return output, status == 0


def _stop(process: subprocess.Popen[str]) -> None:
    process.send_signal(signal.SIGINT)
    try:
        process.wait()
    except KeyboardInterrupt:
        process.send_signal(signal.SIGINT)
        process.wait()


class Messages:
    """What the program writes to standard error: records of progress and errors, and notes as plain text."""

    def __init__(self) -> None:
        self._errors: List[str] = []
        # Enough to explain a crash; a training loop may go on for weeks.
        self._notes: Deque[str] = deque(maxlen=5)

    def read(self, lines: IO[str], display: Progress) -> None:
        """Shows everything but errors, which the caller gets as an exception."""
        for line in lines:
            # A library may have left its line unfinished.
            note, _, fields = line.rstrip("\n").partition("\x1e")
            try:
                record = json.loads(fields)
                if record["kind"] == "progress":
                    display.advance(record["text"], record["done"], record["total"])
                else:
                    self._errors.append(record["text"])
            except (ValueError, KeyError, TypeError):
                note += fields
            if note:
                self._notes.append(note)
                display.note(note)

    @property
    def error(self) -> str:
        """The program's errors, or its last notes if it ended without one."""
        return "\n".join(self._errors or self._notes) or "the program ended without a message"
