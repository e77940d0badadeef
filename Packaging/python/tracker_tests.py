"""Logs a training to the real trackers, offline. Each test is skipped without its library."""

import importlib
import os
import tempfile
import unittest
from unittest import mock

import i2vbench

OFFLINE = {
    "WANDB_MODE": "offline",
    "WANDB_SILENT": "true",
    "WANDB_ERROR_REPORTING": "false",
    "MLFLOW_DISABLE_TELEMETRY": "true",
    "MLFLOW_ALLOW_FILE_STORE": "true",
}
PSNR = {"checkpoint-1000": 21.0, "checkpoint-500": 20.0, "final_checkpoint": 22.0}
CURVE = [(500, 20.0), (1000, 21.0), (1200, 22.0)]


class TrackerTests(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name
        levels = {f"ft (weights {level})": level for level in PSNR}
        for patch in (mock.patch.dict(os.environ, OFFLINE), mock.patch.object(i2vbench.Result, "factors", {"generator-weights": levels})):
            patch.start()
            self.addCleanup(patch.stop)
        systems = [{"name": name, "metrics": {"psnr": {"value": PSNR[level], "error": None, "n": 2}}} for name, level in levels.items()]
        settings = [{"name": "generator-weights", "checkpoint": {"final_step": 1200}}]
        variants = [{"id": name, "title": name, "settings": settings} for name in levels]
        record = {"order": ["psnr"], "systems": systems, "videos": 6, "left_out": [], "failures": [], "notes": []}
        self.result = i2vbench.Result({**record, "content": {"variants": variants}})

    def library(self, name):
        try:
            return importlib.import_module(name)
        except ImportError as error:
            self.skipTest(f"{name} cannot be imported: {error}")

    def test_tensorboard(self):
        events = self.library("tensorboard.backend.event_processing.event_accumulator").EventAccumulator(self.folder)
        with self.library("torch.utils.tensorboard").SummaryWriter(self.folder) as writer:
            self.result.log_to_tensorboard(writer)
        self.assertEqual([(point.step, point.value) for point in events.Reload().Scalars("i2vbench/ft/psnr")], CURVE)

    def test_mlflow(self):
        mlflow = self.library("mlflow")
        mlflow.set_tracking_uri(f"file://{self.folder}/runs")
        with mlflow.start_run() as run:
            self.result.log_to_mlflow()
        history = mlflow.MlflowClient().get_metric_history(run.info.run_id, "i2vbench/ft/psnr")
        self.assertEqual([(point.step, point.value) for point in history], CURVE)

    def test_wandb_in_a_run_that_is_beyond_the_checkpoints(self):
        with self.library("wandb").init(dir=self.folder) as run:
            run.log({"loss": 1}, step=5000)
            self.result.log_to_wandb(run)
            self.assertEqual((run.summary["i2vbench_step"], run.summary["i2vbench_ft_psnr"]), CURVE[-1])


if __name__ == "__main__":
    unittest.main()
