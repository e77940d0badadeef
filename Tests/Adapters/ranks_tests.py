"""Tests the example in ranks/. Usage: python3 Tests/Adapters/ranks_tests.py PROGRAM"""

import contextlib
import os
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

import numpy
from videos import read_video, stored_videos

PROGRAM = str(Path(sys.argv.pop(1)).resolve())


def processes(variable: str) -> dict[int, list[bytes]]:
    """The environments of the living processes that have inherited `NAME=value`."""
    found = {}
    for path in Path("/proc").glob("[0-9]*/environ"):
        with contextlib.suppress(OSError):
            environment = path.read_bytes().split(b"\0")
            if variable.encode() in environment:
                found[int(path.parent.name)] = environment
    return found


def wait_for_video(run: subprocess.Popen[bytes], folder: Path, model: str) -> Path:
    deadline = time.monotonic() + 600
    while not (videos := stored_videos(folder, model)):
        if run.poll() is not None or time.monotonic() > deadline:
            raise AssertionError(f"i2vbench stored no video of {model}; its exit code is {run.poll()}")
        time.sleep(0.05)
    return videos[0]


class RanksTests(unittest.TestCase):
    def test_ranks_work_together_and_none_survives(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        mark = f"RANKS_TEST={folder}"
        self.addCleanup(lambda: [os.kill(pid, signal.SIGKILL) for pid in processes(mark)])
        launcher = Path(__file__).resolve().parent / "ranks/ranks.sh"
        options = "--limit 2 --seeds 0..299 --generator-option speed=3 --lossless --metrics temporal_flickering --quiet"
        run = subprocess.Popen(["env", mark, PROGRAM, "sweep", "demo", "--generator", launcher, *options.split()], cwd=folder)
        video = wait_for_video(run, folder, "Ranks")

        # Ranks that hang in a collective do not end by themselves.
        ranks = [pid for pid, variables in processes(mark).items() if {b"RANK=0", b"RANK=1"} & set(variables)]
        self.assertEqual(len(ranks), 2, "the ranks that only gave the description must be gone")
        for pid in ranks:
            os.kill(pid, signal.SIGSTOP)
        for _ in range(2):
            run.send_signal(signal.SIGINT)
            time.sleep(0.2)
        run.wait(timeout=60)
        deadline = time.monotonic() + 5
        while processes(mark) and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assertEqual(list(processes(mark)), [])

        frames, _ = read_video(video)
        numpy.testing.assert_array_equal(frames, [numpy.roll(frames[0], 3 * number, axis=1) for number in range(8)])


if __name__ == "__main__":
    unittest.main()
