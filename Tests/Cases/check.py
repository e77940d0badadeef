#!/usr/bin/env python3
"""Scores realistic inputs and prints expected and found values side by side.

Usage: check.py PROGRAM INPUTS

INPUTS is a folder of drawn inputs; `run.sh` draws them and calls this. Results are read from a copy of each run's store file alone, so that a run
which leaves something beside that file fails, too. Needs Pillow.
"""

import shutil
import sqlite3
import subprocess
import sys
import tempfile
from pathlib import Path

from PIL import Image

TOYS = [0.994511, 0.992532, 0.991064, 0.990107]
FLICKERING = "temporal_flickering"


class Run:
    """One command, and what its store holds."""

    def __init__(self, program, arguments, folder):
        self.result = subprocess.run([program, *arguments, "--out", folder], capture_output=True, text=True)
        self.text = self.result.stdout + self.result.stderr
        self.rows, self.sets, self.prompts, self.images, self.frames = [], {}, {}, {}, []
        store = Path(folder) / "store.sqlite"
        if store.exists():
            self.read(store)

    def read(self, store):
        with tempfile.TemporaryDirectory() as alone:
            copy = shutil.copy(store, alone)
            database = sqlite3.connect(copy)
            database.row_factory = sqlite3.Row
            if not database.execute("SELECT 1 FROM sqlite_schema WHERE name = 'scores_long'").fetchone():
                sys.exit(f"{store}: a copy of this file alone holds no results")
            self.rows = [dict(row) for row in database.execute("SELECT * FROM scores_long ORDER BY run, sample, metric")]
            self.prompts = dict(database.execute("SELECT name, prompt FROM sample"))
            self.frames = [row[0] for row in database.execute("SELECT frames FROM video")]
            self.images = dict(database.execute("SELECT name, image_sha256 FROM sample"))
            self.sets = {row["metric"]: dict(row) for row in database.execute("SELECT * FROM set_values")}
            database.close()

    def values(self, metric=FLICKERING):
        return [row["value"] for row in self.rows if row["metric"] == metric and row["value"] is not None]

    def categories(self):
        return sorted({row["category"] for row in self.rows})


class Report:
    """Prints a line for every expectation and counts those that are not met."""

    def __init__(self):
        self.failed = self.passed = 0

    def expect(self, case, what, expected, found, holds=None):
        holds = expected == found if holds is None else holds
        self.passed, self.failed = self.passed + holds, self.failed + (not holds)
        print(f"{'ok  ' if holds else 'FAIL'} {case:24} {what:34} expected {expected}, found {found}")

    def values(self, case, expected, found):
        close = len(expected) == len(found) and all(abs(a - b) < 1e-6 for a, b in zip(sorted(expected), sorted(found)))
        self.expect(case, FLICKERING, expected, [round(value, 6) for value in found], close)

    def says(self, case, words, text):
        """One of the alternatives of each word has to be in the text."""
        lowered = text.lower()
        missing = [word for word in words if not any(choice in lowered for choice in word.split("|"))]
        self.expect(case, "says " + ", ".join(words), "all", f"without {missing}" if missing else "all", not missing)


