"""`i2vbench slurm` on a real Slurm. Started by run.sh, in an empty folder."""

from __future__ import annotations

import hashlib
import json
import os
import shutil
import sqlite3
import subprocess
import time
import unittest
import urllib.request
from contextlib import closing
from pathlib import Path
from typing import Any

from cluster import Cluster, output
from plain_png import plain_png

HOME = Path.cwd()
CLUSTER = Cluster(HOME / "cluster")
PLAN = """\
test_sets: [A, B]
models: [model.py]
seeds: {seeds}
metrics: [temporal_flickering, subject_consistency, inception_score@inception-v3]
weights: demo
"""
# B has one sample of A, and one other sample under a name that A has, too: 9 samples, 8 of them different.
SAMPLES = {"A": {"1": 1, "2": 2, "3": 3, "4": 4, "5": 5}, "B": {"2": 6, "3": 3, "7": 7, "8": 8}}


def setUpModule() -> None:
    unittest.addModuleCleanup(CLUSTER.stop)
    CLUSTER.start()


def i2vbench(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["i2vbench", *arguments], check=False, capture_output=True, text=True)


def results(folder: str) -> dict[str, Any]:
    """The videos and the tables of a results folder, and the values of sets."""
    root = Path(folder)
    files = [path for path in root.glob("videos/**/*") if path.is_file()]
    found: dict[str, Any] = {str(path.relative_to(root)): hashlib.sha256(path.read_bytes()).hexdigest() for path in files}
    for suite in SAMPLES:
        for name in ("scores.csv", "tables/summary.md"):
            found[f"{suite}/{name}"] = (root / suite / name).read_text()
    with closing(sqlite3.connect(root / "store.sqlite")) as database:
        query = """
            SELECT metric, category, count, value FROM set_score
            WHERE run IN (SELECT id FROM run ORDER BY requested DESC LIMIT 2) ORDER BY 1, 2, 3, 4"""
        found["sets"] = database.execute(query).fetchall()
    return found


