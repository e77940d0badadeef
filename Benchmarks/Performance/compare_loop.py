#!/usr/bin/env python3
"""Times a sweep of a custom model against the bare loop that loads it once and only generates.

    compare_loop.py .build/release/i2vbench clip.mp4 --workers 8 --seconds 3

The model is sleeping_model.py, which returns the frames of the clip. Needs ffmpeg.
"""

import argparse
import hashlib
import json
import os
import resource
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

MODEL = Path(__file__).resolve().with_name("sleeping_model.py")


def prepare(folder: Path, arguments: argparse.Namespace) -> None:
    """Writes the frames as a NumPy file, a test set and the plan."""
    width, height, count = map(int, arguments.size.split("x"))
    read = ["ffmpeg", "-v", "error", "-stream_loop", "-1", "-i", arguments.clip, "-vf", f"scale={width}:{height}"]
    raw = ["-frames:v", str(count), "-f", "rawvideo", "-pix_fmt", "rgb24", "-"]
    pixels = subprocess.run(read + raw, check=True, stdout=subprocess.PIPE).stdout
    header = str({"descr": "|u1", "fortran_order": False, "shape": (count, height, width, 3)})
    (folder / "frames.npy").write_bytes(b"\x93NUMPY\x01\x00\x76\x00" + f"{header:117}\n".encode() + pixels)

    (folder / "images").mkdir()
    subprocess.run([*read, "-frames:v", str(arguments.samples), f"{folder}/images/%04d.png"], check=True)
    for image in list((folder / "images").iterdir()):
        image.with_suffix(".txt").write_text(f"scene {image.stem}")
    plan = {
        "test_sets": ["images"],
        "models": [str(MODEL)],
        "options": {"level": list(range(arguments.variants))},
        "metrics": ["temporal_flickering"],
        "workers": arguments.workers,
    }
    (folder / "plan.yaml").write_text(json.dumps(plan))


def cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(commands: list[list[str]], folder: Path, arguments: argparse.Namespace) -> dict[str, float]:
    """Runs the commands in parallel."""
    loads = folder / "loads.txt"
    loads.write_text("")
    settings = {
        "frames": str(folder / "frames.npy"),
        "loads": str(loads),
        "seconds": arguments.seconds,
        "restarts": arguments.restarts,
    }
    environment = os.environ | {"SLEEPING_MODEL": json.dumps(settings)}
    begin, cpu_before = time.monotonic(), cpu_seconds()
    processes = [subprocess.Popen(words, cwd=folder, env=environment, stdout=subprocess.DEVNULL) for words in commands]
    statuses = [process.wait() for process in processes]
    if any(statuses):
        sys.exit(f"{commands[0][0]} ended with {statuses}")
    return {
        "seconds": round(time.monotonic() - begin, 2),
        "cpu_seconds": round(cpu_seconds() - cpu_before, 2),
        "loads": len(loads.read_text().splitlines()),
        "machine_load": round(os.getloadavg()[0], 1),
    }


def digest_of_videos(results: Path) -> str:
    """Equal for two programs that store the same videos under the same names."""
    digest = hashlib.sha256()
    for video in sorted((results / "videos").rglob("*.mp4")):
        digest.update(str(video.relative_to(results)).encode() + video.read_bytes())
    return digest.hexdigest()[:16]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("clip", help="a video with real footage, which takes longer to encode than drawings")
    parser.add_argument("--workers", type=int, default=1)
    parser.add_argument("--seconds", type=float, default=0.5, help="of one video; loading takes 20 times as long")
    parser.add_argument("--variants", type=int, default=12)
    parser.add_argument("--samples", type=int, default=16)
    parser.add_argument("--size", default="256x256x16", help="width, height and frames")
    parser.add_argument("--restarts", action="store_true", help="every variant needs a restart, like a checkpoint")
    parser.add_argument("--keep", metavar="FOLDER", help="where to keep the results of the sweep")
    arguments = parser.parse_args()

    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        prepare(folder, arguments)
        videos = arguments.variants * arguments.samples
        shares = [len(range(worker, videos, arguments.workers)) for worker in range(arguments.workers)]
        loop = measure([[sys.executable, str(MODEL), str(share)] for share in shares], folder, arguments)
        command = [str(Path(arguments.program).resolve()), "sweep", "plan.yaml", "--out", "results", "--quiet"]
        sweep = measure([command], folder, arguments)
        result = {
            "videos": videos,
            "bare_loop": loop,
            "sweep": sweep,
            "ratio": round(sweep["seconds"] / loop["seconds"], 3),
            "digest_of_videos": digest_of_videos(folder / "results"),
        }
        print(json.dumps(result))
        if arguments.keep:
            shutil.move(folder / "results", arguments.keep)


if __name__ == "__main__":
    main()
