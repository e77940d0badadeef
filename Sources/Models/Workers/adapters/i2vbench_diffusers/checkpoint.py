"""Finds the files of a model and of a LoRA, in a folder or on the Hugging Face Hub."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Collection, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from . import Unusable
from .commits import Snapshot

_INDEX = "model_index.json"
_SCHEDULER = "scheduler/scheduler_config.json"
PEFT_CONFIGURATION = "adapter_config.json"
_COMPONENT_ENDINGS = (".safetensors", ".bin", ".json", ".txt", ".model", ".jinja")
#: Such as `model.fp16-00001-of-00002.safetensors` or `model.safetensors.index.fp16.json`.
_WEIGHTS = re.compile(r"[^.]+(?:\.(\w+)[-\w]*)?\.(safetensors|bin|msgpack|onnx|h5)(?:\.index(?:\.(\w+))?\.json)?")


class Checkpoint:
    """A model as `save_pretrained` writes it. Of a model on the Hub, only configurations and tokenizers are fetched here."""

    def __init__(self, location: str, revision: str | None = None, variant: str | None = None) -> None:
        self.location = location
        self.revision = revision
        self.variant = variant
        self.folder = Path(location)
        #: None for a folder.
        self.commit: str | None = None
        if self.folder.is_file():
            raise Unusable(f"The model {location} is a file. Give a folder with {_INDEX}, as save_pretrained writes it.")
        if not self.folder.is_dir():
            self.folder = self._fetch([_INDEX])
            self.commit = self.folder.name
        elif revision:
            raise Unusable(f"The model {location} is a folder, so it has no revisions. Remove the option “revision”.")
        self.snapshot = Snapshot(location, self.folder) if self.commit else None
        self.index = self._read(_INDEX)
        if not isinstance(self.index.get("_class_name"), str):
            raise Unusable(
                f"The model {location} has no {_INDEX} that names a pipeline of diffusers. Give a model in the format "
                "of diffusers; the names of such repositories often end in “-Diffusers”. Modular pipelines and "
                "pipelines with their own code need a custom script."
            )
        #: Library and class by name, without the components that the model omits.
        self.components: dict[str, tuple[str, str]] = {
            name: (entry[0], entry[1])
            for name, entry in self.index.items()
            if isinstance(entry, list) and len(entry) == 2 and all(isinstance(part, str) for part in entry)
        }
        if self.commit:
            self._fetch([f"{name}/*" if "tokenizer" in name else f"{name}/config.json" for name in self.components])
        self._check_variant()

    def _check_variant(self) -> None:
        if self.snapshot:
            if self.snapshot.listing is None:  # Stored videos need no weights in the cache, and loading names missing ones.
                return
            files = [Path(name) for name in self.snapshot.listing]
        else:
            files = [Path(name, path.name) for name in self.components for path in (self.folder / name).glob("*")]
        stored = {name: _variants(name, files) for name in self.components}
        known = sorted({variant for variants in stored.values() for variant in variants if variant})
        advice = f"Set the option variant to {' or '.join(known)}." if known else "Remove the option “variant”."
        if self.variant and self.variant not in known:
            raise Unusable(f"The model {self.location} has no weights of the variant “{self.variant}”. {advice}")
        for name, variants in stored.items():
            if variants and not variants & {None, self.variant}:
                raise Unusable(f"The model {self.location} has only variants of the weights in {name}. {advice}")

    def loaded_files(self, names: Collection[str]) -> set[str]:
        """Those of a repository's files that `from_pretrained` takes: one form of each component's weights, and its settings."""
        loaded = {_INDEX}
        for component in self.components:
            weights: dict[tuple[str | None, str], set[str]] = {}
            others = set()
            for name in names:
                if not name.startswith(f"{component}/") or name.endswith(".md"):
                    continue
                if match := _WEIGHTS.fullmatch(Path(name).name):
                    weights.setdefault((match[1] or match[3], match[2]), set()).add(name)
                else:
                    others.add(name)
            forms = [(variant, ending) for variant in (self.variant, None) for ending in ("safetensors", "bin")]
            loaded |= next((weights[form] for form in forms if form in weights), set())
            configuration = f"{component}/config.json"
            loaded |= {configuration} if weights and configuration in others else others
            if not weights and not others:  # A component without a folder is loaded from the top of the repository.
                loaded |= {name for name in names if "/" not in name and name.endswith(_COMPONENT_ENDINGS)}
        return loaded

    @property
    def has_unknown_weights(self) -> bool:
        """Whether the Hub does not answer, and the cache has only the configuration of a network."""
        if not self.snapshot or self.snapshot.listing is not None:
            return False
        files = [Path(name) for name in self.snapshot.names]
        networks = [name for name in self.components if Path(name, "config.json") in files and "tokenizer" not in name]
        return not all(_variants(name, files) & {None, self.variant} for name in networks)

    def scheduler_configuration(self) -> dict[str, Any]:
        if self.commit:
            self._fetch([_SCHEDULER])
        return self._read(_SCHEDULER)

    @property
    def class_name(self) -> str:
        return str(self.index["_class_name"])

    @property
    def denoiser(self) -> dict[str, Any]:
        """The configuration of the transformer or U-Net."""
        name = next((name for name in ("transformer", "transformer_2", "unet") if name in self.components), None)
        return self._read(f"{name}/config.json") if name else {}

    def _read(self, name: str) -> dict[str, Any]:
        path = self.folder / name
        try:
            return dict(json.loads(path.read_bytes())) if path.exists() else {}
        except (OSError, TypeError, ValueError) as error:
            raise Unusable(f"Cannot read {path}: {error}. Download or save the model again.") from error

    def _fetch(self, patterns: list[str]) -> Path:
        with hub_client(f"The model {self.location} is not a folder") as hub:
            return Path(hub.snapshot_download(self.location, revision=self.commit or self.revision, allow_patterns=patterns))


@dataclass(frozen=True)
class Lora:
    file: Path
    #: None for a local file, which i2vbench identifies by its contents.
    snapshot: Snapshot | None = None

    def loaded_files(self, _: Collection[str]) -> set[str]:
        name = self.file.relative_to(self.snapshot.folder) if self.snapshot else self.file
        return {str(name), str(name.with_name(PEFT_CONFIGURATION))}

    @staticmethod
    def find(location: str) -> Lora:
        """Takes a file, a folder, `owner/repository` or `owner/repository/file`."""
        path = Path(location)
        if path.is_file():
            return Lora(path)
        if path.is_dir():
            return Lora(path / _only_weight_file(location, [file.name for file in path.iterdir()]))
        # i2vbench keeps the finished videos of a deleted checkpoint.
        if any(deleted.endswith(f"/{location.lstrip('./')}") for deleted in os.environ.get("I2VBENCH_DELETED", "").splitlines()):
            return Lora(path)
        repository, name = "/".join(location.split("/")[:2]), "/".join(location.split("/")[2:])
        with hub_client(f"The LoRA {location} is not a file or folder") as hub:
            name = name or _only_weight_file(location, _repository_files(hub, repository))
            file = Path(hub.hf_hub_download(repository, name))
            snapshot = Snapshot(repository, file.parents[name.count("/")])
            if file.name.startswith("adapter_model."):
                with suppress(hub.errors.EntryNotFoundError):  # Only weights in PEFT's own format need it.
                    hub.hf_hub_download(repository, str(Path(name).with_name(PEFT_CONFIGURATION)), revision=snapshot.commit)
        return Lora(file, snapshot)


def _variants(component: str, files: list[Path]) -> set[str | None]:
    matches = (_WEIGHTS.fullmatch(path.name) for path in files if path.parent == Path(component))
    return {match[1] or match[3] for match in matches if match}


def _repository_files(hub: Any, repository: str) -> list[str]:
    if not hub.constants.HF_HUB_OFFLINE:
        return list(hub.list_repo_files(repository))
    folder = Path(hub.snapshot_download(repository, allow_patterns=["*.safetensors"]))
    return [str(path.relative_to(folder)) for path in folder.rglob("*")]


def _only_weight_file(location: str, names: list[str]) -> str:
    """diffusers would take the first of several."""
    candidates = sorted(name for name in names if name.endswith(".safetensors"))
    if not candidates:
        raise Unusable(f"The LoRA {location} has no .safetensors file. Give the path of its weight file.")
    if len(candidates) > 1:
        raise Unusable(
            f"The LoRA {location} has several weight files: {', '.join(candidates)}. "
            f"Name one, such as {location.rstrip('/')}/{candidates[0]}."
        )
    return candidates[0]


@contextmanager
def hub_client(problem: str) -> Iterator[Any]:
    import huggingface_hub

    try:
        yield huggingface_hub
    except Unusable:
        raise
    except Exception as error:  # The classes depend on the version of the client and of its HTTP library.
        reason = " ".join(str(error).split()).rstrip(".")
        raise Unusable(
            f"{problem}, and it cannot be fetched from the Hugging Face Hub. Check the name and your internet access; "
            f"a gated repository needs `hf auth login`. The Hub's client says: {reason}."
        ) from error
