"""Compares `diffusers_i2v` with plain calls of diffusers. Usage: python3 Tests/Adapters/diffusers_tests.py PROGRAM

Importing diffusers takes longer than anything else, so only `ProgramTests` starts workers.
"""

import contextlib
import gc
import importlib.util
import inspect
import io
import json
import os
import re
import runpy
import shlex
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any
from unittest import mock

# Looking for garbage would take a quarter of the time of these imports.
gc.disable()

import diffusers
import forked_workers
import numpy
import peft
import sentencepiece
import torch
import transformers
from PIL import Image, ImageOps
from result_tests import ResultTests  # noqa: F401 (they share the import of PyTorch)
from safetensors.torch import save_file
from videos import read_video, stored_videos
from vlm_tests import SmallModelTests

HERE = Path(__file__).resolve().parent
ADAPTERS = HERE.parents[1] / "Sources/Models/Workers/adapters"
sys.path.insert(0, str(ADAPTERS))

from i2vbench_diffusers import Unusable, packages, source
from i2vbench_diffusers.model import Model
from i2vbench_diffusers.runner import Runner

PROGRAM = SmallModelTests.program = str(Path(sys.argv.pop(1)).resolve())
SCRATCH = tempfile.TemporaryDirectory()
FOLDER = Path(SCRATCH.name)
SMALL = {"width": 32, "height": 32, "num_frames": 9, "num_inference_steps": 2}
REQUEST = {"image": str(FOLDER / "image.png"), "prompt": "a ball", "negative_prompt": "", "seed": 2**63 + 5}


def setUpModule() -> None:
    for library in (diffusers, transformers):
        library.logging.set_verbosity_error()
        library.logging.disable_progress_bar()
    with mock.patch.object(sys, "argv", ["", str(FOLDER)]):
        runpy.run_path(str(HERE / "tiny_pipelines.py"))
    gc.freeze()
    gc.enable()
    Image.fromarray(numpy.random.default_rng(0).integers(0, 256, (40, 56, 3), "uint8")).save(REQUEST["image"])


def tearDownModule() -> None:
    SCRATCH.cleanup()


def pipeline_of(model: str, class_name: str = "DiffusionPipeline") -> Any:
    pipeline = getattr(diffusers, class_name).from_pretrained(FOLDER / model)
    pipeline.set_progress_bar_config(disable=True)
    return pipeline


def plain(pipeline: Any, request: dict[str, Any] = REQUEST, **options: Any) -> numpy.ndarray:
    """What a user's own script would do."""
    arguments = SMALL | options
    image = Image.open(request["image"]).convert("RGB")
    arguments.setdefault("image", ImageOps.fit(image, (arguments["width"], arguments["height"]), Image.Resampling.LANCZOS))
    if not isinstance(pipeline, diffusers.StableVideoDiffusionPipeline):
        arguments["prompt"] = request["prompt"]
    generator = torch.Generator("cpu").manual_seed(request["seed"] % 2**63)
    frames = pipeline(**arguments, generator=generator, output_type="pil").frames[0]
    return numpy.stack(frames)


def describe(model: str, **given: Any) -> dict[str, Any]:
    return Model({"model": str(FOLDER / model), **given}).description(lambda _: "fingerprint")


def start(model: str, tell: Callable[..., None] = lambda **_: None, **given: Any) -> Callable[..., dict[str, Any]]:
    """Loads a model as one worker does, and returns a function from a variant's options to its answer."""
    described = Model({"model": str(FOLDER / model), **given})
    declared = described.description(str)["options"]
    runner = Runner(described, tell)
    runner.load({"dtype": "auto", **given})

    def generate(request: dict[str, Any] = REQUEST, **options: Any) -> dict[str, Any]:
        assert {*given, *options} <= {*declared}, "i2vbench would reject these options"
        return runner.generate({**request, "options": {**SMALL, **given, **options}})

    return generate


def edited(model: str, **configurations: dict[str, Any]) -> str:
    """A copy of a model with other values in its configurations."""
    copy = Path(tempfile.mkdtemp(dir=FOLDER))
    shutil.copytree(FOLDER / model, copy, dirs_exist_ok=True)
    files = {"index": "model_index.json", "transformer": "transformer/config.json", "scheduler": "scheduler/scheduler_config.json"}
    for name, changes in configurations.items():
        file = copy / files[name]
        file.write_text(json.dumps(json.loads(file.read_text()) | changes))
    return copy.name


