#!/usr/bin/env python3
"""Compares the time that `i2vbench score --dry-run` announces with what the run takes, metric by metric.

    compare_estimates.py .build/release/i2vbench clips/ --reference real/ --metrics clipsim,ssim
"""
import argparse
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time


def output(command):
    result = subprocess.run(command, capture_output=True, text=True)
    if result.returncode:
        sys.exit(f"{' '.join(command)}\n{result.stdout}{result.stderr}")
    return result.stdout


def announced_and_taken(arguments, metric):
    """Every run has a folder of its own, so that no store has features or timings."""
    with tempfile.TemporaryDirectory() as folder:
        command = [arguments.program, "score", *arguments.videos, "--metrics", metric, "--weights", arguments.weights]
        command += ["--quiet", "--out", os.path.join(folder, "results")]
        if arguments.reference:
            command += ["--reference", arguments.reference]
        announced = json.loads(output([*command, "--dry-run", "--json"]))["scoring_seconds"]
        start = time.perf_counter()
        output(command)
        return announced, time.perf_counter() - start


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("videos", nargs="+")
    parser.add_argument("--reference")
    parser.add_argument("--weights", default="official")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--metrics", default="temporal_flickering,background_consistency,subject_consistency")
    arguments = parser.parse_args()
    print("| metric | announced, s | taken, s | announced / taken |\n|---|---:|---:|---:|")
    for metric in arguments.metrics.split(","):
        rounds = [announced_and_taken(arguments, metric) for _ in range(arguments.rounds)]
        announced, taken = (statistics.median(times) for times in zip(*rounds))
        ratio = statistics.median(one / other for one, other in rounds)
        print(f"| `{metric}` | {announced:.1f} | {taken:.1f} | {ratio:.2f} |", flush=True)


if __name__ == "__main__":
    main()
