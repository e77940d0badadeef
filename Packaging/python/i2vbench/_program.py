"""Runs the program that this package installs."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import threading
from collections import deque
from importlib import metadata
from typing import IO, Deque, List, Sequence, Tuple

from ._progress import Progress


class I2VBenchError(RuntimeError):
    """The program refused or failed; the text is its own.

    ``exit_code`` is 1 for a failure, 64 for a wrong call, 65 for bad data and 69 for missing weights.
    """

    def __init__(self, message: str, exit_code: int) -> None:
        super().__init__(message)
        self.exit_code = exit_code


def version() -> str:
    """The version of this package and its program."""
    return metadata.version("i2vbench")


def program() -> str:
    """The path of the program: what ``I2VBENCH_PROGRAM`` names, or the one that was installed with this package."""
    chosen = os.environ.get("I2VBENCH_PROGRAM")
    if chosen:
        return chosen
    for file in metadata.files("i2vbench") or []:
        if file.parts[-2:] == ("bin", "i2vbench"):
            return os.path.realpath(str(file.locate()))
    raise I2VBenchError("this package was installed without its program; install the wheel again", 69)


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
    if status not in (0, 2):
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
