#!/usr/bin/env python3
"""Runs the examples of the manual that need no download.

Three kinds of code block take part, marked after the name of their language:

    ```yaml file=plan.yaml    is written to that file
    ```sh tested              is run by bash, and every command in it must succeed
    ```python tested          is run by Python, with the package of this checkout

A block marked `sh tested-with-diffusers` is left to Tests/Adapters/diffusers_tests.py, which has that library.

In all other commands of a page, the options have to exist.

Each page starts in an empty folder, offline and with an empty home folder. Its blocks are taken in order.
A page whose examples use `--device onnx-cpu` finds ONNX Runtime installed; scripts/onnxruntime.sh fetches it once.
"""

import argparse
import functools
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
FENCE = re.compile(r"^```(?P<info>[^\n]*)\n(?P<code>.*?)^```$", re.MULTILINE | re.DOTALL)
COMMAND = re.compile(r"(?:^|`)i2vbench ((?:[a-z][a-z-]* ){1,2})([^`|#;&\n]*)", re.MULTILINE)
OPTION = re.compile(r"(?<![\w=-])--[a-z][a-z0-9-]*")
SECONDS_PER_BLOCK = 600


class ExampleError(Exception):
    """An example is marked wrongly or does not work."""


@dataclass(frozen=True)
class Example:
    line: int
    language: str
    code: str
    file: str | None
    """The file to write the code to; None for commands to run."""


def examples(page: Path) -> Iterator[Example]:
    text = page.read_text(encoding="utf-8")
    for block in FENCE.finditer(text):
        line = text.count("\n", 0, block.start()) + 1
        match block["info"].split():
            case [] | [_]:
                continue
            case ["sh", "tested-with-diffusers"] if page.resolve() == ROOT / "README.md":
                continue
            case ["sh" | "python" as language, "tested"]:
                yield Example(line, language, block["code"], file=None)
            case [language, mark] if mark.startswith("file="):
                yield Example(line, language, block["code"], file=mark.removeprefix("file="))
            case _:
                # A misspelt mark would silently turn a test off.
                expected = "'sh tested', 'python tested' or 'LANGUAGE file=NAME'"
                raise ExampleError(f"{page}:{line}: expected {expected}, found '{block['info']}'")


@functools.cache
def options(program: Path, command: str) -> set[str]:
    """The options in the help of a command; a second word may be a subcommand or an argument."""
    result = subprocess.run([program, *command.split(), "--help-hidden"], capture_output=True, text=True, check=False)
    return {"--help-hidden", *OPTION.findall(result.stdout)}


def check_options(page: Path, program: Path) -> None:
    text = page.read_text(encoding="utf-8")
    for command in COMMAND.finditer(text):
        for option in OPTION.findall(command[2]):
            if option not in options(program, command[1]):
                line = text.count("\n", 0, command.end()) + 1
                raise ExampleError(f"{page}:{line}: `i2vbench {command[1].strip()}` has no option {option}")


def environment(program: Path, scratch: Path) -> dict[str, str]:
    """Puts the program on the path and hides the user's caches and settings."""
    (scratch / "bin").mkdir()
    (scratch / "bin/i2vbench").symlink_to(program)
    (scratch / "home").mkdir()
    variables = {name: value for name, value in os.environ.items() if not name.startswith(("I2VBENCH_", "HF_", "XDG_"))}
    variables["PATH"] = f"{scratch / 'bin'}{os.pathsep}{variables['PATH']}"
    variables["HOME"] = str(scratch / "home")
    variables["HF_HUB_OFFLINE"] = "1"
    variables["I2VBENCH_PROGRAM"] = str(program)
    variables["PYTHONPATH"] = str(ROOT / "Packaging/python")
    variables["PYTHONDONTWRITEBYTECODE"] = "1"
    return variables


def install_onnx_runtime(home: Path) -> None:
    """Links ONNX Runtime into the folder where the manual installs it."""
    runtime = subprocess.check_output([ROOT / "scripts/onnxruntime.sh"], text=True).strip()
    link = home / ".local/share/i2vbench/onnxruntime"
    link.parent.mkdir(parents=True)
    link.symlink_to(runtime)


def run(example: Example, page: Path, folder: Path, variables: dict[str, str]) -> str:
    """Runs the commands of one block and returns what they printed."""
    interpreter = [sys.executable] if example.language == "python" else ["bash", "-euxo", "pipefail"]
    try:
        result = subprocess.run(
            [*interpreter, "-c", example.code],
            cwd=folder,
            env=variables,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=SECONDS_PER_BLOCK,
            check=False,
        )
    except subprocess.TimeoutExpired as error:
        raise ExampleError(f"{page}:{example.line}: not finished after {SECONDS_PER_BLOCK} s") from error
    if result.returncode != 0:
        raise ExampleError(f"{result.stdout}{page}:{example.line}: exit code {result.returncode}")
    return result.stdout


def check(page: Path, program: Path, verbose: bool) -> int:
    """Runs the examples of one page and returns the number of blocks of commands."""
    check_options(page, program)
    count = 0
    with tempfile.TemporaryDirectory() as scratch:
        variables = environment(program, Path(scratch))
        folder = Path(scratch, "work")
        folder.mkdir()
        blocks = list(examples(page))
        if any("--device onnx-cpu" in example.code for example in blocks):
            install_onnx_runtime(Path(variables["HOME"]))
        for example in blocks:
            if example.file is not None:
                (folder / example.file).write_text(example.code, encoding="utf-8")
                continue
            output = run(example, page, folder, variables)
            count += 1
            if verbose:
                print(output)
    return count


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path, help="the built i2vbench")
    parser.add_argument("pages", type=Path, nargs="*", help="default: README.md and all pages under docs/")
    parser.add_argument("--verbose", action="store_true", help="show what the examples print")
    arguments = parser.parse_intermixed_args()
    if not arguments.program.is_file():
        parser.error(f"{arguments.program} does not exist; build it with `make program`")

    failures = 0
    passed = 0
    for page in arguments.pages or [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]:
        started = time.monotonic()
        try:
            count = check(page, arguments.program.resolve(), arguments.verbose)
        except ExampleError as error:
            print(error, file=sys.stderr)
            failures += 1
            continue
        passed += count
        if count > 0:
            print(f"{page.name}: {count} passed in {time.monotonic() - started:.0f} s", flush=True)
    if failures > 0:
        sys.exit(f"pages with a failing example: {failures}")
    if passed == 0:
        sys.exit("no example is marked 'sh tested'")


if __name__ == "__main__":
    main()