class SlurmTests(unittest.TestCase):
    maxDiff = None

    def setUp(self) -> None:
        folder = HOME / f"a project {self._testMethodName}"
        self.control = folder / "control"
        self.control.mkdir(parents=True)
        os.environ["MODEL_CONTROL"] = str(self.control)
        os.chdir(folder)
        for script in ("model.py", "plain_png.py"):
            shutil.copy(Path(__file__).with_name(script), script)
        for suite, samples in SAMPLES.items():
            Path(suite).mkdir()
            for name, number in samples.items():
                Path(f"{suite}/{name}.png").write_bytes(plain_png(bytes([30 * number, 90, 9])))
                Path(f"{suite}/{name}.txt").write_text(f"prompt {number}\n")
        self.addCleanup(CLUSTER.cancel_all)

    def plan(self, seeds: str) -> None:
        Path("plan.yaml").write_text(PLAN.format(seeds=seeds))

    def submit(self, tasks: int, *options: str) -> str:
        """Returns the number of the array."""
        command = ["slurm", "submit", "plan.yaml", "--array", str(tasks), "--node-folder", str(Path.cwd() / "node")]
        result = i2vbench(*command, "--cpus-per-task", "1", "--offline", "--json", *options)
        self.assertEqual(result.returncode, 0, result.stderr)
        return json.loads(result.stdout)["array"]

    def status(self, exit_code: int) -> dict[str, Any]:
        result = i2vbench("slurm", "status", "plan.yaml", "--json")
        self.assertEqual(result.returncode, exit_code, result.stdout + result.stderr + self.logs())
        return json.loads(result.stdout)

    def logs(self) -> str:
        return "".join(f"\n{path}:\n{path.read_text()}" for path in sorted(Path("runs/plan/slurm").glob("*.log")))

    def generated(self) -> list[str]:
        path = self.control / "generated"
        return path.read_text().splitlines() if path.exists() else []

    def submit_and_hold(self, tasks: int, *options: str) -> str:
        """Returns when every task has finished two videos and waits in its third."""
        (self.control / "hold").touch()
        array = self.submit(tasks, *options)

        def all_wait() -> bool:
            return len(list(self.control.glob("waiting-*"))) == tasks

        CLUSTER.wait("all tasks wait", lambda: all_wait() or not output("squeue", "--noheader"))
        self.assertTrue(all_wait(), self.logs())
        return array

    def assert_equal_to_single_process(self) -> None:
        alone = i2vbench("sweep", "plan.yaml", "--out", "alone", "--quiet")
        self.assertEqual(alone.returncode, 0, alone.stderr)
        expected = results("alone")
        self.assertTrue(expected["sets"])
        self.assertEqual(results("runs/plan"), expected)

    def test_cancelled_extended_and_submitted_with_another_array_size(self) -> None:
        self.plan("0..1")
        array = self.submit_and_hold(3)
        output("scancel", array)
        CLUSTER.wait_until_idle()
        status = self.status(exit_code=2)
        self.assertEqual([task["state"] for task in status["tasks"]], ["CANCELLED"] * 3)
        self.assertEqual(len(self.generated()), 6)
        self.assertEqual(status["planned_videos"], 18)
        # Two of them are of the sample that both test sets have.
        self.assertEqual(status["finished_videos"], 8)
        self.assertEqual(status["failed_videos"], 0)
        self.assertIn("Submit the plan again with `i2vbench slurm submit plan.yaml --array 3", status["next"])
        self.assertIn("shards 1, 2, 3 are unfinished. Submit the plan again", self.logs())

        shown = i2vbench("show", "runs/plan")
        self.assertEqual(shown.returncode, 0, shown.stderr)
        self.assertIn("results of 3 shards before the merge", shown.stderr)
        self.assertIn("6 of 10", self.page_of_view())

        (self.control / "hold").unlink()
        self.plan("0..2")
        array = self.submit(2, "--sbatch=--hold")
        self.plan("7")
        output("scontrol", "release", f"{array},{self.status(exit_code=2)['report']}")
        CLUSTER.wait_until_idle()
        self.assertEqual(self.status(exit_code=0)["finished_videos"], 27)
        self.assertEqual(len(self.generated()), 24)
        self.assertEqual(len(set(self.generated())), 24)

        self.plan("0..2")
        self.submit(4)
        CLUSTER.wait_until_idle()
        self.status(exit_code=0)
        self.assertEqual(len(self.generated()), 24)
        self.assertEqual(i2vbench("show", "runs/plan").stderr, "")
        self.assert_equal_to_single_process()

    def page_of_view(self) -> str:
        command = ["i2vbench", "view", "runs/plan", "--port", "0"]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
            try:
                assert server.stdout is not None
                address = server.stdout.readline().split()[-1]
                opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
                return opener.open(address + "run?run=0:1").read().decode()
            finally:
                server.terminate()

    def test_the_last_task_requeues_only_itself_at_its_time_limit(self) -> None:
        self.plan("0..1")
        array = self.submit_and_hold(2, "--time", "30:00")
        # What `--signal=B:USR1@120` makes Slurm send before the limit.
        output("scancel", "--batch", "--signal=USR1", f"{array}_2")
        CLUSTER.wait("the task is requeued", lambda: self.status(exit_code=2)["tasks"][1]["state"] == "PENDING")
        tasks = self.status(exit_code=2)["tasks"]
        self.assertEqual(tasks[0]["state"], "RUNNING")
        self.assertEqual(tasks[1]["videos"], 2)

        # It goes on as if on another node. A further submission waits for it and finds nothing to do.
        shutil.rmtree(f"node/i2vbench-{array}-2")
        self.submit(3)
        (self.control / "hold").unlink()
        # A node rejects a job whose credential is not newer, in whole seconds, than the end of its last turn.
        time.sleep(2)
        output("scontrol", "update", f"jobid={array}_2", "starttime=now")
        CLUSTER.wait_until_idle()
        self.status(exit_code=0)
        self.assertEqual(len(self.generated()), 16)
        self.assertEqual(list(Path("node").iterdir()), [])
        self.assert_equal_to_single_process()

    def test_a_task_that_runs_out_of_time_in_a_video_keeps_the_finished_ones(self) -> None:
        self.plan("0")
        # SIGWINCH, which is ignored, replaces the warning that would make it requeue itself in time.
        array = self.submit_and_hold(1, "--time", "1", "--sbatch=--signal=B:28@1")

        def has_ended() -> bool:
            # A running task can be missing from a list of running jobs for a moment, so this waits for the final state.
            return output("squeue", "--noheader", "--states=all", f"--jobs={array}", "--format=%T").strip() == "TIMEOUT"

        CLUSTER.wait("the time limit ends the task", has_ended, seconds=240)
        self.assertEqual(self.status(exit_code=2)["tasks"][0]["state"], "TIMEOUT", self.logs())
        self.assertEqual(self.status(exit_code=2)["tasks"][0]["videos"], 2, self.logs())

        CLUSTER.cancel_all()
        shutil.rmtree("node")
        (self.control / "hold").unlink()
        self.submit(2)
        CLUSTER.wait_until_idle()
        self.assertEqual(self.status(exit_code=0)["finished_videos"], 9)
        self.assertEqual(len(self.generated()), 8)

    def test_a_task_that_finishes_nothing_is_not_requeued(self) -> None:
        self.plan("0")
        (self.control / "slow").touch()
        array = self.submit_and_hold(1, "--time", "30:00")
        output("scancel", "--batch", "--signal=USR1", f"{array}_1")
        CLUSTER.wait_until_idle()
        status = self.status(exit_code=2)
        self.assertEqual(status["tasks"][0]["state"], "FAILED")
        self.assertIn("Use a longer --time", status["reason"])

    def test_failed_videos_are_counted_and_explained(self) -> None:
        self.plan("0")
        (self.control / "fail").touch()
        self.submit(2)
        CLUSTER.wait_until_idle()
        status = self.status(exit_code=2)
        self.assertEqual(status["planned_videos"], 9)
        self.assertEqual(status["finished_videos"], 0)
        self.assertEqual(status["failed_videos"], 9)
        self.assertIn("missing_module", status["reason"])
        self.assertIn("missing_module", Path(status["log"]).read_text())
        self.assertIn("Fix the cause", status["next"])
        self.assertIn("0 of 5, 5 failed", self.page_of_view())

        (self.control / "fail").unlink()
        self.submit(3)
        CLUSTER.wait_until_idle()
        self.assertEqual(self.status(exit_code=0)["finished_videos"], 9)


if __name__ == "__main__":
    unittest.main()
