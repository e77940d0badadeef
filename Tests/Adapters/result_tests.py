"""What a script may return to `serve`. diffusers_tests.py runs these tests."""

import contextlib
import io
import json
import runpy
import tempfile
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

import numpy
import torch
from diffusers.pipelines.wan.pipeline_output import WanPipelineOutput
from PIL import Image

WORKER = Path(__file__).resolve().parents[2] / "Sources/Models/Workers/adapters/i2vbench_worker.py"
# These are exact in every float type.
FRAMES = numpy.random.default_rng(0).integers(0, 9, (5, 8, 12, 3)).astype("float32") / 8
PIXELS = (FRAMES * 255).astype("uint8")


class OnAnotherDevice(torch.Tensor):
    """Behaves like a tensor on a GPU."""

    def numpy(self) -> Any:
        raise TypeError("can't convert cuda:0 device type tensor to numpy")

    def cpu(self) -> torch.Tensor:
        return self.as_subclass(torch.Tensor)


class ResultTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.answers = io.StringIO()
        # The module would take over this process's standard output, and watch its imports.
        reads = mock.MagicMock(unwatched=contextlib.nullcontext)
        reads.Reads().report.return_value = {}
        reads.Reads().is_own_code.return_value = False
        with (
            mock.patch("os.dup2"),
            mock.patch("os.fdopen", return_value=cls.answers),
            mock.patch.dict("sys.modules", i2vbench_reads=reads),
        ):
            cls.worker = runpy.run_path(str(WORKER))

    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)

    def answer(self, function: Any, is_metric: bool = False) -> dict[str, Any]:
        request = {"id": 1, "seed": 2**63, "options": {}}
        if not is_metric:
            request["output"] = tempfile.mkdtemp(dir=self.folder) + "/video0"
        requests = mock.patch("os.fdopen", return_value=[json.dumps(request)])
        with requests, mock.patch("os.dup2"), mock.patch("sys.stderr", io.StringIO()):
            self.worker["serve"](function, name="Test")
        return json.loads(self.answers.getvalue().splitlines()[-1])

    def test_videos(self) -> None:
        tensor = torch.from_numpy(FRAMES)
        images = [Image.fromarray(frame) for frame in PIXELS]
        for name, (result, expected) in {
            "bfloat16": (tensor.bfloat16(), FRAMES),
            "float8": (tensor.to(torch.float8_e4m3fn), FRAMES),
            "gradient": (tensor.clone().requires_grad_() * 1, FRAMES),
            "device": (tensor.as_subclass(OnAnotherDevice), FRAMES),
            "channels first": (tensor.permute(3, 0, 1, 2)[None], FRAMES.transpose(3, 0, 1, 2)[None]),
            "list of tensors": (list(tensor.half()), FRAMES),
            "tuple of one batch": ((FRAMES[None],), FRAMES[None]),
            "output with arrays": (WanPipelineOutput(frames=FRAMES[None]), FRAMES[None]),
            "output with images": (WanPipelineOutput(frames=[images]), PIXELS),
            "object with videos": (mock.NonCallableMock(spec=["videos"], videos=tensor[None]), FRAMES[None]),
            "dictionary": ({"video": images, "fps": 24}, PIXELS),
            "generator": ((image for image in images), PIXELS),
        }.items():
            with self.subTest(name):
                answer = self.answer(lambda _, result=result: result)
                self.assertIsNone(answer.get("error"))
                numpy.testing.assert_array_equal(numpy.load(answer["video"])["frames"], expected)

    def test_paths_of_frames_keep_their_order(self) -> None:
        paths = [self.folder / f"{name}.png" for name in "edcba"]
        for frame, path in zip(PIXELS, paths):
            Image.fromarray(frame).save(path)
        copies = sorted(Path(self.answer(lambda _: paths)["video"]).iterdir())
        numpy.testing.assert_array_equal([numpy.asarray(Image.open(path)) for path in copies], PIXELS)

    def test_anything_else_is_named(self) -> None:
        for result, words in [
            (None, "None"),
            (3.5, "float"),
            (Image.fromarray(PIXELS[0]), "Image"),
            ({"latents": torch.zeros(2)}, "latents"),
            ((FRAMES, FRAMES), "tuple of 2"),
            (numpy.stack([FRAMES, FRAMES]), "batch of 2"),
            ([], "empty list"),
        ]:
            with self.subTest(words):
                self.assertRegex(self.answer(lambda _, result=result: result)["error"], f"{words}.*PIL images")

    def test_scores(self) -> None:
        score = torch.tensor([1.5], requires_grad=True).bfloat16()
        self.assertEqual(self.answer(lambda _: score, is_metric=True)["value"], 1.5)
        self.assertIn("str", self.answer(lambda _: "good", is_metric=True)["error"])

    def test_numpy_rejects_the_long_seed(self) -> None:
        self.assertIn("seed31", self.answer(lambda request: numpy.random.seed(request["seed"]))["error"])