def write_lora(path: Path, seed: int, prefix: str = "transformer") -> str:
    """For the tiny Wan pipelines."""
    generator = torch.Generator().manual_seed(seed)
    path.parent.mkdir(parents=True, exist_ok=True)
    shapes = {"lora_A": (2, 24), "lora_B": (24, 2)}
    save_file(
        {
            f"{prefix}.blocks.0.attn1.to_v.{name}.weight": torch.randn(shape, generator=generator)
            for name, shape in shapes.items()
        },
        path,
    )
    return str(path)


class VideoTestCase(unittest.TestCase):
    def assert_videos(self, found: list[numpy.ndarray], expected: list[numpy.ndarray]) -> None:
        """The expected videos must differ from each other, or the test could not see a dropped option."""
        self.assertEqual(len({video.tobytes() for video in expected}), len(expected))
        for video, reference in zip(found, expected, strict=True):
            numpy.testing.assert_array_equal(video, reference)


#: A worker without `i2vbench_worker`, which also keeps the requests for the plain script.
RECORDER = """
import json, os, shutil, sys

print(json.dumps({"protocol": 1, "name": "Recorder", "fps": 8}))
for line in sys.stdin:
    request = json.loads(line)
    os.makedirs(request["output"])
    for number in range(8):
        shutil.copy(request["image"], f"{request['output']}/{number}.png")
    request["image"] = os.path.abspath(shutil.copy(request["image"], "recorded.png"))
    with open("request.json", "w") as file:
        json.dump(request, file)
    print(json.dumps({"id": request["id"]}))
"""
PLAN = """
test_sets: [{ test_set: demo, limit: 1 }]
models:
  - recorder.py
  - { model: diffusers_i2v, options: { model: tiny-wan, <<: &small { width: 32, height: 32, num_frames: 9 }, guidance_scale: [0, 5] } }
  - { model: diffusers_i2v, options: { model: tiny-cogvideox, <<: *small, text-guidance: 3 } }
  - { model: diffusers_i2v, options: { model: tiny-ltx, <<: *small, fps: 12 } }
  - { model: diffusers_i2v, options: { model: tiny-svd, <<: *small, motion_bucket_id: 0 } }
options: { steps: 2 }
lossless: true
metrics: [temporal_flickering]
"""


