#!/usr/bin/env python3
"""Measures the CPU work that a GPU would wait for, for several builds in turn. Needs FFmpeg and a C compiler, no GPU.

    Benchmarks/Performance/host_work/compare_host.py old/i2vbench .build/release/i2vbench [--cases six objects scenes]

Each build scores 832×480 videos with random weights on `onnx-cpu`, and the time inside ONNX Runtime is subtracted.
Figures are per video: the difference between a longer and a shorter command, so loading does not count.
Serial time is the time for which one of two cores is idle, so it needs an otherwise idle machine.
Bytes are all inputs and outputs of graphs, including those that a GPU would keep.
"""

import argparse
import json
import os
import re
import resource
import statistics
import subprocess
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent


@dataclass(frozen=True)
class Case:
    metrics: str
    frames: int
    few_videos: int
    many_videos: int
    # Detectors and decoders have to compute, because their results decide how much work follows.
    computes: bool


SIX = "temporal_flickering,motion_smoothness,dynamic_degree,subject_consistency,background_consistency,clipsim"
CASES = {
    "six": Case(SIX, frames=81, few_videos=2, many_videos=8, computes=False),
    # GRiT looks at up to 16 different frames of a video, so this is an eighth of the usual work.
    "objects": Case("object_consistency", frames=2, few_videos=1, many_videos=2, computes=True),
    "scenes": Case("scene_consistency@vbench", frames=16, few_videos=1, many_videos=2, computes=True),
}


@dataclass(frozen=True)
class Cost:
    host_seconds: float
    serial_seconds: float
    megabytes: float


def draw_videos(case: Case, count: int, folder: Path) -> Path:
    """Returns their manifest. Videos and prompts differ, so that no feature is cached."""
    entries = []
    for number in range(count):
        video = folder / f"{case.frames}-frames-{number}.mp4"
        if not video.exists():
            source = f"testsrc2=s=832x480:r=16,noise=alls=8:allf=t:all_seed={number}"
            encoding = ["-frames:v", str(case.frames), "-pix_fmt", "yuv420p", str(video)]
            subprocess.run(["ffmpeg", "-v", "error", "-f", "lavfi", "-i", source, *encoding], check=True)
        labels = {"prompt": f"test pattern number {number}", "objects": ["ball"], "scene": "studio"}
        entries.append({"id": str(number), "video": video.name, **labels})
    manifest = folder / "manifest.json"
    manifest.write_text(json.dumps(entries))
    return manifest


def child_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def score(program: str, case: Case, manifest: Path) -> Cost:
    threads = 1 if case.computes else 2
    environment = os.environ | {"METER_SKIPS": "0" if case.computes else "1"}
    with tempfile.TemporaryDirectory() as folder:
        command = [program, "score", str(manifest), "--metrics", case.metrics, "--weights", "synthetic", "--quiet"]
        command += ["--device", "onnx-cpu", "--threads", str(threads), "--out", f"{folder}/results"]
        cpu_start = child_seconds()
        clock_start = time.perf_counter()
        result = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
        clock = time.perf_counter() - clock_start
        cpu = child_seconds() - cpu_start
    calls = re.findall(r"meter: (\S+) seconds, (\d+) bytes", result.stderr)
    if result.returncode != 0 or not calls:
        raise SystemExit(f"{program} ended with {result.returncode}:\n{result.stdout}{result.stderr[-2000:]}")
    return Cost(
        host_seconds=cpu - sum(float(seconds) for seconds, _ in calls),
        serial_seconds=threads * clock - cpu,
        megabytes=sum(int(size) for _, size in calls) / 1e6,
    )


def cost_per_video(program: str, case: Case, folder: Path) -> Cost:
    few = score(program, case, draw_videos(case, case.few_videos, folder))
    many = score(program, case, draw_videos(case, case.many_videos, folder))
    videos = case.many_videos - case.few_videos
    return Cost(
        host_seconds=(many.host_seconds - few.host_seconds) / videos,
        serial_seconds=(many.serial_seconds - few.serial_seconds) / videos,
        megabytes=(many.megabytes - few.megabytes) / videos,
    )


def install_meter(folder: Path) -> None:
    wheel = Path(subprocess.check_output([HERE.parents[2] / "scripts/onnxruntime.sh"], text=True).strip())
    meter = folder / "meter.so"
    subprocess.run(["cc", "-O2", "-shared", "-fPIC", "-o", meter, HERE / "meter.c", "-ldl"], check=True)
    os.environ["METER_RUNTIME"] = str(next(wheel.glob("onnxruntime/capi/libonnxruntime.so*")))
    os.environ["I2VBENCH_ONNXRUNTIME"] = str(meter)
    os.environ["I2VBENCH_CHECKS"] = "never"  # Only the first command on a device pays for them.


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", nargs="+", help="builds of i2vbench; ratios are to the first")
    parser.add_argument("--cases", nargs="+", choices=list(CASES), default=list(CASES))
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[:2])
    print("| case | build | host, CPU s | ratio | serial, s | MB |\n|---|---|--:|--:|--:|--:|")
    with tempfile.TemporaryDirectory() as folder:
        install_meter(Path(folder))
        for name in options.cases:
            case = CASES[name]
            rounds = [
                [cost_per_video(program, case, Path(folder)) for program in options.programs]
                for _ in range(options.rounds)
            ]
            for index, program in enumerate(options.programs):
                host = statistics.median(costs[index].host_seconds for costs in rounds)
                ratio = statistics.median(costs[index].host_seconds / costs[0].host_seconds for costs in rounds)
                serial = statistics.median(costs[index].serial_seconds for costs in rounds)
                cells = [name, program, f"{host:.2f}", f"{ratio:.3f}", "–" if case.computes else f"{serial:.2f}"]
                print(f"| {' | '.join(cells)} | {rounds[0][index].megabytes:.0f} |", flush=True)


if __name__ == "__main__":
    main()
