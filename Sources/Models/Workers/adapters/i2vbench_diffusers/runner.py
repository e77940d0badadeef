"""Loads a pipeline and generates its videos."""

from __future__ import annotations

import copy
import gc
import importlib
import inspect
import json
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import AbstractContextManager, suppress
from functools import cache
from typing import Any

from . import packages
from .checkpoint import PEFT_CONFIGURATION, Lora
from .model import Model
from .pipelines import FRAME_COUNT_ARGUMENTS, FRAME_RATE_ARGUMENTS

#: Transformers overflow in float16, which shows as black or noisy videos. These two U-Nets were trained for it.
_FLOAT16_PIPELINES = ("I2VGenXLPipeline", "StableVideoDiffusionPipeline")
#: The components that diffusers' examples keep in float32, by the beginnings of the pipelines' names.
_FLOAT32_COMPONENTS = {"vae": ("Wan", "ChronoEdit", "Helios", "Sana", "SkyReelsV2"), "image_encoder": ("Wan", "ChronoEdit")}
_PEFT_PREFIX = "base_model.model."
#: Pipelines that always make one frame and whole groups of the frames that their VAE compresses together.
_GROUPED_FRAMES = ("Wan", "LTX", "SkyReelsV2", "Kandinsky")
#: Settings that a scheduler reads only if a switch has a certain value: start of its class name, setting, switch, value.
_SWITCHED_SETTINGS = [
    ("", "flow_shift", "use_flow_sigmas", True),
    ("FlowMatchEuler", "shift", "use_dynamic_shifting", False),
    ("FlowMatchEuler", "base_shift", "use_dynamic_shifting", True),
    ("FlowMatchEuler", "max_shift", "use_dynamic_shifting", True),
]


