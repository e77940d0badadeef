#!/usr/bin/env python3
"""Scores videos and prompt lists in the forms that current video models write them.

Usage: check_outputs.py PROGRAM INPUTS [NAME…]

INPUTS is a folder of `draw_outputs.py`, which also prints the expected pixel values. NAME selects cases by a part of
their command.
"""

import json
import shlex
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

FLICKER = "--metrics temporal_flickering"
PSNR = "--metrics psnr"
DYNAMIC = "--metrics dynamic_degree --weights demo"
CLIPSIM = "--metrics clipsim --weights demo"
FVD = "--metrics fvd@i3d-tats --weights demo"
# CLIPSIM of the four clips with their own prompts.
RIGHT_PROMPTS = 21.82


@dataclass
class Case:
    command: str
    # As tables print it, for the last model.
    value: float | None = None
    videos: int | None = None
    # Texts that the notes, or the error, must have; None for no notes at all.
    notes: tuple | None = ()
    status: int = 0


CASES = [
    # Ordinary input gets no note.
    Case(f"score gen {FLICKER}", 97.14, 6, None),
    Case(f"score real32 {DYNAMIC}", 100, 6, None),
    # These videos are the reference videos with a little noise.
    Case(f"score gen --reference real {PSNR}", 39.91, 6, ("copies of the reference",)),
    # Frame rates.
    Case(f"score gen --reference real32 {PSNR}", 39.91, 6, ("16 fps", "32 fps")),
    Case(f"score gen --reference real32 {PSNR} --align index", 19.64),
    Case(f"score real --reference real32 {FVD}", 0),
    Case(f"score real --reference real32 {FVD} --reference-stride 2", 0),
    Case(f"score frames32 {DYNAMIC}", 0, 6, ("8 fps was assumed", "--fps")),
    Case(f"score frames32 {DYNAMIC} --fps 32", 100, 6),
    Case(f"score rates.csv {DYNAMIC}", 100, 6),
    Case(f"score real real32 {FLICKER}", 98.68, 6, ("--reference",)),
    Case(f"score held {FLICKER}", 99.17, 6, ("6 of 6 videos",)),
    # Conditioning frames.
    Case(f"score given5 --reference real {PSNR}", notes=("--conditioning-frames 5",), status=64),
    Case(f"score given5 --reference real {PSNR} --conditioning-frames 1", 54.93, 6),
    Case(f"score given5 --reference real {PSNR} --conditioning-frames 5", 39.91, 6),
    Case(f"score first-last --reference real {PSNR}", notes=("--last-conditioning-frames 1",), status=64),
    Case(f"score first-last --reference real {PSNR} --last-conditioning-frames 0", 43.66, 6),
    Case(f"score first-last --reference real {PSNR} --last-conditioning-frames 1", 39.91, 6),
    Case(f"score no-first --reference real {PSNR}", notes=("--reference-offset 1",), status=64),
    Case(f"score no-first --reference real {PSNR} --reference-offset 0", 29.44, 6),
    Case(f"score no-first --reference real {PSNR} --reference-offset 1", 39.91, 6),
    # Files that are no samples.
    Case(f"score suffix {FLICKER}", notes=("--exclude '*_gt'",), status=65),
    Case(f"score suffix {FLICKER} --exclude '*_gt'", 97.14, 6, None),
    Case(f"score suffix {FLICKER} --include '*_pred'", 97.14, 6, None),
    Case(f"score suffix {FLICKER} --exclude '*_gtt'", 97.25, 12, ("matches no file",)),
    Case(f"score each {FLICKER}", notes=("--exclude 'gt'",), status=65),
    Case(f"score each {FLICKER} --exclude gt", 97.14, 6, None),
    Case(f"score sides {FLICKER}", notes=("--exclude 'real'",), status=65),
    Case(f"score sides {FLICKER} --exclude real", 97.14, 6, None),
    Case(f"score growing {FLICKER}", notes=("--exclude '*_10' --exclude '*_19'",), status=65),
    Case(f"score growing {FLICKER} --exclude '*_10' --exclude '*_19'", 97.14, 6, None),
    Case(f"score long {FLICKER}", 97.14, 6, ("VBench leaves behind",)),
    Case(f"score long {FLICKER} --exclude split_clip", 97.14, 6, None),
    # Frames that are not only the generated picture.
    Case(f"score one-failed {FLICKER}", 97.60, 6, ("tram", "blank frames", "--exclude")),
    Case(f"score one-failed {FLICKER} --exclude tram.mp4", 97.12, 5, None),
    Case(f"score gen wide {FLICKER}", 98.36, 6, ("letterbox bars",)),
    Case(f"score gen wide {FLICKER} --crop wide=64x48+24+0", 97.14, 6),
    Case(f"score beside --images inputs {FLICKER}", 98.57, 6, ("several panels", "--crop videos=64x48+64+0")),
    Case(f"score beside --images inputs {FLICKER} --crop right", 97.14, 6),
    Case(f"score square --reference real --match-size {PSNR}", 18.81, 6, ("--reference-fit stretch",)),
    # Resizing the reference costs a little of the 39.91 that the noise alone gives.
    Case(f"score square --reference real --reference-fit stretch {PSNR}", 39.77, 6),
    # Columns of prompt tables.
    Case(f"score numbered --prompts lines.txt {CLIPSIM}", RIGHT_PROMPTS, 4),
    Case(f"score ids --prompts videoid.csv {CLIPSIM}", RIGHT_PROMPTS, 4, ("videoid",)),
    Case(f"score ids --prompts webvid.csv {CLIPSIM}", RIGHT_PROMPTS, 4),
    Case(f"score ids --prompts webvid.csv --key-column 1 --prompt-column name {CLIPSIM}", RIGHT_PROMPTS, 4),
    Case(f"score ids --prompts webvid.csv --key-column clip {CLIPSIM}", notes=("no column “clip”",), status=65),
    Case(f"score msr --prompts sentence.csv {CLIPSIM}", RIGHT_PROMPTS, 4, ("video_id",)),
    *(
        Case(f"score numbered --prompts {file} {CLIPSIM}", RIGHT_PROMPTS, 4)
        for file in ["pandas.csv", "seeds.csv", "negative.csv", "ref.csv", "validation.json", "comments.txt", "at.txt"]
    ),
    Case(f"score numbered --prompts options.txt {CLIPSIM}", RIGHT_PROMPTS, 4, ("--w 64",)),
    Case(f"score numbered --prompts lines.txt --exclude 1.npy {CLIPSIM}", videos=3),
    # Published lists and default file names.
    Case(f"score by-prompt --prompts twice.json {CLIPSIM}", RIGHT_PROMPTS, 4),
    Case(f"score by-prompt --prompts twice.txt {CLIPSIM}", RIGHT_PROMPTS, 4),
    Case(f"score camera --prompts camera.json {CLIPSIM}", videos=2),
    Case(f"score cut --prompts long.txt {CLIPSIM}", 8.34, 4),
    *(Case(f"score {model} --prompts lines.txt {CLIPSIM}", RIGHT_PROMPTS, 4) for model in ["wan", "hunyuan", "trainer"]),
    Case(f"score wan hunyuan --prompts lines.txt {FLICKER}", videos=4, notes=("wan, hunyuan: matched by prompt",)),
    Case(f"score two-seeds --prompts lines.txt {CLIPSIM}", videos=8),
    Case(f"score physics/gen --reference physics/real {PSNR}", 39.91, 4),
    Case(f"score uneven {FLICKER}", videos=40, notes=("5 of 25 seeds",)),
    # Unusual but valid files.
    Case(f"score nan.jsonl {FLICKER}", 97.14, 6),
    Case(f"score categories.jsonl {FLICKER}", videos=3, notes=("differ only in letter case",)),
    Case(f"score grey.npy {FLICKER}", videos=6),
    Case(f"sweep ref.csv --weights demo --steps 1 {FLICKER}", videos=4),
    Case(f"sweep ref.csv --exclude owl --weights demo --steps 1 {FLICKER}", videos=3),
    Case("import-scores eval_results.json --suite folder --data gen", 0.5, 6),
    Case("import-scores capitals.csv --suite folder --data gen", 3, 2),
]