class ProgramTests(VideoTestCase):
    def test_a_sweep_equals_a_plain_script(self) -> None:
        (FOLDER / "recorder.py").write_text(RECORDER)
        (FOLDER / "plan.yaml").write_text(PLAN)
        saved = [str(path.relative_to(FOLDER)) for path in (FOLDER / "tiny-wan").rglob("*") if path.is_file()]
        for unread in ("README.md", "transformer/optimizer.pt"):
            (FOLDER / "tiny-wan" / unread).write_text("unread")
        # Wan's worker shows that the adapter also works in a new process.
        forked = ["tiny-cogvideox", "tiny-ltx", "tiny-svd"]
        table = forked_workers.output_of([PROGRAM, "sweep", "plan.yaml", "--quiet"], FOLDER, forked)
        for name in ("Recorder", "tiny-wan", "tiny-cogvideox", "tiny-ltx", "tiny-svd"):
            self.assertIn(name, table)

        with contextlib.closing(sqlite3.connect(FOLDER / "runs/plan/store.sqlite")) as store:
            read = {path for (path,) in store.execute("SELECT path FROM source_files WHERE used_by LIKE '%wan%'")}
        self.assertEqual(read, {"diffusers_i2v.py", *saved})

        request = json.loads((FOLDER / "request.json").read_text())
        for model, rate, variants in [
            ("tiny-wan", 16, [{"guidance_scale": 0}, {"guidance_scale": 5}]),
            ("tiny-cogvideox", 8, [{"guidance_scale": 3}]),
            ("tiny-ltx", 12, [{"frame_rate": 12}]),
            ("tiny-svd", 7, [{"motion_bucket_id": 0}]),
        ]:
            with self.subTest(model):
                videos = [read_video(path) for path in stored_videos(FOLDER, model)]
                pipeline = pipeline_of(model)
                self.assert_videos(
                    [frames for frames, _ in videos], [plain(pipeline, request, **options) for options in variants]
                )
                self.assertEqual({found for _, found in videos}, {rate})

    def test_the_example_of_the_readme(self) -> None:
        readme = (HERE.parents[1] / "README.md").read_text(encoding="utf-8")
        (plan,) = re.findall(r"```yaml file=plan.yaml\n(.*?)```", readme, flags=re.DOTALL)
        (commands,) = re.findall(r"```sh tested-with-diffusers\n(.*?)```", readme, flags=re.DOTALL)
        project = FOLDER / "readme"
        shutil.copytree(FOLDER / "tiny-ltx", project / "my-pipeline")
        (project / "plan.yaml").write_text(plan)

        script = f'i2vbench() {{ {shlex.quote(PROGRAM)} "$@"; }}\n{commands}'
        forked_workers.output_of(["bash", "-euc", script], project, ["my-pipeline"])
        videos = {path.read_bytes() for path in project.glob("runs/plan/videos/Ours*/[!.]*.mp4")}
        self.assertEqual(len(videos), 12, "six samples at two guidance scales")

    def test_what_cannot_run_stops_the_command(self) -> None:
        for options, words in [
            ([], ["needs the option “model”"]),
            (["model=tiny-vace"], ["WanVACEPipeline has no argument “image”", "reference_images"]),
            (["model=tiny-svd", "guidance_scale=9"], ["guidance_scale", "max_guidance_scale", "motion_bucket_id"]),
            (["model=tiny-wan", "flow_shift=3"], ["flow_shift", "use_dynamic_shifting"]),
        ]:
            with self.subTest(options):
                command = [PROGRAM, "sweep", "demo", "--limit", "1", "--generator", "diffusers_i2v", "--out", "stopped"]
                command += [word for option in options for word in ("--generator-option", option)]
                result = subprocess.run(command, cwd=FOLDER, capture_output=True, text=True, check=False)
                self.assertEqual(result.returncode, 64, result.stderr)
                for word in words:
                    self.assertIn(word, " ".join(result.stderr.split()))
                self.assertFalse((FOLDER / "stopped/videos").exists())


