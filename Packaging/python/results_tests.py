"""Tests of sweeps, loading, per-video values and printing, and of finding the executable."""

from __future__ import annotations

import csv
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import i2vbench

try:
    import pandas
except ImportError:
    pandas = None

FLICKER = "temporal_flickering"
PLAN = """
test_sets:
  - { test_set: demo, name: small, limit: 2 }
  - { test_set: demo, name: boats, limit: 1, categories: [boats] }
models: [consisti2v]
ablations: [full, S.Cond]
metrics: [temporal_flickering]
options: { steps: 1 }
"""


def command(*words: str) -> str:
    return subprocess.run([i2vbench.program(), *words], check=True, capture_output=True, text=True).stdout


def enter_temporary_folder(case: type[unittest.TestCase]) -> None:
    folder = tempfile.TemporaryDirectory()
    case.addClassCleanup(folder.cleanup)
    case.addClassCleanup(os.chdir, os.getcwd())
    os.chdir(folder.name)


class ScoredTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        enter_temporary_folder(cls)
        command("demo", "render", "--count", "6", "--category", "balls", "--category", "fish", "--out", "videos")
        cls.result = i2vbench.score("videos", metrics=[FLICKER], out="out", threads=1, progress=False)

    def test_per_frame_values_give_the_score_of_their_video(self) -> None:
        score = self.result.video_scores()[0]
        rows = [row for row in self.result.frame_values() if (row.sample, row.metric) == (score.sample, FLICKER)]
        self.assertEqual([row.frame for row in rows], list(range(1, len(rows) + 1)))
        self.assertAlmostEqual(1 - statistics.mean(row.value for row in rows) / 255, score.value)

    def test_a_loaded_result_gets_its_tests_when_they_are_needed(self) -> None:
        for steps in (1, 2):
            shutil.copytree("videos", f"grid/steps{steps}")
        scored = i2vbench.score("grid/steps{steps}/{category}/{sample}.mp4", metrics=[FLICKER], out="swept", per_video=True, progress=False)
        loaded = i2vbench.load("swept")
        self.assertEqual(loaded.video_scores(), scored.video_scores())
        for key in ("comparisons", "planned_comparisons", "claims"):
            self.assertTrue(loaded.to_dict()[key])
            self.assertEqual(loaded.to_dict()[key], scored.to_dict()[key])
        if pandas is not None:
            self.assertEqual(list(loaded.contrasts()["factor"]), ["steps"])

    def test_a_result_without_a_report_has_its_scores_and_folder(self) -> None:
        result = i2vbench.score("videos", metrics=[FLICKER], out="bare", no_report=True, threads=1, progress=False)
        self.assertEqual(result.video_scores(), self.result.video_scores())
        self.assertEqual(result.folder, Path("bare").resolve())
        self.assertFalse((result.folder / "report.md").exists())

    def test_events_have_their_kind_and_frames(self) -> None:
        Path("black").mkdir()
        header = "{'descr': '|u1', 'fortran_order': False, 'shape': (4, 16, 16, 3), }".ljust(117) + "\n"
        Path("black/=a.npy").write_bytes(b"\x93NUMPY\x01\x00\x76\x00" + header.encode() + bytes(4 * 16 * 16 * 3))
        result = i2vbench.score("black", metrics=[FLICKER], out="black-out", threads=1, progress=False)
        found = [(event.sample, event.kind, event.frame, event.last_frame) for event in result.events()]
        self.assertEqual(found, [("=a", "blank", 0, 3)])
        self.assertEqual({row.sample for row in result.frame_values()}, {"=a"})
        if pandas:
            self.assertEqual(list(result.per_event()["kind"]), ["blank"])
            self.assertEqual(set(result.per_frame()["metric"]), {FLICKER, "motion"})

    def test_printed_value_is_that_of_the_command_line(self) -> None:
        row = next(line for line in command("show", "out").splitlines() if line.startswith(FLICKER))
        value = self.result[FLICKER]
        self.assertEqual(value.scale, 100)
        self.assertEqual(value.scaled, value.value * 100)
        printed = [float(word.strip("[],")) for word in row.split()[2:5]]
        for number, expected in zip(printed, (value.value, *value.interval)):
            self.assertAlmostEqual(number, expected * 100, delta=0.051)
        self.assertEqual(str(value), "{:.2f} [{:.2f}, {:.2f}]".format(*(100 * x for x in (value.value, *value.interval))))

    def test_half_width_is_of_the_interval_not_the_standard_error(self) -> None:
        value = self.result[FLICKER]
        self.assertEqual(value.half_width, (value.interval[1] - value.interval[0]) / 2)
        self.assertGreater(value.half_width, 1.5 * value.error)

    def test_video_scores_are_those_of_the_csv_file(self) -> None:
        with open("out/scores.csv", encoding="utf-8") as file:
            expected = {row["sample"]: float(row["value"]) for row in csv.DictReader(file)}
        self.assertEqual(len(expected), 12)
        self.assertEqual({score.sample: score.value for score in self.result.video_scores()}, expected)

    def test_a_scorer_has_the_same_video_scores_and_interval(self) -> None:
        with i2vbench.Scorer([FLICKER]) as scorer:
            found = scorer("videos")
        self.assertEqual(found.video_scores(), self.result.video_scores())
        self.assertEqual(found[FLICKER].interval, self.result[FLICKER].interval)

    @unittest.skipIf(pandas is None, "pandas cannot be imported: not installed")
    def test_data_frames(self) -> None:
        frame = self.result.per_video()
        self.assertEqual(frame.groupby("category").size().to_dict(), {"balls": 6, "fish": 6})
        self.assertAlmostEqual(frame["value"].mean(), self.result[FLICKER].value)
        summary = self.result.to_pandas()
        self.assertEqual(list(summary.columns[:5]), ["system", "metric", "value", "error", "n"])
        self.assertEqual((summary["lower"][0], summary["upper"][0]), self.result[FLICKER].interval)

    def test_load_gives_the_same_result_also_after_moving(self) -> None:
        shutil.copytree("out", "2024")
        loaded = i2vbench.load("2024")
        self.assertEqual(loaded.systems, self.result.systems)
        self.assertEqual(loaded.video_scores(), self.result.video_scores())
        self.assertEqual(loaded.folder.resolve(), Path("2024").resolve())
        self.assertTrue(loaded.is_complete)

    def test_a_result_keeps_its_own_run(self) -> None:
        first = i2vbench.score("videos/balls", metrics=[FLICKER], out="twice", progress=False)
        i2vbench.score("videos/fish", metrics=[FLICKER], out="twice", progress=False)
        for result in (first, i2vbench.load("twice:1")):
            self.assertTrue(all(score.sample.startswith("balls") for score in result.video_scores()))
        self.assertTrue(all(score.sample.startswith("fish") for score in i2vbench.load("twice").video_scores()))

    def test_wrong_folders_are_explained(self) -> None:
        with self.assertRaisesRegex(i2vbench.I2VBenchError, "nowhere"):
            i2vbench.load("nowhere")
        with self.assertRaisesRegex(ValueError, r"use load\(\)"):
            i2vbench.load_sweep("out")

    def test_advice_for_a_model_name_works(self) -> None:
        models = {"new": "videos/balls", "old": "videos/fish"}
        result = i2vbench.score(models, metrics=[FLICKER], progress=False)
        with self.assertRaisesRegex(KeyError, r"result\.systems\['new'\]\[metric\]"):
            result["new"]
        self.assertEqual(result.systems["new"]["Temporal_Flickering"].n, 6)

    def test_comparison_has_direction_and_verdict(self) -> None:
        finding = i2vbench.compare(self.result, i2vbench.load("out")).findings[0]
        self.assertEqual((finding.direction, finding.scale), ("higher", 100))
        self.assertIn(finding.verdict, ("equivalent", "not_enough_data"))


class SweepTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        enter_temporary_folder(cls)
        Path("plan.yaml").write_text(PLAN, encoding="utf-8")
        cls.results = i2vbench.sweep("plan.yaml", threads=1, progress=False)

    def test_a_bundle_is_loaded_without_its_database(self) -> None:
        small = self.results["small"]
        expected = (small.systems, small.video_scores(), small.frame_values())
        command("report", "runs/plan", "--bundle", "--formats", "json,frames", "--out", "sent")
        os.rename("runs", "away")
        self.addCleanup(os.rename, "away", "runs")

        self.assertEqual(list(i2vbench.load_sweep("sent")), ["small", "boats"])
        for loaded in (i2vbench.load("sent", suite="small"), i2vbench.load("sent/small")):
            self.assertEqual((loaded.systems, loaded.video_scores(), loaded.frame_values()), expected)
            self.assertTrue(loaded.is_complete)

    def test_results_by_suite(self) -> None:
        self.assertEqual(list(self.results), ["small", "boats"])
        self.assertTrue(self.results.is_complete)
        small = self.results["small"]
        self.assertEqual(list(small.systems), ["ConsistI2V", "ConsistI2V w/o S.Cond.", "real clips"])
        for name, scores in small.systems.items():
            values = [score.value for score in small.video_scores() if score.system == name]
            self.assertAlmostEqual(statistics.mean(values), scores[FLICKER].value)

    def test_loading(self) -> None:
        loaded = i2vbench.load_sweep("runs/plan")
        self.assertEqual(list(loaded), ["small", "boats"])
        expected = self.results["small"].systems
        self.assertEqual(loaded["small"].systems, expected)
        self.assertEqual(i2vbench.load("runs/plan", suite="small").systems, expected)
        self.assertEqual(i2vbench.load("runs/plan/small").systems, expected)
        with self.assertRaisesRegex(ValueError, "small, boats"):
            i2vbench.load("runs/plan")

    def test_loading_takes_the_latest_run_of_a_suite(self) -> None:
        shutil.copytree("runs/plan", "narrowed")
        i2vbench.sweep("plan.yaml", out="narrowed", suite=["small", "boats"], limit=1, progress=False)
        self.assertEqual(i2vbench.load("narrowed", suite="small").videos, 3)

    def test_an_outdated_suite_is_labelled(self) -> None:
        shutil.copytree("runs/plan", "changed")
        results = i2vbench.sweep("plan.yaml", out="changed", suite="boats", seeds=1, progress=False)
        self.assertEqual(results.statuses, {"small": "outdated", "boats": "current"})
        with self.assertWarnsRegex(UserWarning, "small are outdated"):
            loaded = i2vbench.load_sweep("changed")
        self.assertEqual(loaded.statuses, results.statuses)
        self.assertEqual(loaded["small"].status, "outdated")
        self.assertFalse(loaded.is_complete)

    @unittest.skipIf(pandas is None, "pandas cannot be imported: not installed")
    def test_data_frame_has_the_suites(self) -> None:
        frame = self.results.per_video()
        self.assertEqual(frame.groupby("suite").size().to_dict(), {"small": 6, "boats": 3})
        self.assertEqual(set(frame[frame["system"] != "real clips"]["seed"]), {0})

    def test_run(self) -> None:
        result = i2vbench.run("demo", metrics=[FLICKER], limit=2, options={"steps": 1, "ablate": True}, progress=False)
        for name, scores in self.results["small"].systems.items():
            if name in ("ConsistI2V", "real clips"):
                self.assertEqual(result.systems[name][FLICKER].value, scores[FLICKER].value)
        self.assertIn("ConsistI2V w/o FrameInit", result.systems)

    def test_ablate(self) -> None:
        result = i2vbench.ablate("demo", variants=["full", "S.Cond"], metrics=[FLICKER], limit=2, steps=1, progress=False)
        self.assertEqual(result.systems, self.results["small"].systems)

    @unittest.skipIf(pandas is None, "pandas cannot be imported: not installed")
    def test_data_frames_have_a_column_for_each_factor(self) -> None:
        results = i2vbench.sweep("plan.yaml", out="varied", vary={"text-guidance": [4, 1.5]}, progress=False)
        for frame in (results.to_pandas(), results.per_video()):
            row = frame[frame["system"] == "ConsistI2V (text-guidance 1.5) w/o S.Cond."].iloc[0]
            self.assertEqual((row["text-guidance"], row["S.Cond"]), (1.5, "off"))
        self.assertEqual(sorted(set(results["boats"].factors["text-guidance"].values())), [1.5, 4])

    def test_a_rival_is_listed_with_its_fixed_setting(self) -> None:
        models = [
            {"model": "consisti2v", "name": name, "options": {"steps": 1, "text-guidance": guidance}}
            for name, guidance in (("Ours", [2, 3]), ("Rival", 5))
        ]
        plan = {"test_sets": [{"test_set": "demo", "limit": 1}], "models": models, "metrics": [FLICKER]}
        results = i2vbench.sweep(plan, out="rival", no_report=True, progress=False)
        self.assertEqual(results["demo"].factors["text-guidance"]["Rival"], 5)

    def test_sweeps_are_compared_suite_by_suite(self) -> None:
        shutil.copytree("runs/plan", "copy")
        comparison = i2vbench.compare(self.results, "copy")
        self.assertEqual({finding.suite for finding in comparison.findings}, {"small", "boats"})

    def test_a_dry_run_is_rejected(self) -> None:
        with self.assertRaisesRegex(ValueError, "--dry-run"):
            i2vbench.sweep("plan.yaml", dry_run=True)


