"""Runs a small sweep, recomputes its report with Python libraries, and prints both values.

Exits with 1 if a value differs, or if no network was checked.
"""

import argparse
import fcntl
import os
import shutil
import sys
from pathlib import Path

import clips
import sweep
import torch
import weights
from checkpoints import UnreadableCheckpoint
from comparison import Comparison, by_subject, print_table
from metrics import METRICS, Metric
from program import Program, step

WORK = Path(__file__).resolve().parents[2] / ".build/accuracy/last"
TEST_SET = WORK / "clips"
RESULTS = WORK / "results"
RESULTS_IN_INT16 = WORK / "results-int16"
DEFAULT_SAMPLES = 4


def input_folder(text: str) -> Path:
    # Not every shell expands the tilde in `make check-accuracy CLIPS=~/clips`.
    folder = Path(text).expanduser()
    if not folder.is_dir():
        raise argparse.ArgumentTypeError(f"{text} is not a folder")
    if folder.resolve().is_relative_to(WORK.resolve()):
        raise argparse.ArgumentTypeError(f"every run deletes {text}; copy it elsewhere first")
    return folder


def parse_options() -> argparse.Namespace:
    names = sorted({metric.name for metric in METRICS})
    parser = argparse.ArgumentParser(prog="Benchmarks/Accuracy/run.sh", description=__doc__)
    parser.add_argument("program", type=Path, help="the path of i2vbench")
    parser.add_argument("--clips", type=input_folder, help="a folder of your clips (default: drawn ones)")
    parser.add_argument("--weights", type=input_folder, help="a folder of checkpoints, which are preferred to downloads")
    parser.add_argument("--limit", type=int, help=f"the number of clips (default: {DEFAULT_SAMPLES}, or as many as IS needs)")
    parser.add_argument("--metrics", nargs="+", choices=names, default=names, metavar="NAME", help=f"some of: {', '.join(names)}")
    parser.add_argument("--recheck", action="store_true", help="keep the last sweep and compare again; needs the same --weights")
    options = parser.parse_args()
    if not (options.program.is_file() and os.access(options.program, os.X_OK)):
        parser.error(f"{options.program} is not a program; build it with `make program`")
    if options.limit is not None and options.limit < 1:
        parser.error("--limit must be at least 1")
    if options.recheck and (options.clips or options.limit):
        parser.error("--recheck keeps the clips of the last sweep, so it takes neither --clips nor --limit")
    if options.recheck and not (RESULTS / "report.md").exists():
        parser.error("there is no finished sweep; run without --recheck first")
    return options


def make_test_set(program: Program, folder: Path | None, limit: int) -> None:
    if folder is None:
        folder = WORK / "drawn"
        clips.draw(program, folder, limit)
    clips.link(clips.select(folder, limit), TEST_SET)


def obstacle(metric: Metric, files: weights.Files, test_clips: list[Path]) -> str | None:
    """Returns why the metric cannot be checked, and what to do about it."""
    missing = [network.official_name for network in metric.networks if network not in files]
    if missing:
        return f"no weights could be downloaded. Put {' and '.join(missing)} into a folder, and add WEIGHTS=folder."
    if len(test_clips) < metric.minimum_samples:
        return f"it needs {metric.minimum_samples} clips, not {len(test_clips)}. Give more CLIPS, or raise LIMIT."
    for clip in test_clips:
        if metric.reads_references and clips.bit_depth(clip) > 8:
            return f"{clip.resolve().name} has more than 8 bits, which decoders round differently. Use 8-bit CLIPS."
    return None


def compare(metrics: list[Metric], files: weights.Files) -> list[Comparison]:
    samples = clips.samples(TEST_SET, sweep.generated_videos(RESULTS))
    comparisons = []
    with step(f"Recomputing in Python, N = {len(samples)}"), torch.no_grad():
        for metric in metrics:
            values = metric.recompute(samples, *(files[network] for network in metric.networks))
            in_int16 = sweep.reported(RESULTS_IN_INT16, metric)
            comparisons.append(Comparison(metric, sweep.reported(RESULTS, metric), in_int16, by_subject(values, samples)))
    return comparisons


