"""Tests of the installed package, for `Packaging/test-wheel.sh`."""

import contextlib
import io
import json
import os
import posixpath
import re
import subprocess
import sys
import tempfile
import unittest
import warnings
from pathlib import Path
from unittest import mock

import i2vbench

try:
    import numpy
except ImportError:
    numpy = None  # type: ignore[assignment]


class PackageTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        os.chdir(folder.name)
        subprocess.run([i2vbench.program(), "demo", "render", "--count", "2", "--out", "videos", "--quiet"], check=True)

    def score(self, videos: object, **arguments: object) -> i2vbench.Result:
        arguments.setdefault("metrics", ["temporal_flickering"])
        return i2vbench.score(videos, weights="demo", progress=False, **arguments)  # type: ignore[arg-type]

    def test_a_name_is_not_taken_for_progress(self) -> None:
        os.makedirs("dated")
        Path("dated/good.mp4").write_bytes(next(Path("videos").rglob("*.mp4")).read_bytes())
        Path("dated/bad.mp4").write_text("no video")
        Path("dated/list.csv").write_text("id,video\n2024/04,good.mp4\n2024/05,bad.mp4\n")
        with contextlib.redirect_stderr(io.StringIO()) as shown:
            i2vbench.score("dated/list.csv", metrics=["temporal_flickering"])
        self.assertRegex(shown.getvalue(), "(?m)^failed: 2024/05")
        self.assertNotIn("scoring video", shown.getvalue())

    def test_only_records_are_progress_or_errors(self) -> None:
        messages, display = i2vbench._program.Messages(), mock.Mock()
        progress = '{"kind": "progress", "text": "any: words", "done": 1, "total": 2}'
        messages.read(io.StringIO(f"clip 3/4\nerror: of a library\nhalf\x1e{progress}\nname\x1e7\n"), display)
        display.advance.assert_called_once_with("any: words", 1, 2)
        self.assertEqual(display.note.call_count, 4)
        self.assertEqual(messages.error, "clip 3/4\nerror: of a library\nhalf\nname7")
        messages.read(io.StringIO('\x1e{"kind": "error", "text": "one\\nUsage: two"}\n'), display)
        self.assertEqual(messages.error, "one\nUsage: two")

    @unittest.skipIf(numpy is None, "needs NumPy")
    def test_one_pixel_or_video_does_not_change_a_batch(self) -> None:
        videos = numpy.random.default_rng(0).random((3, 4, 32, 32, 3), dtype="float32")

        def values(result: i2vbench.Result) -> list:
            return [score.value for score in result.video_scores()]

        with i2vbench.Scorer(["flicker"], threads=1, offline=True) as scorer, warnings.catch_warnings():
            warnings.simplefilter("error")
            expected = values(scorer(videos))
            self.assertEqual(values(scorer(videos * 2 - 1, value_range=(-1, 1))), expected)
            videos[0, 0, 0, 0, 0] = -0.02
            self.assertEqual(values(scorer(videos))[1:], expected[1:])
            videos[0, 0, 0, 0, 0] = -0.2
            with self.assertWarnsRegex(UserWarning, "value_range"):
                self.assertEqual(values(scorer(videos))[1:], expected[1:])
            self.assertEqual(values(scorer(videos, value_range=(0, 1)))[1:], expected[1:])
            with self.assertWarnsRegex(UserWarning, "far outside"):
                scorer(videos * 255, value_range=(0, 1))
            videos[0, 0, 0, 0, 0] = numpy.nan
            for value_range in (None, (0, 1)):
                result = scorer(videos, value_range=value_range)
                self.assertEqual((values(result)[-2:], len(result.failures)), (expected[1:], 1))

    def test_values(self) -> None:
        result = self.score("videos/balls", metrics=["temporal_flickering", "fvd"], reference="videos/fish")
        value = result["temporal_flickering"]
        self.assertEqual((result.videos, value.n), (2, 2))
        self.assertTrue(0.5 < float(value) <= 1 and value.error is not None)
        self.assertEqual(result["fvd"], result["fvd@i3d-tats"])
        self.assertIn("<td>temporal_flickering</td>", result._repr_html_())
        self.assertTrue((result.folder / "report.html").exists())
        with self.assertRaises(KeyError):
            result["fid"]

    def test_systems(self) -> None:
        result = self.score({"one": "videos/balls", "two": "videos/fish"})
        self.assertEqual(list(result.systems), ["one", "two"])
        with self.assertRaises(KeyError):
            result["temporal_flickering"]
        again = self.score("videos/balls")
        self.assertEqual(again["temporal_flickering"], result.systems["one"]["temporal_flickering"])

    def test_errors_are_the_programs(self) -> None:
        with self.assertRaises(i2vbench.I2VBenchError) as caught:
            self.score("videos", metrics=["clipsin"])
        self.assertEqual(caught.exception.exit_code, 64)
        self.assertIn("clipsim", str(caught.exception))
        with self.assertRaises(i2vbench.I2VBenchError):
            self.score("nowhere")

    def test_damaged_videos_are_no_error(self) -> None:
        Path("some").mkdir()
        whole = next(Path("videos/balls").iterdir()).read_bytes()
        Path("some/a.mp4").write_bytes(whole)
        Path("some/b.mp4").write_bytes(whole[: len(whole) // 2])
        result = self.score("some")
        self.assertEqual([failure.videos for failure in result.failures], [["b"]])
        self.assertEqual(result["temporal_flickering"].n, 1)

    def test_comparison_report_and_generation(self) -> None:
        one = self.score("videos/balls", out="one")
        two = self.score("videos/balls", out="two")
        self.assertTrue(all(finding.difference == 0 for finding in i2vbench.compare(one, two).findings))
        folder = i2vbench.report(one, out="tables", formats=["latex"])
        self.assertTrue((folder / "tables/summary.tex").exists())
        variant = next(iter(one.systems))
        plain = json.loads(i2vbench.table(one, format="json", style="plain", rename={variant: "a=b, c"}))
        self.assertEqual([row[0]["text"] for row in plain["tables"][0]["rows"]], ["a=b, c"])
        image = next(Path("videos/balls").iterdir())
        video = i2vbench.generate(image, "a ball", "ball.mp4", weights="demo", options={"steps": 2}, progress=False)
        self.assertGreater(video.stat().st_size, 1000)

    def test_a_training_is_logged_by_step(self) -> None:
        levels = {f"ft (weights {name})": name for name in ("checkpoint-1000", "checkpoint-500", "final_checkpoint")}
        systems = [
            {"name": name, "metrics": {"psnr": {"value": value, "error": None, "n": 2}}} for value, name in enumerate(levels)
        ]
        final = {"name": "generator-weights", "checkpoint": {}}
        variants = [{"id": name, "title": name, "settings": [final]} for name in levels]
        record = {"order": ["psnr"], "systems": systems, "videos": 6, "left_out": [], "failures": [], "notes": []}
        result = i2vbench.Result({**record, "content": {"variants": variants}})
        tracker = mock.Mock()
        with mock.patch.object(i2vbench.Result, "factors", {"generator-weights": levels}):
            result.log_to_tensorboard(tracker)
            result.log_to_tensorboard(tracker, step=7)
            result.log_to_wandb(tracker)
            final["checkpoint"] = {"final_step": 1200}
            result.log_to_tensorboard(tracker)
        scalars = [call[0] for call in tracker.add_scalar.call_args_list]
        self.assertEqual(scalars[-1], ("i2vbench/ft/psnr", 2, 1200))
        self.assertEqual(scalars[:2], [("i2vbench/ft/psnr", 1, 500), ("i2vbench/ft/psnr", 0, 1000)])
        self.assertEqual([step for _, _, step in scalars[2:6]], [None, 7, 7, 7])
        self.assertEqual(tracker.log.call_args_list[0], mock.call({"i2vbench_ft_psnr": 1, "i2vbench_step": 500}))

    def test_names_for_trackers(self) -> None:
        names = ["ours (step 5k)", "ours [step 5k]", "wan2.1+lora", "雪", "../a//b", "x" * 255]
        value = {"value": 1.0, "error": None, "n": 2}
        systems = [{"name": name, "metrics": {"fvd@i3d-tats": value}} for name in names]
        result = i2vbench.Result(
            {"order": ["fvd@i3d-tats"], "systems": systems, "videos": 8, "left_out": [], "failures": [], "notes": []}
        )
        run = mock.Mock()
        result.log_to_wandb(run, step=1)
        logged = run.log.call_args[0][0]
        self.assertEqual(len(logged), len(names))
        # As its documentation has it: others cannot be sorted or filtered.
        self.assertTrue(all(re.fullmatch("[_a-zA-Z][_a-zA-Z0-9]*", name) for name in logged), logged)
        with mock.patch.dict(sys.modules, mlflow=mock.Mock()) as modules:
            result.log_to_mlflow()
            logged = modules["mlflow"].log_metrics.call_args[0][0]
        self.assertEqual(len(logged), len(names))
        # As MLflow's validation has it.
        self.assertTrue(all(re.fullmatch(r"[/\w.\- ]{1,250}", name) for name in logged), logged)
        self.assertTrue(all(posixpath.normpath(name) == name for name in logged), logged)
        self.assertIn("i2vbench/wan2.1_lora/fvd.i3d-tats", logged)

    @unittest.skipIf(numpy is None, "needs NumPy")
    def test_arrays(self) -> None:
        frames = numpy.random.default_rng(0).integers(0, 256, (2, 8, 3, 32, 48), dtype=numpy.uint8)
        expected = 1 - numpy.abs(numpy.diff(frames.astype(float), axis=1)).mean() / 255
        result = self.score(frames, prompts=["a", "b"])
        self.assertAlmostEqual(float(result["temporal_flickering"]), expected, places=6)
        for same in (frames.transpose(0, 1, 3, 4, 2), (frames / 255).astype(numpy.float32), list(frames)):
            self.assertAlmostEqual(float(self.score(same)["temporal_flickering"]), expected, places=5)
        with self.assertRaises(ValueError):
            self.score(frames[0, 0])

    @unittest.skipIf(numpy is None, "needs NumPy")
    def test_a_scorer_gives_the_same_numbers(self) -> None:
        random = numpy.random.default_rng(0)
        metrics = ["temporal_flickering", "subject_consistency", "overall_consistency", "fid"]
        with i2vbench.Scorer(metrics, reference="videos/fish", weights="demo") as scorer:
            for _ in range(2):
                frames = random.random((2, 8, 3, 64, 64), dtype=numpy.float32)
                found = scorer(frames, prompts=["a", "b"])
                expected = self.score(frames, metrics=metrics, reference="videos/fish", prompts=["a", "b"])
                self.assertEqual(found.systems, expected.systems)
                self.assertEqual(found["temporal_flickering"].n, 2)
            with self.assertRaises(i2vbench.I2VBenchError) as caught:
                scorer("nowhere")
            self.assertIn("nowhere", str(caught.exception))
            # In a folder of its own: results of the same videos in one folder are shown together.
            expected = self.score("videos", metrics=metrics, reference="videos/fish", out="scored")
            self.assertEqual(scorer("videos").systems, expected.systems)
        with i2vbench.Scorer(["clipsin"]) as scorer, self.assertRaises(i2vbench.I2VBenchError) as caught:
            scorer("videos")
        self.assertIn("clipsim", str(caught.exception))


if __name__ == "__main__":
    unittest.main()
