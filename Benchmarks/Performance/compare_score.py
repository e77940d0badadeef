#!/usr/bin/env python3
"""Times `i2vbench score` of each I2V-Bench dimension, and of all together, against the same networks in PyTorch; prints a
Markdown table of seconds and peak memory.

    pip install -r Benchmarks/Performance/requirements.txt
    swift build -c release --product i2vbench
    python3 Benchmarks/Performance/compare_score.py FOLDER_OF_VIDEOS [--videos 2] [--rounds 3]

All are whole processes that load the same files: synthetic weights under the published names, written to `--weights`
once (6 GB). PyTorch runs with an allocator that keeps freed memory, one dimension after the other, as VBench does. Where
the released code repeats work (flow upsampled in every iteration, text decoded without a cache), PyTorch is also timed
without that.
The two sides' values are compared before any time is printed.
"""

import argparse
import compileall
import csv
import os
import statistics
import subprocess
import sys
import sysconfig
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
THREADS = 2
TUNED = {"MALLOC_MMAP_MAX_": "0", "MALLOC_TRIM_THRESHOLD_": "100000000000"}
PROMPT, OBJECT, SCENE = "a cat walks along a beach", "cat", "beach"
# A dimension's value may differ by this much: rounding that truncation to bytes and thresholds pass on.
TOLERANCE = 2e-4
GIB = 1 << 20  # in the kibibytes of getrusage


def worker(paths: list, weights: Path, dimension: str, as_released: bool):
    """Prints the dimension's mean over the videos."""
    import torch

    from torch_reference import dimensions

    torch.set_num_threads(THREADS)
    videos = [dimensions.Video(Path(path), PROMPT, OBJECT, SCENE) for path in paths]
    with torch.inference_mode():
        score = dimensions.DIMENSIONS[dimension](dimensions.reader(weights), as_released)
        print(statistics.fmean(score(video) for video in videos))


def timed(command: list, environment=None):
    """Output, seconds and peak memory in GiB of a process."""
    start = time.perf_counter()
    process = subprocess.Popen([str(word) for word in command], env=environment, stdout=subprocess.PIPE, text=True)
    output = process.stdout.read()
    _, status, used = os.wait4(process.pid, 0)
    if status:
        raise SystemExit(f"{command[0]} failed")
    return output, (time.perf_counter() - start, used.ru_maxrss / GIB)


def run_torch(options, videos: list, dimension: str, as_released: bool):
    """The dimension's value; seconds and memory."""
    command = [sys.executable, __file__, *videos, "--weights", options.weights, "--worker", dimension]
    environment = {**os.environ, **TUNED, "OMP_NUM_THREADS": str(THREADS)}
    output, cost = timed(command + ["--as-released"] * as_released, environment)
    return float(output), cost


def run_ours(options, videos: list, names: list):
    """Each dimension's value; seconds and memory."""
    with tempfile.TemporaryDirectory() as folder:
        manifest = Path(folder) / "videos.csv"
        with manifest.open("w", newline="") as file:
            table = csv.writer(file)
            table.writerow(["id", "video", "prompt", "objects", "scene"])
            table.writerows([f"video{n}", video, PROMPT, OBJECT, SCENE] for n, video in enumerate(videos))
        command = [options.ours, "score", manifest, "--metrics", ",".join(names), "--quiet"]
        command += ["--weights", options.weights, "--threads", THREADS, "--out", folder + "/scored"]
        cost = timed(command)[1]
        with open(folder + "/scored/scores.csv", newline="") as file:
            rows = list(csv.DictReader(file))
    return {
        name: statistics.fmean(float(row["value"]) for row in rows if row["metric"] == name) for name in names}, cost


def measure(options, videos: list, names: list):
    """One round: cost by dimension and way."""
    from torch_reference.dimensions import REPEATING

    costs = {}
    values, costs["all", "ours"] = run_ours(options, videos, names)
    for name in names:
        costs[name, "ours"] = run_ours(options, videos, [name])[1]
        for way in ["lean", "released"] if name in REPEATING else ["lean"]:
            value, costs[name, way] = run_torch(options, videos, name, way == "released")
            print(name, way, costs[name, way], "ours", costs[name, "ours"], file=sys.stderr)
            if abs(values[name] - value) > TOLERANCE:
                raise SystemExit(
                    f"{name}: i2vbench gives {values[name]:.6f}, torch {value:.6f}; they do not do the same work")
        costs.setdefault((name, "released"), costs[name, "lean"])
    for way in ["lean", "released"]:
        parts = [costs[name, way] for name in names]
        costs["all", way] = (sum(seconds for seconds, _ in parts), max(memory for _, memory in parts))
    return costs


def print_table(rounds: list, names: list):
    def median(row, way, part):
        return statistics.median(costs[row, way][part] for costs in rounds)

    def beside_ours(row, way):
        ratio = statistics.median(costs[row, way][0] / costs[row, "ours"][0] for costs in rounds)
        return f"{median(row, way, 0):.1f} | {ratio:.2f}"

    print("| dimension | i2vbench | torch | ratio | torch as VBench runs it | ratio | peak GiB (i2vbench / torch) |")
    print("| :--- | ---: | ---: | ---: | ---: | ---: | ---: |")
    for row in [*names, "all"]:
        ours, lean, released = median(row, "ours", 0), beside_ours(row, "lean"), beside_ours(row, "released")
        memory = f"{median(row, 'ours', 1):.1f} / {median(row, 'lean', 1):.1f}"
        print(f"| {row} | {ours:.1f} | {lean} | {released} | {memory} |")


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("paths", nargs="+", type=Path, help="a folder of videos, or videos")
    parser.add_argument("--videos", type=int, default=2, help="how many of the folder's")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--dimensions", nargs="*", help="only these (default: all eight)")
    parser.add_argument("--weights", type=Path, default=Path(tempfile.gettempdir()) / "i2vbench-synthetic-weights")
    parser.add_argument("--ours", default=str(ROOT / ".build/release/i2vbench"))
    parser.add_argument("--worker", help=argparse.SUPPRESS)
    parser.add_argument("--as-released", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.worker:
        return worker(options.paths, options.weights, options.worker, options.as_released)

    from torch_reference import dimensions

    videos = [file for path in options.paths for file in (sorted(path.glob("*.mp4")) if path.is_dir() else [path])]
    videos = [video.resolve() for video in videos[: options.videos]]
    names = options.dimensions or list(dimensions.DIMENSIONS)
    if unknown := set(names) - set(dimensions.DIMENSIONS):
        parser.error(f"unknown dimensions {', '.join(unknown)}; there are {', '.join(dimensions.DIMENSIONS)}")
    if not videos:
        parser.error(f"{options.paths[0]}: expected videos, found no .mp4 file")
    if not Path(options.ours).is_file():
        raise SystemExit(f"{options.ours}: not found; run `swift build -c release --product i2vbench`")
    dimensions.write_weights(options.weights)
    # Some installers leave no bytecode, and compiling PyTorch's sources takes seconds at every start.
    compileall.compile_dir(sysconfig.get_path("purelib"), quiet=2)
    print_table([measure(options, videos, names) for _ in range(options.rounds)], names)


if __name__ == "__main__":
    main()