class PrintingTests(unittest.TestCase):
    def test_small_differences_are_not_printed_as_zero(self) -> None:
        finding = {"metric": FLICKER, "variant": "a", "baseline": "b", "pairs": 99, "scale": 100, "verdict": "worse"}
        finding.update(mean=0.95141, baseline_mean=0.95144, difference=-0.00003, adjusted_p_value=1e-5)
        row = repr(i2vbench.Comparison({"findings": [finding]})).splitlines()[1]
        self.assertEqual(row.split(), [FLICKER, "95.141", "95.144", "-0.003", "worse"])


class CheckoutTests(unittest.TestCase):
    """Imports a copy of the package that is laid out like a checkout."""

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name).resolve()
        shutil.copytree(Path(i2vbench.__file__).parent, self.root / "Packaging/python/i2vbench")
        (self.root / "Package.swift").touch()

    def link(self, place: str) -> str:
        path = self.root / place
        path.parent.mkdir(parents=True)
        path.symlink_to(os.path.abspath(i2vbench.program()))
        return str(path)

    def python(self, expression: str, **variables: str) -> str:
        environment = {"PYTHONPATH": str(self.root / "Packaging/python"), "PATH": str(self.root / "bin"), **variables}
        words = [sys.executable, "-c", f"import i2vbench; print({expression})"]
        result = subprocess.run(words, env=environment, cwd=self.root, capture_output=True, text=True, check=False)
        return (result.stdout + result.stderr).strip()

    def test_import_needs_no_executable(self) -> None:
        self.assertEqual(self.python("i2vbench.Value(1, None, 1).n"), "1")
        self.assertIn("make program", self.python("i2vbench.program()"))

    def test_order_of_the_search(self) -> None:
        on_path = self.link("bin/i2vbench")
        self.assertEqual(self.python("i2vbench.program()"), on_path)
        built = self.link(".build/release/i2vbench")
        self.assertEqual(self.python("i2vbench.program()"), built)
        self.assertEqual(self.python("i2vbench.program()", I2VBENCH_PROGRAM=on_path), on_path)
        self.assertIn("not an executable", self.python("i2vbench.program()", I2VBENCH_PROGRAM="nowhere"))

    def test_version_is_that_of_the_executable(self) -> None:
        version = self.python("i2vbench.__version__", I2VBENCH_PROGRAM=os.path.abspath(i2vbench.program()))
        self.assertEqual(version, command("--version").split()[0])


if __name__ == "__main__":
    unittest.main()
