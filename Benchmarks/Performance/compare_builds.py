#!/usr/bin/env python3
"""Compares two builds of i2vbench by the processor time that each metric takes.

    compare_builds.py .build/quick/i2vbench .build/release/i2vbench clips/ --reference real/

Both run at the same time, on one thread each: the speed of a shared machine varies by more than the builds differ.
"""
import argparse
import json
import os
import statistics
import subprocess
import sys
import tempfile


def processor_seconds(programs, arguments, metrics):
    """User and system time of each program, None where one fails.

    Every run has a folder of its own: stores beside each other share features.
    """
    with tempfile.TemporaryDirectory() as folder:
        processes = []
        for place, program in enumerate(programs):
            command = [program, "score", *arguments.videos, "--metrics", metrics, "--weights", arguments.weights]
            command += ["--threads", "1", "--quiet", "--out", os.path.join(folder, str(place), "results")]
            if arguments.reference:
                command += ["--reference", arguments.reference]
            processes.append(subprocess.Popen(command, stdout=subprocess.DEVNULL))
        ends = [os.wait4(process.pid, 0) for process in processes]
    if any(status for _, status, _ in ends):
        return None
    return [used.ru_utime + used.ru_stime for _, _, used in ends]


def every_metric(program):
    listed = subprocess.run([program, "list", "metrics", "--json"], capture_output=True, text=True, check=True)
    return [metric["id"] for metric in json.loads(listed.stdout)]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("first")
    parser.add_argument("second")
    parser.add_argument("videos", nargs="+")
    parser.add_argument("--reference")
    parser.add_argument("--weights", default="synthetic", help="the demo's small networks hide slow loops")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--metrics", nargs="+", help="a row for each, such as psnr fid,kid (default: every metric)")
    arguments = parser.parse_args()
    print("| metrics | first build, s | second build, s | first / second |\n|---|---:|---:|---:|")
    failed = []
    for metrics in arguments.metrics or every_metric(arguments.first):
        rounds = [
            processor_seconds([arguments.first, arguments.second], arguments, metrics) for _ in range(arguments.rounds)
        ]
        if None in rounds:
            failed.append(metrics)
            continue
        first, second = (statistics.median(times) for times in zip(*rounds))
        ratio = statistics.median(one / other for one, other in rounds)
        print(f"| `{metrics}` | {first:.1f} | {second:.1f} | {ratio:.2f} |", flush=True)
    if failed:
        sys.exit(f"not compared, because `score` failed: {' '.join(failed)}")


if __name__ == "__main__":
    main()
