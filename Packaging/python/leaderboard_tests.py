"""Tests of `i2vbench.vbench` for the leaderboard: labelled dimensions, the long modes, totals and the submission."""

from __future__ import annotations

import contextlib
import io
import json
import os
import shutil
import subprocess
import tempfile
import unittest
import zipfile
from pathlib import Path
from typing import Any

import i2vbench
from i2vbench import vbench

PROMPTS: list[dict[str, Any]] = [
    {"prompt_en": "a pink ball", "dimension": ["color"], "auxiliary_info": {"color": {"color": "pink"}}},
    {
        "prompt_en": "a ball on a floor",
        "dimension": ["spatial_relationship", "multiple_objects", "appearance_style"],
        "auxiliary_info": {
            "spatial_relationship": {
                "spatial_relationship": {"object_a": "ball", "object_b": "floor", "relationship": "on the top of"}
            },
            "multiple_objects": {"object": "ball and floor"},
            "appearance_style": {"appearance_style": "pixel art"},
        },
    },
    {"prompt_en": "A person is bowling", "dimension": ["human_action"]},
]


class LeaderboardTests(unittest.TestCase):
    """All videos are one clip of 33 frames at 8 frames a second, which the long protocol cuts in three."""

    @classmethod
    def setUpClass(cls) -> None:
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.addClassCleanup(os.chdir, os.getcwd())
        os.chdir(folder.name)
        render = ["demo", "render", "--count", "1", "--category", "balls", "--frames", "33", "--out", "clips"]
        subprocess.run([i2vbench.program(), *render, "--quiet"], check=True)
        names = [f"suite/{entry['prompt_en']}-0.mp4" for entry in PROMPTS] + ["own/ball.mp4", "cut/ball_1.mp4"]
        for name in names:
            Path(name).parent.mkdir(exist_ok=True)
            shutil.copy("clips/balls/balls-0000.mp4", name)
        Path("prompts.json").write_text(json.dumps(PROMPTS))

    def evaluate(self, videos: str, dimensions: list[str], **options: Any) -> Any:
        with contextlib.redirect_stdout(io.StringIO()), contextlib.redirect_stderr(io.StringIO()):
            scorer = vbench.VBenchLong("cpu", "prompts.json", "scores", weights="demo", progress=False)
            scorer.evaluate(videos, "run", dimension_list=dimensions, **options)
        return json.loads(Path("scores/run_eval_results.json").read_text())

    def test_labelled_dimensions_have_vbenchs_keys(self) -> None:
        keys = {
            "color": ["cur_success_frame_rate"],
            "multiple_objects": ["success_frame_count", "frame_count"],
            "spatial_relationship": ["frame_results"],
            "appearance_style": ["frame_results", "cur_sim"],
            "human_action": ["cor_num_per_video"],
        }
        results = self.evaluate("suite", list(keys))
        for dimension, own in keys.items():
            self.assertEqual(list(results[dimension][1][0]), ["video_path", "video_results", *own])
        self.assertEqual(len(results["appearance_style"][1][0]["frame_results"]), 33)
        self.assertGreater(results["color"][0], 0.5)

    def test_the_long_mode_gives_the_values_of_score(self) -> None:
        dimensions = ["subject_consistency", "temporal_flickering"]
        results = self.evaluate("own", dimensions, mode="long_custom_input", dev_flag=True)
        metrics = [f"{name}@long" for name in dimensions]
        scored = i2vbench.score("own", metrics=metrics, weights="demo", progress=False, out="run")
        for name, metric in zip(dimensions, metrics):
            self.assertAlmostEqual(results[name][0], float(scored[metric]), places=12)
        paths = [clip["video_path"] for clip in results["temporal_flickering"][1]]
        self.assertEqual(paths, [f"own/split_clip/ball/ball_00{number}.mp4" for number in range(3)])

    def test_only_clips_count_without_the_flag_or_with_an_underscore(self) -> None:
        for videos, flag in (("own", False), ("cut", True)):
            results = self.evaluate(videos, ["subject_consistency"], mode="long_custom_input", dev_flag=flag)
            clips = results["subject_consistency"][1]
            self.assertEqual([clip["video_results"] for clip in clips], [clip["inclip_score"] for clip in clips])

    def test_splitting_at_scene_cuts_is_refused(self) -> None:
        with self.assertRaisesRegex(i2vbench.I2VBenchError, "use_semantic_splitting"):
            self.evaluate("own", ["dynamic_degree"], mode="long_custom_input", use_semantic_splitting=True)

    def test_the_suite_writes_a_submission(self) -> None:
        with contextlib.redirect_stdout(io.StringIO()), contextlib.redirect_stderr(io.StringIO()):
            scorer = vbench.VBench("cpu", "prompts.json", "scores", weights="demo", progress=False)
            scores = scorer.evaluate_suite("suite", "long", long=True)
        with zipfile.ZipFile("scores/long_submission.zip") as archive:
            results = json.loads(archive.read("eval_results.json"))
            self.assertIn("--weights demo", archive.read("WARNINGS.txt").decode())
        self.assertEqual({name: result[0] for name, result in results.items()}, scores)
        self.assertEqual(len(results["appearance_style"][1]), 3)
        # Its clips last 10 seconds.
        self.assertEqual(len(results["human_action"][1]), 1)

    def test_the_published_totals_of_videocrafter_2(self) -> None:
        row = {
            "subject_consistency": 96.85, "background_consistency": 98.22, "temporal_flickering": 98.41,
            "motion_smoothness": 97.73, "dynamic_degree": 42.50, "aesthetic_quality": 63.13, "imaging_quality": 67.22,
            "object_class": 92.55, "multiple_objects": 40.66, "human_action": 95.00, "color": 92.92,
            "spatial_relationship": 35.86, "scene": 55.29, "appearance_style": 25.13, "temporal_style": 25.84,
            "overall_consistency": 28.23,
        }  # fmt: skip
        totals = vbench.totals({name: value / 100 for name, value in row.items()})
        for part, expected in (("quality", 0.821971482), ("semantic", 0.734181669), ("total", 0.804413520)):
            self.assertAlmostEqual(totals[part] or 0, expected, places=8)


if __name__ == "__main__":
    unittest.main()
