"""Runs i2vbench with its messages in a log, and shows one line for each step."""

import shlex
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path


@contextmanager
def step(title: str) -> Iterator[None]:
    """Prints a line in the form of scripts/stage.sh."""
    print(f"{title} ... ", end="", file=sys.stderr, flush=True)
    start = time.monotonic()
    outcome = "FAILED"
    try:
        yield
        minutes, seconds = divmod(round(time.monotonic() - start), 60)
        outcome = f"done in {minutes}:{seconds:02}"
    finally:
        print(outcome, file=sys.stderr)


@dataclass(frozen=True)
class Program:
    path: Path
    log: Path

    def run(self, title: str, arguments: Sequence[object], tolerated: Sequence[int] = ()) -> str:
        """Returns the standard output. An exit code that is not tolerated ends the check."""
        command = [str(word) for word in [self.path, *arguments]]
        with step(title), self.log.open("a") as log:
            print(f"$ {shlex.join(command)}", file=log, flush=True)
            result = subprocess.run(command, stdout=subprocess.PIPE, stderr=log, text=True, check=False)
            if result.returncode not in (0, *tolerated):
                last_lines = "\n".join(self.log.read_text().splitlines()[-6:])
                sys.exit(f"{last_lines}\ni2vbench failed with exit code {result.returncode}. Log: {self.log}")
        return result.stdout