def main(program, inputs):
    program, inputs = str(Path(program).resolve()), Path(inputs).resolve()
    scratch = Path(tempfile.mkdtemp(prefix="cases-"))
    report = Report()

    def score(name, *arguments, metrics=FLICKERING, folder=None):
        out = folder or name.replace("/", "-")
        return Run(program, ["score", str(inputs / name), "--metrics", metrics, *arguments], str(scratch / out))

    for name in ("webp", "apng"):
        report.values(name, TOYS[:3], score(name).values())
    combined = score("combine", "--weights", "demo")
    report.expect("combine", "videos", "1, or 2 with a warning", len(combined.values()),
                  len(combined.values()) == 1 or (len(combined.values()) == 2 and "same frames" in combined.text))
    report.expect("combine", "flickering", 0.9908, round(combined.values()[0], 4) if combined.values() else None)
    without_images = score("combine", "--weights", "demo", metrics="isim")
    report.says("combine", ["no input image"], without_images.text)

    cut = score("cut.mp4")
    report.values("cut.mp4", [0.991003], cut.values())
    report.expect("cut.mp4", "frames", [18], cut.frames)
    report.says("cut.mp4", ["declares another number of frames"], cut.text)
    report.values("gray16", [0.939216], score("gray16").values())
    hlg = score("hlg.mp4")
    report.expect("hlg.mp4", "values", 1, len(hlg.values()))
    report.says("hlg.mp4", ["hlg", "tone"], hlg.text)

    compared = score("generated", "--reference", str(inputs / "real"), "--weights", "demo", metrics="fid,fvd")
    for metric in ("fid@inception-2015", "fvd@i3d-tats"):
        value = compared.sets.get(metric, {}).get("value")
        report.expect("generated, real", metric, "above 0", value, value is not None and value > 0)
    planned = score("generated", "--reference", str(inputs / "real"), "--weights", "demo", "--dry-run", metrics="fid")
    report.says("generated, real", ["8 real videos of the samples", "to 448×256"], planned.text)

    compared = score("generated", "--reference", str(inputs / "hlg.mp4"), str(inputs / "cut.mp4"), "--weights", "demo",
                     metrics="fid")
    report.says("generated, hlg.mp4", ["reference videos, 1 of 2: hdr"], compared.text)

    tree = score("tree")
    report.expect("tree", "videos", 3, len(tree.values()))
    report.expect("tree", "categories", ["cat", "dog", "extra"], tree.categories())
    report.expect("deep", "videos", 1, len(score("deep").values()))

    lines = score("lines")
    report.expect("lines", "videos", 3, len(lines.values()))
    prompts = (inputs / "lines/prompts.txt").read_text().splitlines()
    report.expect("lines", "prompts", prompts, [lines.prompts[name] for name in sorted(lines.prompts)] if lines.rows else [])
    for name in ("hub", "hub/train"):
        hub = score(name)
        report.expect(name, "videos", 1, len(hub.values()))
        report.expect(name, "prompt", ['first line\nsecond, with "quotes"'], list(hub.prompts.values()) if hub.rows else [])
        report.expect(name, "has an input image", [True], [bool(image) for image in hub.images.values()] if hub.rows else [])

    for name, expected in (("bthwc_u8", TOYS), ("btchw_01", TOYS), ("tchw_11", TOYS[:1])):
        report.values(f"arrays/{name}", expected, score(f"arrays/{name}.npy").values())
    images = score("images-only.npz", "--reference", str(inputs / "images-only.npz"), "--weights", "demo",
                   metrics=f"{FLICKERING},fid")
    report.expect("images-only.npz", "flickering", [], images.values())
    report.expect("images-only.npz", "vectors of FID", 64, images.sets["fid@inception-2015"]["count"])

    vfr = score("vfr.webm")
    # The 29 steps between its stored frames give 0.991075. Held frames make them 57, with the same sum of changes.
    report.values("vfr.webm", [1 - (1 - 0.991075) * 29 / 57], vfr.values())
    thinned = score("vfr.webm", "--weights", "demo", metrics="dynamic_degree", folder="vfr-thinned")
    report.says("vfr.webm", ["held"], thinned.text)

    again = score("webp", "--verbose", folder="webp")
    report.values("webp, twice", TOYS[:3], again.values())
    report.says("webp, twice", ["0 decoded"], again.text)

    frames = scratch / "phone"
    made = subprocess.run(
        [program, "generate", "--image", str(inputs / "phone.jpg"), "--prompt", "a photo", "--weights", "demo",
         "--steps", "2", "--seed", "0", "--output", str(frames)], capture_output=True, text=True)
    report.expect("phone.jpg", "exit code of generate", 0, made.returncode)
    if made.returncode == 0:
        with Image.open(sorted(frames.iterdir())[0]) as first:
            above, below = (first.convert("RGB").resize((1, 4), Image.Resampling.BOX).getpixel((0, y)) for y in (0, 3))
        report.expect("phone.jpg", "first frame, above and below", "red, grey", (above, below),
                      above[0] - above[1] > 100 and abs(below[0] - below[1]) < 40)

    shutil.rmtree(scratch)
    print(f"\n{report.passed} passed, {report.failed} failed")
    return 1 if report.failed else 0


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(*sys.argv[1:]))