def problems(case, program, inputs):
    shutil.rmtree(inputs / "runs", ignore_errors=True)
    command = [program, *shlex.split(case.command), "--json", "--no-report"]
    result = subprocess.run(command, cwd=inputs, capture_output=True, text=True, check=False)
    if result.returncode != case.status:
        return [f"exit code {result.returncode}: {result.stderr.strip()[-400:]}"]
    if case.status != 0:
        return [f"the error lacks “{text}”: {result.stderr}" for text in case.notes if text not in result.stderr]
    record = json.loads(result.stdout)
    if case.command.startswith("sweep"):
        record = record[0]
    metrics = record["systems"][-1]["metrics"] if "systems" in record else record["metrics"]
    (found,) = metrics.values()
    notes = "\n".join(record["notes"])
    wrong = [f"no note has “{text}”: {notes}" for text in case.notes or () if text not in notes]
    if case.notes is None and notes:
        wrong.append(f"unexpected note: {notes}")
    if case.videos is not None and found["n"] != case.videos:
        wrong.append(f"{found['n']} videos instead of {case.videos}: {notes}")
    if case.value is not None:
        scale = record["content"]["metrics"][0]["scale"] if "content" in record else 1
        value = (found["value"] or 0) * scale
        if found["value"] is None or abs(value - case.value) > 0.011:
            wrong.append(f"{value:.2f} instead of {case.value}")
    return wrong


def main(program, inputs, *names):
    failed = 0
    for case in CASES:
        if names and not any(name in case.command for name in names):
            continue
        wrong = problems(case, str(Path(program).resolve()), Path(inputs))
        print("FAIL" if wrong else "ok  ", case.command, *wrong, sep="\n     " if wrong else " ", flush=True)
        failed += bool(wrong)
    return 1 if failed else 0


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    sys.exit(main(*sys.argv[1:]))