def print_list(heading: str, reasons: dict[Metric, str]) -> None:
    if reasons:
        print(f"\n{heading}:")
    for metric, reason in reasons.items():
        print(f"  {metric.title}: {reason}")


def conclude(comparisons: list[Comparison], obstacles: dict[Metric, str], files: weights.Files) -> bool:
    """Prints the result, and returns whether the check passed."""
    mismatches = {comparison.metric: comparison.mismatch for comparison in comparisons if comparison.mismatch}
    # By name, because a trivial flow also makes dynamic degree trivial.
    trivial = {comparison.metric.name: comparison.metric.trivial_value for comparison in comparisons if comparison.is_trivial}
    unchecked = obstacles | {
        comparison.metric: f"both sides give about {trivial[comparison.metric.name]}, which proves nothing. Use other CLIPS or WEIGHTS."
        for comparison in comparisons
        if comparison.metric.name in trivial and not comparison.mismatch
    }
    checked = [comparison for comparison in comparisons if comparison.metric not in unchecked]
    if checked:
        print()
        print_table(checked, files)
    print_list("Not checked", unchecked)
    print_list("Different", mismatches)
    if any(metric.reads_references for metric in mismatches):
        print("  If your clips are not H.264, convert them and try again: versions of FFmpeg decode Xvid slightly differently.")
    print(f"\nThe sweep and the log of downloads are in {os.path.relpath(WORK)}.")
    if not any(comparison.metric.networks for comparison in checked):
        print("FAILED: no network was checked.")
        return False
    counts = f"{len(checked) - len(mismatches)} agree, {len(mismatches)} differ, {len(METRICS) - len(checked)} not checked."
    print(f"FAILED: {counts}" if mismatches else counts)
    return not mismatches


def check(options: argparse.Namespace) -> bool:
    # The program reuses what it finds in a results folder.
    if WORK.exists() and not options.recheck:
        shutil.rmtree(WORK)
    WORK.mkdir(exist_ok=True)
    program = Program(options.program.resolve(), WORK / "i2vbench.log")

    # Flickering is free, and makes the database list every video even if all other metrics are of the whole set.
    wanted = [metric for metric in METRICS if metric.name in options.metrics or not metric.networks]
    networks = list(dict.fromkeys(network for metric in wanted for network in metric.networks))
    own_files = weights.in_folder(options.weights, networks) if options.weights else {}
    files = own_files | weights.downloaded(program, [network for network in networks if network not in own_files])

    if not options.recheck:
        needed = max(metric.minimum_samples for metric in wanted if files.keys() >= set(metric.networks))
        make_test_set(program, options.clips, options.limit or max(DEFAULT_SAMPLES, needed))
    test_clips = clips.find(TEST_SET)
    obstacles = {metric: reason for metric in wanted if (reason := obstacle(metric, files, test_clips))}
    possible = [metric for metric in wanted if metric not in obstacles]
    if not options.recheck:
        sweep.run(program, TEST_SET, RESULTS, possible, own_files, "fp32")
        # The copy has the videos, and the scores of the metrics that never compute in int16.
        shutil.copytree(RESULTS, RESULTS_IN_INT16)
        sweep.run(program, TEST_SET, RESULTS_IN_INT16, possible, own_files, "int16")
    return conclude(compare(possible, files), obstacles, files)


def main() -> None:
    options = parse_options()
    WORK.parent.mkdir(parents=True, exist_ok=True)
    with WORK.with_suffix(".lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit(f"Another check is using {WORK}. Wait until it ends.")
        try:
            sys.exit(0 if check(options) else 1)
        except UnreadableCheckpoint as error:
            sys.exit(f"{error}. Replace or remove it.")
        except KeyboardInterrupt:
            sys.exit(130)


if __name__ == "__main__":
    main()
