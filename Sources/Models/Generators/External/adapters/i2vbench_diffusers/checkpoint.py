"""Finds the files of a model and of a LoRA, in a folder or on the Hugging Face Hub."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from . import Unusable

_INDEX = "model_index.json"


class Checkpoint:
    """A model as `save_pretrained` writes it. Of a model on the Hub, only configurations and tokenizers are fetched here."""

    def __init__(self, location: str) -> None:
        self.location = location
        self.folder = Path(location)
        #: None for a folder.
        self.commit: str | None = None
        if self.folder.is_file():
            raise Unusable(f"The model {location} is a file. Give a folder with {_INDEX}, as save_pretrained writes it.")
        if not self.folder.is_dir():
            self.folder = self._fetch([_INDEX])
            self.commit = self.folder.name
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
        with _hub(f"The model {self.location} is not a folder") as hub:
            return Path(hub.snapshot_download(self.location, revision=self.commit, allow_patterns=patterns))


@dataclass(frozen=True)
class Lora:
    file: Path
    #: None for a local file, which i2vbench identifies by its contents.
    commit: str | None = None

    @staticmethod
    def find(location: str) -> Lora:
        """Takes a file, a folder, `owner/repository` or `owner/repository/file`."""
        path = Path(location)
        if path.is_file():
            return Lora(path)
        if path.is_dir():
            return Lora(path / _only_weight_file(location, [file.name for file in path.iterdir()]))
        repository, name = "/".join(location.split("/")[:2]), "/".join(location.split("/")[2:])
        with _hub(f"The LoRA {location} is not a file or folder") as hub:
            name = name or _only_weight_file(location, hub.list_repo_files(repository))
            file = Path(hub.hf_hub_download(repository, name))
        return Lora(file, commit=file.parents[name.count("/")].name)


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
def _hub(problem: str) -> Iterator[Any]:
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
