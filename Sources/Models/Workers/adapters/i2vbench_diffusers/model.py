"""What a model accepts, and how i2vbench identifies its videos."""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from . import Unusable, packages, pipelines, schedule
from .checkpoint import Checkpoint, Lora, hub_client
from .options import Option, option_for
from .source import SourceClass, class_names, find_class

#: The options that are read only once, while describing or loading.
_RESTART = ("model", "revision", "variant", "dtype", "offload", "vae_tiling", "scheduler", "lora", "lora2")


def _text(value: object) -> str | None:
    return None if value in (None, "default") else str(value)


class Model:
    """Raises `Unusable` for everything that can be known to fail without loading the model."""

    def __init__(self, given: Mapping[str, Any]) -> None:
        # Each key that is read from `given` makes its variants need separate processes.
        location = str(given.get("model", ""))
        if not location:
            raise Unusable(
                "diffusers_i2v needs the option “model”: a repository of the Hugging Face Hub or a folder. For example, "
                "add --generator-option model=Lightricks/LTX-Video, or `options: { model: … }` in a plan."
            )
        packages.require(packages.BASIC, "diffusers_i2v")
        self.checkpoint = Checkpoint(location, _text(given.get("revision")), _text(given.get("variant")))
        self.pipeline = pipelines.choose(self.checkpoint)
        self.parameters = self.pipeline.parameters("__call__")
        self.frame_rate = pipelines.frame_rate(self.pipeline, self.checkpoint)
        self.scheduler = self._scheduler(given.get("scheduler"))
        #: What another scheduler needs to keep the model's noise schedule.
        self.carried: dict[str, Any] = {}
        own = self._component("scheduler")
        if own and self.scheduler and own.name != self.scheduler.name:
            self.carried = schedule.carried_settings(own, self.scheduler, self.checkpoint.scheduler_configuration(), given)
        self.offloads = given.get("offload") in ("model", "sequential")
        #: Wan 2.2 A14B has a second transformer for the steps with little noise.
        self._lora_options = ["lora", "lora2"] if "transformer_2" in self.checkpoint.components else ["lora"]
        #: The given ones, including "none".
        self._lora_locations = {name: str(given[name]) for name in self._lora_options if given.get(name) is not None}
        used = {name: place for name, place in self._lora_locations.items() if place != "none"}
        if used and not self.pipeline.method("load_lora_weights"):
            raise Unusable(f"{self.pipeline.name} cannot load a LoRA. Remove the option “lora” for the model {location}.")

        modules = packages.needed_by(self.pipeline, self.checkpoint)
        modules |= self.scheduler.needed_modules() if self.scheduler else set()
        packages.require(modules | ({"peft"} if used else set()), f"The model {location}")
        packages.check_transformers(self.pipeline)

        self.loras = {name: Lora.find(place) for name, place in used.items()}
        #: The commits of the model and of its LoRAs, as far as they are on the Hub.
        self.weights = self.checkpoint.commit or ""
        self.weights += "".join(f" {name} {lora.snapshot.commit}" for name, lora in self.loras.items() if lora.snapshot)
        self._files = None if self.checkpoint.has_unknown_weights else self._remote_files(self.weights)
        self._stored_files = {weights: self._remote_files(weights) for weights in self._stored_weights()}
        self._own_options = self._declare_own_options()
        #: The options that are passed on to the pipeline or one of its components.
        self.options = self._read_options()

    @property
    def rounds_up_to_sections(self) -> bool:
        """Whether `num_frames` only chooses a number of sections, so that hardly any value is the video's length."""
        return self.pipeline.name.startswith(("HunyuanVideoFramepack", "Helios"))

    @property
    def version(self) -> str | None:
        """Replaces the videos that the adapter's first release stored with a wrong frame rate, and keeps the others."""
        first_rates = {"StableVideoDiffusionPipeline": 7, "Wan": 16, "LTX": 24}
        first = next((rate for start, rate in first_rates.items() if self.checkpoint.class_name.startswith(start)), 8)
        return None if first == self.frame_rate.value else "2"

    def description(self, fingerprint: Callable[[str], str]) -> dict[str, Any]:
        """The arguments of `serve`."""
        options = self._own_options | {name: option.declaration() for name, option in self.options.items()}
        # As defaults, these are in the keys. That replaces exactly the videos which earlier versions made without them.
        for name, option in self.options.items():
            if option.target == "scheduler" and option.parameter in self.carried:
                options[name]["default"] = self.carried[option.parameter]
        snapshots = [self.checkpoint.snapshot, *(lora.snapshot for lora in self.loras.values())]
        description = {
            "name": self.name,
            "weights": self.weights or None,
            "remote_files": self._files,
            "stored_remote_files": {
                weights: files | self._edited_folder(weights, fingerprint) for weights, files in self._stored_files.items()
            },
            "weights_options": ["revision"],
            # `remote_files` has these, under names that hold for every commit and machine.
            "ignored_files": [str(snapshot.folder.parents[1]) for snapshot in snapshots if snapshot],
            "fps": self.frame_rate.value,
            "guessed_fps": self.frame_rate.is_guess,
            "options": options,
            "restart": [name for name in _RESTART if name in self._own_options],
            "ignores": [name for name in ("prompt", "negative_prompt") if name not in self.parameters],
            "warnings": self._warnings(),
        }
        return description | ({"version": self.version} if self.version else {})

    @property
    def name(self) -> str:
        return Path(self.checkpoint.location).name

    def _stored_weights(self) -> list[str]:
        """The `weights` of stored videos whose files were not recorded."""
        lines = (line.partition("\t") for line in os.environ.get("I2VBENCH_STORED_WEIGHTS", "").splitlines())
        return [weights for name, _, weights in lines if name == self.name]

    def _remote_files(self, weights: str) -> dict[str, str]:
        """The files that are loaded from the commits in a value of `weights`."""
        words = ["model", *weights.split(" ")]
        parts: dict[str, Checkpoint | Lora] = {"model": self.checkpoint, **self.loras}
        files: dict[str, str] = {}
        for option, commit in zip(words[::2], words[1::2]):
            part = parts.get(option)
            if commit and part and part.snapshot:
                with hub_client(f"A file of {part.snapshot.repository} is not in the cache"):
                    files |= part.snapshot.at(commit).contents(part.loaded_files)
        return files

    def _edited_folder(self, weights: str, fingerprint: Callable[[str], str]) -> dict[str, str]:
        """Earlier versions identified a folder by a fingerprint of all files. If that differs, it stands for them as one file."""
        stored, location = weights.partition(" ")[0], self.checkpoint.location
        is_edited = stored and not self.checkpoint.snapshot and stored != fingerprint(location)
        return {location: stored} if is_edited else {}

    def _component(self, name: str) -> SourceClass | None:
        return find_class(self.checkpoint.components[name][1]) if name in self.checkpoint.components else None

    def _scheduler(self, name: object) -> SourceClass | None:
        if name in (None, "default"):
            return self._component("scheduler")
        scheduler = find_class(str(name), folder="schedulers")
        if scheduler is None or not scheduler.method("step"):
            known = [known for known in class_names("schedulers") if known.endswith("Scheduler")]
            raise Unusable(
                f"{packages.version('diffusers')} has no scheduler “{name}”. Use one of: default, {', '.join(known)}."
            )
        return scheduler

    def _declare_own_options(self) -> dict[str, dict[str, Any]]:
        rate = self.frame_rate
        options: dict[str, dict[str, Any]] = {
            "model": {"help": "A repository of the Hugging Face Hub, or a folder."},
            "revision": {"help": "A branch, tag or commit of the repository."},
            "variant": {"help": "Loads weight files such as model.fp16.safetensors."},
            "dtype": {"default": "auto", "values": ["auto", "bfloat16", "float16", "float32"]},
            "fps": {"type": "number", "help": f"Frame rate. Without it, {rate.value:g} ({rate.origin})."},
            "offload": {"values": ["none", "model", "sequential"], "help": "Keeps idle weights in CPU memory."},
            "scheduler": {"help": "A scheduler class of diffusers, or “default”."},
        }
        for name in self._lora_options:
            options[name] = {"help": "A LoRA's file, folder or repository, or “none”."}
        for name in self._lora_locations:
            options[f"{name}_scale"] = {"type": "number", "help": f"Strength of “{name}”. Without it, 1."}
        vae = self._component("vae")
        if vae and vae.mentions("use_tiling"):
            options["vae_tiling"] = {"type": "flag", "help": "Encodes and decodes in tiles, which needs less memory."}
        return options

    def _read_options(self) -> dict[str, Option]:
        options = {}
        for name, parameter in self.parameters.items():
            option = option_for(name, parameter, self.pipeline, "pipeline")
            if option and name not in pipelines.RESERVED and name not in self._own_options:
                options[name] = option
        if (
            self.scheduler
            and self.pipeline.method("prepare_extra_step_kwargs")
            and "eta" not in self.scheduler.parameters("step")
        ):
            options.pop("eta", None)  # The pipeline would drop it.
        # Newer pipelines take their guidance from a component, not from an argument.
        for target, component in [("scheduler", self.scheduler), ("guider", self._component("guider"))]:
            if component is None:
                continue
            for name, parameter in component.parameters("__init__").items():
                option = option_for(name, parameter, component, target)
                is_taken = name in options or name in self._own_options or name in self.parameters
                is_vague = target == "guider" and not name.startswith("guidance")  # Such as `start`.
                if option:
                    options[f"{target}_{name}" if is_taken or is_vague else name] = option
        return options

    def _warnings(self) -> list[str]:
        warnings = []
        if self.rounds_up_to_sections:
            warnings.append(
                f"{self.pipeline.name} generates whole sections, so the length of its videos can differ from num_frames."
            )
        if "lora" in self.loras and "lora2" in self._lora_options and "lora2" not in self._lora_locations:
            warnings.append(
                "“lora” changes only the first of this model's two transformers. Set “lora2” for the second one."
            )
        if self.offloads:
            import torch

            if not torch.cuda.is_available():
                warnings.append("“offload” has no effect here, because PyTorch finds no GPU.")
        return warnings
