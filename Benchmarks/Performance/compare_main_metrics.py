#!/usr/bin/env python3
"""Times `i2vbench score --metrics main` beside the same networks in PyTorch and OpenVINO, and prints a Markdown table.

    pip install -r Benchmarks/Performance/requirements-engines.txt
    make program
    python3 Benchmarks/Performance/compare_main_metrics.py FOLDER_OF_VIDEOS [--sizes 256x256 832x480] [--videos 10] [--rounds 1]

The first 16 frames of each video are scaled to each size, and the next videos of the folder serve as references. Every program is a
whole process with its default settings and all cores, and loads the same random weights. The machine should be idle. The values are
compared before any time is printed. With fewer than ten videos, all programs leave out the Inception Score.
"""

import argparse
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from itertools import cycle, islice
from pathlib import Path

import av

HERE = Path(__file__).resolve().parent
OURS = "i2vbench"
OURS_IN_FLOAT32 = "i2vbench in fp32"
PEERS = {"PyTorch": "pytorch", "OpenVINO": "openvino"}
FRAMES = 16
# The models that make videos of these sizes have these frame rates.
RATES = {"256x256": 8, "832x480": 16}
# The largest relative difference of two values. OpenVINO may compute in bf16, and the peers resize slightly differently for FID.
TOLERANCE = 0.05
# Without this, PyTorch would pay for page faults in every call.
KEEPS_FREED_MEMORY = {"MALLOC_MMAP_MAX_": "0", "MALLOC_TRIM_THRESHOLD_": "100000000000"}
KIBIBYTES_PER_GIB = 1 << 20


@dataclass(frozen=True)
class Timing:
    values: dict[str, float]
    seconds: float
    cpu_seconds: float
    gibibytes: float


def write_scaled(source: Path, target: Path, size: str, *, mirrored: bool) -> None:
    width, height = map(int, size.split("x"))
    target.parent.mkdir(parents=True, exist_ok=True)
    with av.open(str(source)) as reader, av.open(str(target), "w") as writer:
        stream = writer.add_stream("libx264", rate=RATES[size], width=width, height=height, options={"crf": "18"})
        for frame in islice(reader.decode(video=0), FRAMES):
            pixels = frame.to_ndarray(width=width, height=height, format="rgb24")
            if mirrored:
                pixels = pixels[:, ::-1].copy()
            writer.mux(stream.encode(av.VideoFrame.from_ndarray(pixels, format="rgb24")))
        writer.mux(stream.encode())


def make_job(folder: Path, sources: list[Path], size: str, count: int) -> None:
    """Mirrors the references, because i2vbench would compute the features of a file that is on both sides only once."""
    for number, source in enumerate(islice(cycle(sources), 2 * count)):
        is_reference = number >= count
        name = f"references/real{number}.mp4" if is_reference else f"videos/video{number}.mp4"
        write_scaled(source, folder / name, size, mirrored=is_reference)


def timed(command: list[object], environment: dict[str, str]) -> Timing:
    """Runs a program that prints JSON."""
    start = time.perf_counter()
    process = subprocess.Popen([str(word) for word in command], env=os.environ | environment, stdout=subprocess.PIPE)
    output = process.stdout.read() if process.stdout else b""
    _, status, used = os.wait4(process.pid, 0)
    seconds = time.perf_counter() - start
    if status:
        sys.exit(f"{' '.join(map(str, command))} failed")
    printed = json.loads(output)
    values = {metric: entry["value"] for metric, entry in printed["metrics"].items()} if "metrics" in printed else printed
    return Timing(values, seconds, used.ru_utime + used.ru_stime, used.ru_maxrss / KIBIBYTES_PER_GIB)


def run_peer(engine: str, job: Path, weights: Path) -> Timing:
    return timed([sys.executable, HERE / "python_scoring.py", engine, job, weights], KEEPS_FREED_MEMORY if engine == "pytorch" else {})


def run_ours(program: Path, job: Path, weights: Path, *options: str) -> Timing:
    from python_scoring import PROMPT

    prompts = job / "prompts.csv"
    prompts.write_text("video,prompt\n" + "".join(f"{video.name},{PROMPT}\n" for video in (job / "videos").iterdir()))
    with tempfile.TemporaryDirectory() as results:
        command: list[object] = [program, "score", job / "videos", "--reference", job / "references", "--prompts", prompts]
        command += ["--metrics", "main", "--weights", weights, "--out", Path(results) / "scores", "--json", "--quiet"]
        return timed([*command, *options], {})


def hash_weights(program: Path, job: Path, weights: Path) -> None:
    """Scores one video, so that the program remembers which files of weights it has hashed and loaded."""
    run_ours(program, job, weights, "--limit", "1")


def measure(program: Path, job: Path, weights: Path) -> dict[str, Timing]:
    timings = {OURS: run_ours(program, job, weights), OURS_IN_FLOAT32: run_ours(program, job, weights, "--precision", "fp32")}
    timings |= {name: run_peer(engine, job, weights) for name, engine in PEERS.items()}
    ours = timings[OURS].values
    for name, timing in timings.items():
        print(f"{job.name}, {name}: {timing}", file=sys.stderr)
        if timing.values.keys() != ours.keys():
            sys.exit(f"{name} has computed {', '.join(timing.values)}, but i2vbench {', '.join(ours)}")
        for metric, value in timing.values.items():
            if abs(value - ours[metric]) > TOLERANCE * abs(ours[metric]):
                sys.exit(f"{metric} is {value:.6g} in {name}, and {ours[metric]:.6g} in i2vbench; they do not do the same work")
    return timings


def print_rows(size: str, rounds: list[dict[str, Timing]]) -> None:
    for name in rounds[0]:
        seconds = statistics.median(timings[name].seconds for timings in rounds)
        ratio = statistics.median(timings[name].seconds / timings[OURS].seconds for timings in rounds)
        cpu_ratio = statistics.median(timings[name].cpu_seconds / timings[OURS].cpu_seconds for timings in rounds)
        memory = max(timings[name].gibibytes for timings in rounds)
        print(f"| {size} | {name} | {seconds:.0f} | {ratio:.2f} | {cpu_ratio:.2f} | {memory:.1f} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=Path, help="MP4 files of at least 16 frames")
    parser.add_argument("--sizes", nargs="+", choices=RATES, default=list(RATES))
    parser.add_argument("--videos", type=int, default=10, help="how many are scored; at least 2")
    parser.add_argument("--rounds", type=int, default=1)
    parser.add_argument("--weights", type=Path, default=Path(tempfile.gettempdir()) / "i2vbench-random-weights")
    parser.add_argument("--program", type=Path, default=HERE.parents[1] / ".build/release/i2vbench")
    options = parser.parse_args()
    sources = sorted(options.folder.glob("*.mp4"))
    if not 2 <= options.videos < len(sources):
        parser.error(f"--videos must be at least 2, and less than the {len(sources)} MP4 files in {options.folder}")

    print("| videos | program | seconds | time over ours | CPU time over ours | GiB |\n|---|---|--:|--:|--:|--:|")
    for size in options.sizes:
        with tempfile.TemporaryDirectory() as temporary:
            job = Path(temporary) / size
            make_job(job, sources, size, options.videos)
            # Neither the export nor the hashing of the weights is repeated by a user's later commands.
            run_peer("export", job, options.weights)
            hash_weights(options.program, job, options.weights)
            print_rows(size, [measure(options.program, job, options.weights) for _ in range(options.rounds)])


if __name__ == "__main__":
    main()
