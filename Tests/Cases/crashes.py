#!/usr/bin/env python3
"""No command may crash or hang: odd numbers for every option of every command, and every kind of video in every reader of results.

Usage: crashes.py PROGRAM [--seed N] [--values N]. Needs NumPy and Pillow. Any exit code is accepted, but no signal.
"""

import argparse
import json
import os
import random
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

import numpy as np
from PIL import Image

ODD = ["0", "-1", "nan", "inf", "1e-300", "1e300", "4294967297", "9223372036854775807", "-9223372036854775808"]
ODD += ["18446744073709551615", "1e308%"]
SMALL = "--weights demo --steps 1 --frames 2 --width 16 --height 16"
PLANNED = f"images {SMALL} --metrics flicker"

#: For each command with numeric options, a command line that works, or that fails without using the network.
COMMANDS = {
    "score": "npy --reference gif --metrics psnr,flicker",
    "compare": "scored-npy scored-gif --fail-if-worse",
    "stats build": "npy --for fid --weights demo --output stats.npz",
    "study create": "both --samples 2 --raters 2 --ratings 2 --checks 1 --out runs/study",
    "study serve": "study --port 0 --stop-after 0.01",
    "generate": f"--image images/a.png --prompt box {SMALL} --output made.mp4",
    "ablate": f"{PLANNED} --dry-run",
    "import": "npy npy --suite images --out runs/imported",
    "import-scores": "rated.csv --suite npy --out runs/rated",
    "report": "both --formats markdown",
    "view": "both --port 0 --stop-after 0.01",
    "suite check": "ucf-101 --data images",
    "suite export": "images --output runs/inputs",
    "suite prepare": "ucf-101 --data images --output runs/list.json",
    "demo render": "--count 1 --category balls --frames 2 --out runs/clips",
    "demo validate": "--metrics flicker --videos npy --frames 2 --clips 1",
    "sweep": PLANNED,
    "merge": "plan.yaml",
    "slurm submit": "plan.yaml --array 2 --dry-run",
    "slurm status": "plan.yaml",
    "weights check": "--quick --offline --weights demo",
    "cache prune": "--store both/store.sqlite --max-size 1G",
    "extract": "--network dino_vitb16 --weights demo --input none.safetensors --output runs/out.safetensors",
}

#: Options whose values are names, paths or texts.
NOT_NUMERIC = set(
    shlex.split("""
    allow align annotations baseline bold camera categories category config contact-sheet data depth device exclude first-frame
    first-frame-weights for form format formats frameinit-filter generator generator-weights image image-fit images include
    initialization input layout-video listen lower match metrics mirror negative-prompt network noise out output precision preset
    prompt prompts protocol questions real reference reference-fit row rows sampler save-first-frame save-layout save-to size split
    store suite suite-version suites system systems until-decided videos weights
    """)
)


class Program:
    def __init__(self, path):
        self.path = os.path.abspath(path)
        self.tried = 0
        self.succeeded = 0
        self.crashes = []

    def run(self, words):
        self.tried += 1
        environment = os.environ | {"HF_HUB_OFFLINE": "1", "SWIFT_BACKTRACE": "enable=no"}
        try:
            result = subprocess.run([self.path, *words], check=False, capture_output=True, env=environment, timeout=120)
            status = result.returncode
        except subprocess.TimeoutExpired:
            status = -9
        self.succeeded += status == 0
        if status < 0:
            self.crashes.append(words)
            print(f"signal {-status}: {' '.join(words)}", flush=True)
        return status

    def numeric_options(self):
        """The options of each command, from the program itself, so that new ones are tried too."""

        def walk(command, names):
            options = [argument for argument in command.get("arguments", []) if argument["kind"] == "option"]
            yield " ".join(names), sorted({option["preferredName"]["name"] for option in options} - NOT_NUMERIC)
            for subcommand in command.get("subcommands", []):
                yield from walk(subcommand, [*names, subcommand["commandName"]])

        description = subprocess.run([self.path, "--experimental-dump-help"], capture_output=True, check=True).stdout
        return {name: options for name, options in walk(json.loads(description)["command"], []) if options}


def draw(program):
    """Three videos in each format, and the kinds of their folders."""
    generator = np.random.default_rng(0)
    savers = {
        "npy": lambda frames, path: np.save(path, frames),
        "npz": lambda frames, path: np.savez(path, frames=frames / np.float32(255)),
    }
    for kind in ("gif", "webp", "png"):
        savers[kind] = lambda frames, path: Image.fromarray(frames[0]).save(
            path, save_all=True, append_images=[Image.fromarray(frame) for frame in frames[1:]], duration=0
        )
    for folder in ("images", "frames", "mp4", "mkv", *savers):
        os.mkdir(folder)
    for name in "abc":
        frames = generator.integers(0, 255, (4, 32, 32, 3), dtype="uint8")
        Image.fromarray(frames[0]).save(f"images/{name}.png")
        for kind, save in savers.items():
            save(frames, f"{kind}/{name}.{kind}")
        for output in (f"mp4/{name}.mp4", f"mkv/{name}.mkv", f"frames/{name}"):
            program.run(f"generate --generator still --image images/{name}.png --width 32 --height 32 -o {output}".split())
    return ["mp4", "mkv", "frames", *savers]


def read_results(program, kinds):
    for kind in kinds:
        rows = [{"video_path": f"{kind}/{name}", "video_results": 0.9} for name in sorted(os.listdir(kind))]
        Path("vbench.json").write_text(json.dumps({"subject_consistency": [0.9, rows]}))
        program.run(f"import-scores vbench.json --suite folder --data {kind} --out imported-{kind}".split())
        program.run(f"import {kind} {kind} --suite folder --data images --out systems".split())
        program.run(f"score {kind} --metrics flicker --out scored-{kind}".split())
        for results in (f"imported-{kind}", f"scored-{kind}"):
            for line in ("show {}", "runs {}", "report {} --bundle", "compare {} scored-mp4", "study create {}"):
                program.run(line.format(results).split())


def try_options(program, draws, count):
    Path("plan.yaml").write_text("{test_sets: [images], models: [consisti2v], metrics: [flicker], weights: demo}")
    Path("rated.csv").write_text("video,quality\na.npy,1\n")
    assert program.run(shlex.split("score npy gif --metrics flicker --out both")) == 0
    assert program.run(shlex.split("study create both --samples 2 --raters 2 --ratings 2 --checks 0 --out study")) == 0
    for command, options in program.numeric_options().items():
        assert command in COMMANDS, f"{command} has the options {options}; add a command line for it"
        for option in options:
            words = COMMANDS[command].split()
            if f"--{option}" in words:
                place = words.index(f"--{option}")
                del words[place : place + 2]
            for value in draws.sample(ODD, min(count, len(ODD))):
                program.run([*command.split(), *words, f"--{option}={value}"])
                subprocess.run(["rm", "-rf", "runs"], check=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Program)
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--values", type=int, default=2, help=f"for each option, of {len(ODD)}")
    arguments = parser.parse_args()
    program = arguments.program
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        read_results(program, draw(program))
        try_options(program, random.Random(arguments.seed), arguments.values)
    print(f"{len(program.crashes)} of {program.tried} commands crashed ({program.succeeded} succeeded)")
    # Commands that all fail early would prove nothing.
    sys.exit(bool(program.crashes) or program.succeeded < 80)


if __name__ == "__main__":
    main()