class DescriptionTests(unittest.TestCase):
    def test_describing_imports_no_large_library(self) -> None:
        code = (
            "import sys; from i2vbench_diffusers.model import Model; Model({'model': sys.argv[1]}).description(str); "
            "print({'torch', 'diffusers', 'transformers'} & set(sys.modules))"
        )
        self.assertEqual(
            subprocess.check_output([sys.executable, "-c", code, FOLDER / "tiny-wan"], cwd=ADAPTERS), b"set()\n"
        )

    def test_signatures_read_from_source_are_the_real_ones(self) -> None:
        classes = [(name, "__call__") for name in dir(diffusers) if name.endswith("ImageToVideoPipeline")]
        classes += [("UniPCMultistepScheduler", "__init__"), ("ClassifierFreeGuidance", "__init__")]
        for name, method in classes:
            with self.subTest(name):
                real = inspect.signature(getattr(getattr(diffusers, name), method)).parameters
                read = source.find_class(name).parameters(method)
                self.assertEqual(["self", *read], list(real))
                for key, parameter in read.items():
                    self.assertEqual(parameter.is_required, real[key].default is inspect.Parameter.empty)
                    if type(real[key].default) in (int, float, bool):
                        self.assertEqual(parameter.default, real[key].default)

    def test_types_and_aliases(self) -> None:
        options = describe("tiny-cogvideox")["options"]
        types = {
            "guidance_scale": "number",
            "width": "integer",
            "use_dynamic_cfg": "flag",
            "timesteps": "text",
            "snr_shift_scale": "number",
        }
        self.assertEqual({name: options[name]["type"] for name in types}, types)
        self.assertFalse({"image", "prompt", "latents", "prompt_embeds", "output_type", "lora_scale"} & {*options})
        aliases = {name: option["aliases"] for name, option in options.items() if "aliases" in option}
        self.assertEqual(
            aliases, {"num_frames": ["frames"], "num_inference_steps": ["steps"], "guidance_scale": ["text-guidance"]}
        )
        self.assertEqual(describe("tiny-svd")["ignores"], ["prompt", "negative_prompt"])
        self.assertNotIn("vae_tiling", describe("tiny-svd")["options"])
        unshifted = edited("tiny-cogvideox", scheduler={"snr_shift_scale": 1})
        self.assertNotIn("eta", describe(unshifted, scheduler="EulerDiscreteScheduler")["options"])

    def test_released_videos_keep_their_keys(self) -> None:
        for model in ("tiny-wan", "tiny-cogvideox", "tiny-svd"):
            description = describe(model)
            self.assertEqual(
                (description["name"], description["weights"], description.get("version")), (model, None, None)
            )
            with mock.patch.dict(os.environ, I2VBENCH_STORED_WEIGHTS=f"{model}\tfingerprint\n{model}\tother"):
                stored = describe(model)["stored_remote_files"]
            self.assertEqual(stored, {"fingerprint": {}, "other": {str(FOLDER / model): "other"}})
            defaults = {name: option["default"] for name, option in description["options"].items() if "default" in option}
            self.assertEqual(defaults, {"dtype": "auto"})

    def test_frame_rates(self) -> None:
        for model, expected in {
            "tiny-svd": (7, False, None),
            "tiny-ltx": (25, False, "2"),
            "tiny-wan": (16, True, None),
            "tiny-wan-ti2v": (24, True, "2"),
            "tiny-cogvideox": (8, True, None),
            edited("tiny-cogvideox", transformer={"patch_size_t": 2}): (16, True, "2"),
            edited("tiny-wan", index={"fps": 30}): (30, False, "2"),
        }.items():
            description = describe(model)
            self.assertEqual((description["fps"], description["guessed_fps"], description.get("version")), expected, model)

    def test_unusable_models(self) -> None:
        def named(class_name: str, model: str = "tiny-ltx") -> str:
            return edited(model, index={"_class_name": class_name})

        for model, given, words in [
            (
                edited("tiny-wan-ti2v", index={"expand_timesteps": False}),
                {},
                "WanImageToVideoPipeline cannot use these weights",
            ),
            (named("HunyuanVideo15Pipeline", "tiny-cogvideox"), {}, "cannot use these weights"),
            (named("SanaPipeline"), {}, "no argument “image”"),
            (named("EasyAnimateInpaintPipeline"), {}, "no argument “image”.*mask_video"),
            (named("LTX2ConditionPipeline"), {}, "no argument “image”.*conditions"),
            (named("WanAnimatePipeline"), {}, "also needs pose_video and face_video"),
            (named("StableDiffusionImg2ImgPipeline"), {}, "not a video pipeline"),
            (named("FuturePipeline"), {}, "pip install --upgrade diffusers"),
            ("tiny-wan/vae", {}, "has no model_index.json"),
            ("absent", {}, "is not a folder"),
            ("tiny-i2vgen-xl", {}, "I2VGen-XL does not run with transformers"),
            ("tiny-wan", {"scheduler": "UniPC"}, "no scheduler “UniPC”.*UniPCMultistepScheduler"),
            ("tiny-wan", {"scheduler": "DDIMScheduler"}, "predicts a flow"),
            ("tiny-svd", {"scheduler": "FlowMatchEulerDiscreteScheduler"}, "needs prediction_type"),
            ("tiny-cogvideox", {"scheduler": "DDIMScheduler"}, "snr_shift_scale=3"),
            (
                edited("tiny-wan", scheduler={"shift_terminal": 0.1}),
                {"scheduler": "FlowMatchHeunDiscreteScheduler"},
                "shift_terminal=0.1.*add the option shift",
            ),
            ("tiny-wan", {"revision": "v2"}, "has no revisions"),
            ("tiny-wan", {"variant": "fp16"}, "no weights of the variant"),
            ("tiny-svd", {"lora": "any"}, "cannot load a LoRA"),
        ]:
            with self.subTest(words), self.assertRaisesRegex(Unusable, words):
                describe(model, **given)

    def test_missing_packages_are_named(self) -> None:
        def without(*absent: str) -> Any:
            find = importlib.util.find_spec
            return mock.patch.object(
                packages.importlib.util, "find_spec", lambda name: None if name in absent else find(name)
            )

        with without("ftfy", "peft", "sentencepiece"):
            describe("tiny-cogvideox")
            with self.assertRaisesRegex(Unusable, "pip install ftfy peft$"):
                describe("tiny-wan", lora="any")
        with without("accelerate"), self.assertRaisesRegex(Unusable, "pip install accelerate$"):
            describe("tiny-svd")

        # The repositories of CogVideoX and LTX have only a SentencePiece model.
        model = edited("tiny-ltx")
        (FOLDER / model / "tokenizer/tokenizer.json").unlink()
        pieces = io.BytesIO()
        sentencepiece.SentencePieceTrainer.train(
            sentence_iterator=iter(["a ball rolls"]),
            model_writer=pieces,
            vocab_size=10,
            pad_id=0,
            eos_id=1,
            unk_id=2,
            bos_id=-1,
            minloglevel=2,
        )
        (FOLDER / model / "tokenizer/spiece.model").write_bytes(pieces.getvalue())
        with (
            without("sentencepiece", "google.protobuf"),
            self.assertRaisesRegex(Unusable, "pip install protobuf sentencepiece$"),
        ):
            describe(model)
        generate = start(model)
        self.assertFalse(numpy.array_equal(generate()["video"], generate(REQUEST | {"prompt": "a roll"})["video"]))


