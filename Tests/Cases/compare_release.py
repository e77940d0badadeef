#!/usr/bin/env python3
"""Runs the same commands with an earlier release and with this program, and prints what differs.

It compares exit codes, output, report.md, plan hashes and SQL views. The new program then repeats each command in the old
program's results folder, where it must add no run, video, feature or score. Needs NumPy and ffmpeg.
Usage: Tests/Cases/compare_release.py OLD NEW [CASE…]
"""

import difflib
import json
import re
import shlex
import shutil
import sqlite3
import subprocess
import sys
import tempfile
from contextlib import closing
from pathlib import Path

import numpy as np

NAMES = ["Food/ant", "Food/bee", "Pet/cat", "Pet/dog", "Pet/elk"]
METRICS = "--weights demo --metrics fvd@i3d-tats,psnr,flicker"
CASES = {
    "score": [f"score perfect slow --reference real --reference-stride 3 {METRICS}"],
    "score by rate": [f"score perfect slow --reference real {METRICS}"],
    "score of cut clips": [f"score perfect slow --reference cut {METRICS}"],
    "score of a subset": [f"score perfect slow --reference cut --limit 3 {METRICS}"],
    "separate references": [f"score perfect --reference others {METRICS}"],
    "plan of videos": [f"sweep videos.yaml {METRICS}"],
    "plan of images": [f"sweep images.yaml {METRICS}"],
    "import": [
        "import slow slow --suite real",
        f"run real --generator none --systems slow --reference-offset 1 {METRICS}",
    ],
    "script": [f"run real --generator model.py,still --real-clips {METRICS}"],
    "input images": ["score perfect --images images --weights demo --metrics isim_first"],
    "ablation": ["ablate cut --steps 1 --frames 4 --rows full,scond --weights demo --metrics psnr,isim_first"],
    "dataset": [f"run i2v-bench dataset --generator model.py {METRICS}"],
    "published cut": [f"run msr-vtt published --generator model.py {METRICS}"],
    "rejected": ["score perfect --fps nobody=8 --metrics flicker"],
}
SCRIPT = """from i2vbench_worker import serve
import numpy
serve(lambda request: numpy.load("answers/" + request["prompt"] + ".npy"), name="Mine", frame_stride=3,
      width=32, height=32, frames=16, fps=8, image_fit="crop")
"""
TIMES = re.compile(r"\d[\d.]* ?(ms|s|min|[kMG]i?B)\b|\d{4}-\d\d-\d\d[T \d:.Z]*|\d+\.\d+\.\d+ \([^)]*\)")
VARYING_COLUMNS = re.compile("second|gflops|memory|started|finished|code|machine")


def draw_inputs(folder):
    def place(name):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        return folder / name

    def encode(frames, name, rate):
        size = f"{frames.shape[2]}x{frames.shape[1]}"
        command = f"ffmpeg -v error -f rawvideo -pix_fmt rgb24 -s {size} -r {rate} -i - -crf 10".split()
        subprocess.run([*command, place(name)], input=frames.tobytes(), check=True)

    for number, name in enumerate(NAMES):
        canvas = np.random.default_rng(number).integers(30, 220, (4, 13, 3), np.uint8).repeat(8, 0).repeat(8, 1)
        real = np.stack([canvas[:, start : start + 48] for start in range(50)])
        square = real[:, :, 8:40]
        encode(real, f"real/{name}.mp4", 24)
        encode(real[:1], f"images/{name}.png", 1)
        encode(real[:, ::-1], f"others/{number}.mp4", 24)
        encode(square[:46:3], f"perfect/{name}.mp4", 8)
        encode(square[:46:3] + 2, f"cut/{name}.mp4", 8)
        encode(square[:16], f"slow/{name}.mp4", 8)
        np.save(place(f"answers/{name}.npy"), square[:46:3])
        for copy in (f"dataset/{name}.mp4", f"published/TestVideo/video701{number}.mp4"):
            shutil.copy(folder / f"real/{name}.mp4", place(copy))
        for test_set in ("real", "images", "cut"):
            place(f"{test_set}/{name}.txt").write_text(name)

    rows = [f"{Path(name).name}.mp4,{Path(name).parent},{name}\n" for name in NAMES]
    place("dataset/annotation.csv").write_text("video,category,caption\n" + "".join(rows))
    videos = [{"video_id": f"video701{number}", "category": 1, "split": "test"} for number in range(len(NAMES))]
    captions = [{"video_id": f"video701{n}", "caption": name, "sen_id": n} for n, name in enumerate(NAMES)]
    place("published/test_videodatainfo.json").write_text(json.dumps({"videos": videos, "sentences": captions}))
    place("model.py").write_text(SCRIPT)
    for plan, suite in (("videos", "real"), ("images", "{suite: images, reference: real}")):
        place(f"{plan}.yaml").write_text(f"suites: [{suite}]\nsystems: [perfect/, slow/]\nreference_stride: 3\n")


def run(program, commands, folder):
    lines = []
    for command in commands:
        words = [program, *shlex.split(command), "--out", "runs/out"]
        result = subprocess.run(words, cwd=folder, capture_output=True, text=True, timeout=600, check=False)
        messages = [line for line in result.stderr.splitlines() if re.match("(?i)warning|note|error", line)]
        lines += [f"exit code {result.returncode}", *result.stdout.splitlines(), *messages]
    return lines


def query(folder, sql):
    file = folder / "runs/out/store.sqlite"
    if not file.exists():
        return []
    with closing(sqlite3.connect(file)) as database:
        database.row_factory = sqlite3.Row
        return [dict(row) for row in database.execute(sql)]


def results(program, commands, folder):
    shutil.rmtree(folder / "runs", ignore_errors=True)
    lines = run(program, commands, folder)
    for page in (folder / "runs").glob("out/report.md"):
        lines += page.read_text().splitlines()
    lines += [str(row) for row in query(folder, "SELECT plan_hash FROM run")]
    for view in query(folder, "SELECT name FROM sqlite_master WHERE type = 'view' ORDER BY name"):
        rows = query(folder, f'SELECT * FROM "{view["name"]}"')
        cells = [[value for column, value in row.items() if not VARYING_COLUMNS.search(column)] for row in rows]
        lines += sorted(f"{view['name']}: {row}" for row in cells)
    return [TIMES.sub("…", line) for line in lines]


def work(folder):
    return {table: len(query(folder, f"SELECT 1 FROM {table}")) for table in ("run", "video", "feature", "score")}


def main():
    old, new = (str(Path(program).resolve()) for program in sys.argv[1:3])
    differing = 0
    cases = sys.argv[3:] or CASES
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(scratch)
        draw_inputs(folder)
        for name in cases:
            after = results(new, CASES[name], folder)
            before = results(old, CASES[name], folder)
            changes = [line for line in difflib.unified_diff(before, after, n=0) if line[0] != "@"][2:]
            stored = work(folder)
            run(new, CASES[name][-1:], folder)
            if work(folder) != stored:
                changes.insert(0, f"resuming: {stored} became {work(folder)}")
            print(f"{name} ({after[0]}): {len(changes)} of {len(before)} lines differ", *changes, sep="\n  ", flush=True)
            differing += bool(changes)
    print(f"{len(cases) - differing} passed, {differing} failed")
    sys.exit(bool(differing))


if __name__ == "__main__":
    main()