class Runner:
    def __init__(self, model: Model, tell: Callable[..., None]) -> None:
        self.model = model
        self.tell = tell
        self.pipeline: Any = None
        #: The scheduler and the guider before their first use.
        self._unused: dict[str, Any] = {}
        #: The configuration of each network as it was loaded.
        self._configurations: dict[str, dict[str, Any]] = {}

    def load(self, options: Mapping[str, Any]) -> None:
        pipeline_class = _import_pipeline(self.model.pipeline.name)
        import diffusers
        import torch

        checkpoint, name = self.model.checkpoint, self.model.pipeline.name
        device = "cuda" if torch.cuda.is_available() else "cpu"
        precision = options["dtype"]
        if precision == "auto":
            precision = "float32" if device == "cpu" else "float16" if name in _FLOAT16_PIPELINES else "bfloat16"
        self.tell(log=f"loading {checkpoint.location} as {name} on {device} in {precision}")
        # The commit that identifies the videos, even if the repository has changed since.
        source = {"revision": checkpoint.commit, "variant": checkpoint.variant}
        exact = {
            part: self._load_in_float32(part)
            for part, pipelines in _FLOAT32_COMPONENTS.items()
            if name.startswith(pipelines) and part in checkpoint.components
        }
        pipeline = pipeline_class.from_pretrained(
            checkpoint.location, torch_dtype=getattr(torch, precision), **source, **exact
        )
        self._load_loras(pipeline)
        tiling = options.get("vae_tiling")
        if tiling is not None:
            (pipeline.vae.enable_tiling if tiling else pipeline.vae.disable_tiling)()
        if self.model.offloads and device == "cuda":  # Without a GPU, the description has a warning.
            getattr(pipeline, f"enable_{options['offload']}_cpu_offload")()
        else:
            pipeline.to(device)
        # All pipelines have a progress bar, but not all have a callback.
        pipeline.progress_bar = lambda iterable=None, total=None: _Progress(self.tell, iterable, total)
        for part in checkpoint.components:
            component = getattr(pipeline, part, None)
            if part in ("scheduler", "guider"):
                self._unused[part] = component
            elif isinstance(component, diffusers.ModelMixin):
                self._configurations[part] = dict(component.config)
        self.pipeline = pipeline

    def _load_in_float32(self, part: str) -> Any:
        import torch

        checkpoint = self.model.checkpoint
        library, class_name = checkpoint.components[part]
        load = getattr(importlib.import_module(library), class_name).from_pretrained
        arguments = {"subfolder": part, "torch_dtype": torch.float32, "revision": checkpoint.commit}
        if checkpoint.variant:
            with suppress(OSError):  # As in diffusers, a component that lacks the variant has its usual weights.
                return load(checkpoint.location, variant=checkpoint.variant, **arguments)
        return load(checkpoint.location, **arguments)

    def _load_loras(self, pipeline: Any) -> None:
        for name, lora in self.model.loras.items():
            if _is_from_peft(lora):
                _load_from_peft(lora, pipeline.transformer_2 if name == "lora2" else pipeline.transformer, name)
            else:
                second = {"load_into_transformer_2": True} if name == "lora2" else {}
                pipeline.load_lora_weights(str(lora.file.parent), weight_name=lora.file.name, adapter_name=name, **second)
            # diffusers only logs that no weight had a name that it knows.
            if not any(name in names for names in pipeline.get_list_adapters().values()):
                raise ValueError(
                    f"The LoRA {lora.file} has no weights for {self.model.pipeline.name}. Use a LoRA for this model."
                )

    def generate(self, request: Mapping[str, Any]) -> dict[str, Any]:
        import torch
        from PIL import Image, ImageOps

        options = request["options"]
        arguments = self._arguments("pipeline", options)
        rate = self._apply_frame_rate(options, arguments)
        self._check_arguments(arguments)
        self._prepare_components(options)
        asked = dict(arguments)

        image = Image.open(request["image"]).convert("RGB")
        width, height = (arguments.get(side) or self._default_size(side) for side in ("width", "height"))
        if width and height:  # Pipelines stretch an image of another shape.
            image = ImageOps.fit(image, (width, height), Image.Resampling.LANCZOS)
            arguments |= {"width": width, "height": height}
        seed = request["seed"] % 2**63
        # Some pipelines draw past the generator that they are given, as I2VGen-XL does for the image's latents.
        torch.manual_seed(seed)
        inputs = {
            "image": image,
            "prompt": request["prompt"],
            "generator": torch.Generator("cpu").manual_seed(seed),
            "seed": seed,
            "output_type": "np",
        }
        if request["negative_prompt"]:
            inputs["negative_prompt"] = request["negative_prompt"]
        # The description says which prompts the pipeline ignores.
        arguments |= {name: value for name, value in inputs.items() if name in self.model.parameters}

        frames = _frames(self.pipeline(**arguments), image)
        self._check_shape(frames.shape, asked)
        return {"video": frames, "fps": rate}

    def _arguments(self, target: str, options: Mapping[str, Any]) -> dict[str, Any]:
        return {
            option.parameter: option.argument(options[name])
            for name, option in self.model.options.items()
            if option.target == target and name in options
        }

    def _apply_frame_rate(self, options: Mapping[str, Any], arguments: dict[str, Any]) -> float:
        """Returns the video's rate. One that the user gave is also passed to a pipeline that takes it."""
        given = {name: options[name] for name in FRAME_RATE_ARGUMENTS if name in options}
        if not given:
            return self.model.frame_rate.value
        rate = float(next(iter(given.values())))
        if rate <= 0 or any(other != rate for other in given.values()):
            found = " and ".join(f"{name}={value}" for name, value in given.items())
            raise ValueError(f"A video needs one frame rate above 0, but the options are {found}.")
        for name in FRAME_RATE_ARGUMENTS:
            if name in self.model.parameters:
                arguments[name] = int(rate) if rate.is_integer() else rate
        return rate

    def _check_arguments(self, arguments: Mapping[str, Any]) -> None:
        """Rejects values that the pipeline would replace, before it spends time on them."""
        pipeline = self.model.pipeline
        for name in sorted(pipeline.replaced_if_zero("__call__") | {"width", "height"}):
            if name in arguments and not arguments[name]:
                raise ValueError(
                    f"{pipeline.name} cannot run with {name}={arguments[name]}. Give another value, or remove the option."
                )
        steps = arguments.get("num_inference_steps")
        for name in ("timesteps", "sigmas"):
            if name in arguments and steps not in (None, len(arguments[name])):
                raise ValueError(
                    f"{name} has {len(arguments[name])} values, but num_inference_steps is {steps}. Make them agree."
                )
        if arguments.get("clean_caption"):
            packages.require(["bs4", "ftfy"], "The option clean_caption")
        count = arguments.get("num_frames")
        group = getattr(
            self.pipeline, "vae_scale_factor_temporal", getattr(self.pipeline, "vae_temporal_compression_ratio", 1)
        )
        if count is not None and pipeline.name.startswith(_GROUPED_FRAMES) and (count - 1) % group:
            fewer = max(count - (count - 1) % group, 1)
            raise ValueError(
                f"{pipeline.name} cannot generate {count} frames. Set num_frames to {fewer} or {fewer + group}."
            )

    def _prepare_components(self, options: Mapping[str, Any]) -> None:
        """Applies the request's settings to the pipeline as it was loaded, so that earlier requests leave no trace."""
        import diffusers

        for part, configuration in self._configurations.items():
            network = getattr(self.pipeline, part)
            if dict(network.config) != configuration:  # SkyReels V2 stores `causal_block_size` there.
                network.register_to_config(**configuration)
        for part, unused in self._unused.items():
            settings = self._arguments(part, options)
            chosen = type(unused)
            if part == "scheduler" and self.model.scheduler:
                chosen = getattr(diffusers, self.model.scheduler.name)
                settings = self.model.carried | settings
            is_unchanged = chosen is type(unused) and not settings
            component = copy.deepcopy(unused) if is_unchanged else chosen.from_config(unused.config, **settings)
            _check_switches(component, settings)
            setattr(self.pipeline, part, component)
        if self.model.loras:
            names = list(self.model.loras)
            self.pipeline.set_adapters(names, [float(options.get(f"{name}_scale", 1)) for name in names])

    def _default_size(self, side: str) -> Any:
        """The width or height that the pipeline takes by itself; None if it depends on the image or is unknown."""
        parameter = inspect.signature(self.pipeline.__call__).parameters.get(side)
        if parameter is None or parameter.default is parameter.empty:
            return None
        latent = self.model.checkpoint.denoiser.get(f"sample_{side}")
        return parameter.default or (latent and latent * self.pipeline.vae_scale_factor_spatial)

    def _check_shape(self, shape: tuple[int, ...], asked: Mapping[str, Any]) -> None:
        made = {"height": shape[1], "width": shape[2]}
        if not self.model.rounds_up_to_sections:
            made |= dict.fromkeys(FRAME_COUNT_ARGUMENTS, shape[0])
        changes = [
            f"{name} from {asked[name]} to {value}" for name, value in made.items() if asked.get(name, value) != value
        ]
        if changes:
            raise ValueError(f"{self.model.pipeline.name} changed {' and '.join(changes)}. Give a value that it supports.")