class GenerationTests(VideoTestCase):
    def test_arguments_arrive_and_steps_are_reported(self) -> None:
        messages: list[dict[str, Any]] = []
        generate = start("tiny-cogvideox", lambda **message: messages.append(message))
        found = [
            generate(guidance_scale=0),
            generate(use_dynamic_cfg=True),
            generate(REQUEST | {"negative_prompt": "blur"}),
            generate(set_alpha_to_one=False),
            generate(),
        ]
        pipeline = pipeline_of("tiny-cogvideox")
        expected = [
            plain(pipeline, **options)
            for options in ({"guidance_scale": 0}, {"use_dynamic_cfg": True}, {"negative_prompt": "blur"})
        ]
        default = plain(pipeline)
        pipeline.scheduler = diffusers.CogVideoXDDIMScheduler.from_config(pipeline.scheduler.config, set_alpha_to_one=False)
        self.assert_videos([answer["video"] for answer in found], [*expected, plain(pipeline), default])
        self.assertEqual([message["progress"] for message in messages if "progress" in message], [0.5, 1] * len(found))

    def test_scheduler_and_its_settings(self) -> None:
        flow = {"use_flow_sigmas": True, "prediction_type": "flow_prediction", "flow_shift": 7}
        variants = [{"flow_shift": 8}, {}]
        generate = start("tiny-wan", scheduler="UniPCMultistepScheduler")
        pipeline = pipeline_of("tiny-wan")
        configuration, expected = pipeline.scheduler.config, []
        for settings in variants:
            pipeline.scheduler = diffusers.UniPCMultistepScheduler.from_config(configuration, **flow | settings)
            expected.append(plain(pipeline))
        self.assert_videos([generate(**settings)["video"] for settings in variants], expected)
        with self.assertRaisesRegex(ValueError, "ignores flow_shift.*use_flow_sigmas=true"):
            start(edited("tiny-wan-ti2v", scheduler={"use_flow_sigmas": False}))(flow_shift=8)

    def test_another_scheduler_keeps_the_shift(self) -> None:
        pipeline = pipeline_of("tiny-wan-ti2v", "WanImageToVideoPipeline")
        expected = []
        for shift in (5, 1):
            pipeline.scheduler = diffusers.FlowMatchEulerDiscreteScheduler(shift=shift)
            expected.append(plain(pipeline))
        generate = start("tiny-wan-ti2v", scheduler="FlowMatchEulerDiscreteScheduler")
        self.assert_videos([generate()["video"], generate(shift=1)["video"]], expected)

        # Only videos that had a wrong schedule get other keys.
        for scheduler, carried in {"FlowMatchEulerDiscreteScheduler": {"shift": 5}, "DPMSolverMultistepScheduler": {}}.items():
            options = describe("tiny-wan-ti2v", scheduler=scheduler)["options"]
            defaults = {name: option["default"] for name, option in options.items() if "default" in option}
            self.assertEqual(defaults, {"dtype": "auto"} | carried)

    def test_a_variant_of_the_weights(self) -> None:
        pipeline = pipeline_of("tiny-wan")
        pipeline.save_pretrained(FOLDER / "half", variant="fp16")
        with self.assertRaisesRegex(Unusable, "Set the option variant to fp16"):
            describe("half")
        self.assert_videos([start("half", variant="fp16")()["video"]], [plain(pipeline)])

    def test_a_lora_from_peft_keeps_its_strength(self) -> None:
        pipeline = pipeline_of("tiny-wan")
        without = plain(pipeline)
        configuration = peft.LoraConfig(r=2, lora_alpha=16, target_modules=["to_v"], init_lora_weights=False)
        peft.get_peft_model(pipeline.transformer, configuration).save_pretrained(FOLDER / "trained")
        generate = start("tiny-wan", lora=str(FOLDER / "trained"))
        self.assert_videos([generate(lora_scale=0)["video"], generate()["video"]], [without, plain(pipeline)])

    def test_commits_are_compared_by_the_files_that_are_loaded(self) -> None:
        repository = FOLDER / "commits/models--me--wan"
        edits = {"a": "vae/notes.txt", "b": "vae/diffusion_pytorch_model.fp16.safetensors", "c": "vae/config.json"}
        for letter, file in edits.items():
            shutil.copytree(FOLDER / "tiny-wan", repository / "snapshots" / (letter * 40))
            (repository / "snapshots" / (letter * 40) / file).write_text("{}")
            (repository / "snapshots" / (letter * 40) / "README.md").write_text(letter)
        (repository / "refs").mkdir()
        (repository / "refs/v1").write_text("a" * 40)
        with (
            mock.patch.multiple("huggingface_hub.constants", HF_HUB_CACHE=str(repository.parent), HF_HUB_OFFLINE=True),
            mock.patch.dict(os.environ, I2VBENCH_STORED_WEIGHTS=f"wan\t{'b' * 40}\nwan\t{'c' * 40}"),
        ):
            description = Model({"model": "me/wan", "revision": "v1"}).description(str)

        def read(files: dict[str, str]) -> set[tuple[str, bytes]]:
            return {(name, Path(path).read_bytes()) for name, path in files.items()}

        own = read(description["remote_files"])
        changes = {old: {name for name, _ in read(files) ^ own} for old, files in description["stored_remote_files"].items()}
        self.assertEqual(changes, {"b" * 40: set(), "c" * 40: {"me/wan/vae/config.json"}})

    def test_a_component_without_a_folder_has_the_files_at_the_top(self) -> None:
        checkpoint = Model({"model": str(FOLDER / "tiny-wan")}).checkpoint
        self.assertEqual(checkpoint.loaded_files(["README.md", "model.safetensors"]), {"model_index.json", "model.safetensors"})

    def test_weights_on_the_hub_are_identified_without_reading_them(self) -> None:
        repository, name = FOLDER / "large/models--me--wan", "vae/diffusion_pytorch_model.safetensors"
        link = shutil.copytree(FOLDER / "tiny-wan", repository / "snapshots" / ("a" * 40)) / name
        blob = repository / "blobs" / ("1" * 64)
        blob.parent.mkdir()
        link.symlink_to(link.rename(blob))

        def files() -> Any:
            return Model({"model": "me/wan", "revision": "a" * 40}).description(str)["remote_files"]

        with mock.patch.multiple("huggingface_hub.constants", HF_HUB_CACHE=str(repository.parent), HF_HUB_OFFLINE=True):
            self.assertEqual(files()[f"me/wan/{name}"], blob.name)
            link.unlink()
            self.assertIsNone(files())
            for sha256, links in {blob.name: 1, "2" * 64: 0}.items():
                listing = [mock.Mock(path=name, lfs=mock.Mock(sha256=sha256))]
                with (
                    mock.patch("huggingface_hub.list_repo_tree", return_value=listing),
                    mock.patch("huggingface_hub.hf_hub_download") as download,
                ):
                    self.assertEqual(files(), {f"me/wan/{name}": sha256})
                self.assertEqual(download.call_count, links)

    def test_loras_for_both_transformers(self) -> None:
        pipeline = pipeline_of("tiny-wan-ti2v", "WanImageToVideoPipeline")
        second = pipeline_of("tiny-wan-ti2v").transformer
        pipeline = type(pipeline)(
            **pipeline.components | {"transformer_2": second}, boundary_ratio=0.9, expand_timesteps=True
        )
        pipeline.set_progress_bar_config(disable=True)
        pipeline.save_pretrained(FOLDER / "two")
        files = {
            name: write_lora(FOLDER / name / "weights.safetensors", seed) for seed, name in enumerate(["lora", "lora2"])
        }
        expected = [plain(pipeline)]
        pipeline.load_lora_weights(files["lora"], adapter_name="a")
        expected.append(plain(pipeline, attention_kwargs={"scale": 0.5}))
        pipeline.load_lora_weights(files["lora2"], adapter_name="b", load_into_transformer_2=True)
        expected += [plain(pipeline, attention_kwargs={"scale": 2}), plain(pipeline)]

        generate = start("two", lora=files["lora"], lora2=str(FOLDER / "lora2"))
        variants = [
            {"lora_scale": 0, "lora2_scale": 0},
            {"lora_scale": 0.5, "lora2_scale": 0},
            {"attention_kwargs": "scale=2"},
            {},
        ]
        self.assert_videos([generate(**options)["video"] for options in variants], expected)
        self.assertIn("lora2", describe("two", lora=files["lora"])["warnings"][0])

        with self.assertRaisesRegex(ValueError, "has no weights for WanImageToVideoPipeline"):
            start("tiny-wan-ti2v", lora=write_lora(FOLDER / "lora/other.safetensors", 0, prefix="unet"))
        with self.assertRaisesRegex(Unusable, "several weight files"):
            describe("tiny-wan", lora=str(FOLDER / "lora"))

    def test_model_and_lora_from_the_hubs_cache(self) -> None:
        def snapshot(name: str, commit: str) -> Path:
            (FOLDER / f"hub/models--me--{name}/refs").mkdir(parents=True)
            (FOLDER / f"hub/models--me--{name}/refs/main").write_text(commit)
            return FOLDER / f"hub/models--me--{name}/snapshots/{commit}"

        shutil.copytree(FOLDER / "tiny-wan", snapshot("wan", "a" * 40))
        file = write_lora(snapshot("style", "b" * 40) / "v1/style.safetensors", 0)
        pipeline = pipeline_of("tiny-wan")
        pipeline.load_lora_weights(file)
        with mock.patch.multiple("huggingface_hub.constants", HF_HUB_CACHE=str(FOLDER / "hub"), HF_HUB_OFFLINE=True):
            self.assertEqual(Model({"model": "me/wan"}).description(str)["weights"], "a" * 40)
            model = Model({"model": "me/wan", "lora": "me/style/v1/style.safetensors"})
            self.assertEqual(model.description(str)["weights"], f"{'a' * 40} lora {'b' * 40}")
            self.assertEqual(model.description(str)["remote_files"]["me/style/v1/style.safetensors"], str(file))
            self.assertEqual(Model({"model": "me/wan", "lora": "me/style"}).loras, model.loras)
            listing = [mock.Mock(path="transformer/diffusion_pytorch_model.fp16.safetensors")]
            with mock.patch("huggingface_hub.list_repo_tree", return_value=listing):
                for variant in ("bf16", None):
                    with self.assertRaisesRegex(Unusable, "Set the option variant to fp16"):
                        Model({"model": "me/wan", "variant": variant})
            (FOLDER / "hub/models--me--wan/refs/main").write_text("c" * 40)  # A newer commit must not be loaded.
            runner = Runner(model, lambda **_: None)
            runner.load({"dtype": "auto"})
        self.assert_videos([runner.generate(REQUEST | {"options": SMALL})["video"]], [plain(pipeline)])

    def test_offloading_replaces_the_move_to_the_gpu(self) -> None:
        methods = {"none": "to", "model": "enable_model_cpu_offload", "sequential": "enable_sequential_cpu_offload"}
        for mode, method in methods.items():
            patch = mock.patch.multiple(diffusers.DiffusionPipeline, **dict.fromkeys(methods.values(), mock.DEFAULT))
            with patch as calls, mock.patch("torch.cuda.is_available", return_value=True):
                start("tiny-ltx", offload=mode)
            self.assertEqual([name for name, call in calls.items() if call.called], [method])
        with mock.patch("torch.cuda.is_available", return_value=False):
            self.assertIn("no GPU", describe("tiny-ltx", offload="model")["warnings"][0])

    def test_tiling(self) -> None:
        pipeline = pipeline_of("tiny-cogvideox")
        large = {"width": 64, "height": 64, "num_frames": 1, "num_inference_steps": 1}
        expected = [plain(pipeline, **large)]
        pipeline.vae.enable_tiling()
        expected.append(plain(pipeline, **large))
        found = [start("tiny-cogvideox", vae_tiling=tiling)(**large)["video"] for tiling in (False, True)]
        self.assert_videos(found, expected)

    def test_frame_rate_reaches_the_pipeline(self) -> None:
        generate, pipeline = start("tiny-ltx"), pipeline_of("tiny-ltx")
        answers = [generate(fps=2), generate(frame_rate=5), generate()]
        self.assertEqual([answer["fps"] for answer in answers], [2, 5, 25])
        self.assert_videos(
            [answer["video"] for answer in answers], [plain(pipeline, frame_rate=rate) for rate in (2, 5, 25)]
        )
        with self.assertRaisesRegex(ValueError, "fps=2 and frame_rate=5"):
            generate(fps=2, frame_rate=5)

    def test_ltx_condition_pipeline_gets_the_image_as_its_first_frame(self) -> None:
        from diffusers.pipelines.ltx.pipeline_ltx_condition import LTXVideoCondition

        model = edited("tiny-ltx", index={"_class_name": "LTXConditionPipeline"})
        image = ImageOps.fit(Image.open(REQUEST["image"]), (32, 32), Image.Resampling.LANCZOS)
        condition = {"image": None, "conditions": [LTXVideoCondition(image=image, frame_index=0)]}
        generate, pipeline = start(model), pipeline_of(model)
        self.assert_videos(
            [generate()["video"], generate(timesteps="[900, 700]")["video"]],
            [plain(pipeline, **condition), plain(pipeline, **condition, timesteps=[900, 700])],
        )

    def test_a_setting_that_the_pipeline_stores_does_not_reach_the_next_variant(self) -> None:
        wan = pipeline_of("tiny-wan-ti2v")
        parts = {name: wan.components[name] for name in ("tokenizer", "text_encoder", "vae", "scheduler")}
        transformer = diffusers.SkyReelsV2Transformer3DModel(
            num_attention_heads=2,
            attention_head_dim=12,
            text_dim=32,
            ffn_dim=32,
            num_layers=1,
            rope_max_seq_len=32,
            inject_sample_info=True,
        )
        diffusers.SkyReelsV2DiffusionForcingPipeline(**parts, transformer=transformer).save_pretrained(FOLDER / "skyreels")
        variants = [{"ar_step": 1, "causal_block_size": 3}, {"ar_step": 1}]
        runner = Runner(Model({"model": str(FOLDER / "skyreels")}), lambda **_: None)
        runner.load({"dtype": "bfloat16"})
        self.assertEqual((runner.pipeline.vae.dtype, runner.pipeline.text_encoder.dtype), (torch.float32, torch.bfloat16))
        generate = start("skyreels")
        self.assert_videos(
            [generate(**options)["video"] for options in variants],
            [
                plain(pipeline_of("skyreels", "SkyReelsV2DiffusionForcingImageToVideoPipeline"), **options)
                for options in variants
            ],
        )

    def test_values_that_the_pipeline_would_replace(self) -> None:
        wan, cogvideox = start("tiny-wan"), start("tiny-cogvideox")
        for generate, options, words in [
            (wan, {"num_frames": 8}, "Set num_frames to 5 or 9"),
            (cogvideox, {"num_frames": 10}, "changed num_frames from 10 to 9"),
            (cogvideox, {"num_frames": 0}, "cannot run with num_frames=0"),
            (cogvideox, {"timesteps": "900, 500, 100"}, "3 values, but num_inference_steps is 2"),
            (cogvideox, {"timesteps": "many"}, "must be a list in JSON"),
        ]:
            with self.subTest(words), self.assertRaisesRegex(ValueError, words):
                generate(**options)

    def test_broken_frames(self) -> None:
        generate = start("tiny-ltx")
        for value, words in [(numpy.nan, "NaN"), (0.0, "9 of 9 frames have a single colour")]:
            broken = numpy.full((1, 9, 32, 32, 3), value)
            patch = mock.patch("diffusers.video_processor.VideoProcessor.postprocess_video", return_value=broken)
            with patch, self.assertRaisesRegex(ValueError, words):
                generate()


if __name__ == "__main__":
    unittest.main(warnings="ignore")
