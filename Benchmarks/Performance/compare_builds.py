#!/usr/bin/env python3
"""Compares two builds of i2vbench by the processor time that each metric, or a report, takes.

    compare_builds.py .build/quick/i2vbench .build/release/i2vbench clips/ --reference real/
    compare_builds.py .build/quick/i2vbench .build/release/i2vbench --report demo-report

Both run at the same time, and score on one thread each: the speed of a shared machine varies by more than the builds differ.
"""
import argparse
import json
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
from functools import partial


def processor_seconds(programs, prepare):
    """User and system time of each program, None where one fails.

    `prepare` gives the command's words for a results folder. Every run has a folder of its own: stores beside each other
    share features.
    """
    with tempfile.TemporaryDirectory() as folder:
        commands = [
            [program, *prepare(os.path.join(folder, str(place), "results"))] for place, program in enumerate(programs)
        ]
        processes = [subprocess.Popen(command, stdout=subprocess.DEVNULL) for command in commands]
        ends = [os.wait4(process.pid, 0) for process in processes]
    if any(status for _, status, _ in ends):
        return None
    return [used.ru_utime + used.ru_stime for _, _, used in ends]


def prepare_score(arguments, metrics, out):
    words = ["score", *arguments.videos, "--metrics", metrics, "--weights", arguments.weights]
    words += ["--threads", "1", "--quiet", "--out", out]
    if arguments.reference:
        words += ["--reference", arguments.reference]
    return words


def prepare_report(results, out):
    """Each program writes into a copy, so that all start from the same files."""
    shutil.copytree(results, out, symlinks=True)
    return ["report", out]


def every_metric(program):
    listed = subprocess.run([program, "list", "metrics", "--json"], capture_output=True, text=True, check=True)
    return [metric["id"] for metric in json.loads(listed.stdout)]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("first")
    parser.add_argument("second")
    parser.add_argument("videos", nargs="*")
    parser.add_argument("--report", metavar="RESULTS", help="a results folder to time `report` on")
    parser.add_argument("--reference")
    parser.add_argument("--weights", default="synthetic", help="the demo's small networks hide slow loops")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--metrics", nargs="+", help="a row for each, such as psnr fid,kid (default: every metric)")
    arguments = parser.parse_args()
    if not arguments.videos and not arguments.report:
        parser.error("name videos, --report RESULTS, or both")

    jobs = {}
    if arguments.videos:
        for metrics in arguments.metrics or every_metric(arguments.first):
            jobs[metrics] = partial(prepare_score, arguments, metrics)
    if arguments.report:
        jobs["report"] = partial(prepare_report, arguments.report)

    print("| job | first build, s | second build, s | first / second |\n|---|---:|---:|---:|")
    failed = []
    for name, prepare in jobs.items():
        rounds = [processor_seconds([arguments.first, arguments.second], prepare) for _ in range(arguments.rounds)]
        if None in rounds:
            failed.append(name)
            continue
        first, second = (statistics.median(times) for times in zip(*rounds))
        ratio = statistics.median(one / other for one, other in rounds)
        print(f"| `{name}` | {first:.1f} | {second:.1f} | {ratio:.2f} |", flush=True)
    if failed:
        sys.exit(f"not compared, because the command failed: {' '.join(failed)}")


if __name__ == "__main__":
    main()