@cache
def _import_pipeline(name: str) -> Any:
    """A quarter of the time would go into looking for garbage among objects that live as long as the process."""
    gc.disable()
    try:
        return getattr(importlib.import_module("diffusers"), name)
    finally:
        gc.freeze()
        gc.enable()


def _is_from_peft(lora: Lora) -> bool:
    from safetensors import safe_open

    if lora.file.suffix != ".safetensors":
        return False
    with safe_open(lora.file, framework="pt") as weights:
        names = weights.keys()
    return any(name.startswith(_PEFT_PREFIX) for name in names)


def _load_from_peft(lora: Lora, network: Any, name: str) -> None:
    """PEFT's `save_pretrained` names no component, and keeps the strength (`lora_alpha`) in a file of its own."""
    from safetensors.torch import load_file

    configuration = lora.file.with_name(PEFT_CONFIGURATION)
    if not configuration.exists():
        raise ValueError(f"The LoRA {lora.file} was saved by PEFT. Put its {PEFT_CONFIGURATION} in the same folder.")
    weights = {key.removeprefix(_PEFT_PREFIX): value for key, value in load_file(lora.file).items()}
    network.load_lora_adapter(weights, prefix=None, adapter_name=name, metadata=json.loads(configuration.read_bytes()))


def _check_switches(component: Any, settings: Mapping[str, Any]) -> None:
    name = type(component).__name__
    for start, setting, switch, needed in _SWITCHED_SETTINGS:
        applies = name.startswith(start) and setting in settings and switch not in settings
        if applies and component.config.get(switch, needed) != needed:
            raise ValueError(f"{name} ignores {setting} with this model. Add the option {switch}={str(needed).lower()}.")


def _frames(output: Any, image: Any) -> Any:
    """The video in a pipeline's output, as 8-bit pixel values."""
    import numpy

    frames = numpy.asarray(output.frames if hasattr(output, "frames") else output.video)
    if frames.ndim == 5:
        frames = frames[0]
    advice = "try --generator-option dtype=float32"
    if not numpy.isfinite(frames).all():
        raise ValueError(f"some pixels are not a number (NaN); {advice}")
    if frames.dtype != numpy.uint8:
        frames = (frames * 255).round().astype("uint8")
    blank = sum(frame.min() == frame.max() for frame in frames)
    if blank and numpy.ptp(numpy.asarray(image)) > 0:
        raise ValueError(f"{blank} of {len(frames)} frames have a single colour; {advice}")
    return frames


class _Progress(AbstractContextManager["_Progress"]):
    """Replaces a pipeline's progress bar, and reports each denoising step to i2vbench."""

    def __init__(self, tell: Callable[..., None], iterable: Iterable[Any] | None, total: int | None) -> None:
        self._tell = tell
        self._items = [] if iterable is None else list(iterable)
        self._total = total or len(self._items) or 1
        self._done = 0

    def __exit__(self, *_: object) -> None:
        pass

    def close(self) -> None:
        pass

    def __iter__(self) -> Iterator[Any]:
        for item in self._items:
            yield item
            self.update()

    def update(self, steps: int = 1) -> None:
        self._done += steps
        self._tell(progress=min(self._done / self._total, 1.0))
