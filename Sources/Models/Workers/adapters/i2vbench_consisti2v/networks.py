"""Builds the parts of the authors' pipeline from the weights that i2vbench has chosen."""

from __future__ import annotations

import gzip
import json
import math
import os
import re
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import numpy
import torch
from consisti2v.models.videoldm_unet import VideoLDMUNet3DConditionModel
from diffusers import AutoencoderKL, DDIMScheduler
from safetensors.torch import load_file
from transformers import CLIPTextConfig, CLIPTextModel, CLIPTokenizer
from transformers.models.clip.tokenization_clip import bytes_to_unicode

#: Tensors that are constant or never read. The demo weights lack them.
_UNUSED = re.compile(r"conv3ds\.\d+\.time_emb_proj\.|\.rotary_bias\.|\.position_ids$")
_NEW_VAE_NAMES = {"query": "to_q", "key": "to_k", "value": "to_v", "proj_attn": "to_out.0"}
_TOKEN_TABLE = "text_model.embeddings.token_embedding"


class Networks:
    def __init__(self) -> None:
        model = json.loads(os.environ["I2VBENCH_NETWORKS"])
        self._configurations = model["configuration"]
        self._weights = model["weights"]
        self._merges = model["merges"]

    def unet(self, options: Mapping[str, Any]) -> Any:
        config = self._configurations["unet"] | self._own_config("unet") | {"n_frames": options["frames"]}
        config.setdefault("sample_size", 64)  # Only a default size, but the pipeline fails without it.
        if options["no-temporal-conditioning"]:
            config["augment_temporal_attention"] = False
        if options["no-spatial-conditioning"]:
            config["first_frame_condition_mode"] = "input_only"
        unet = VideoLDMUNet3DConditionModel.from_config(config)
        return _loaded(unet, self._tensors("unet", unet))

    def vae(self) -> Any:
        config = self._configurations["autoencoder"] | self._own_config("vae")
        levels = len(config["block_out_channels"])
        blocks = {"down_block_types": ["DownEncoderBlock2D"] * levels, "up_block_types": ["UpDecoderBlock2D"] * levels}
        vae = AutoencoderKL.from_config(blocks | config)
        tensors = {}
        for name, tensor in self._tensors("vae", vae).items():
            new_name = ".".join(_NEW_VAE_NAMES.get(part, part) for part in name.split("."))
            tensors[new_name] = tensor.squeeze() if ".attentions." in name else tensor
        return _loaded(vae, tensors)

    def text_encoder(self) -> Any:
        config = CLIPTextConfig(**self._configurations["textEncoder"])
        encoder = CLIPTextModel(config)
        tensors = self._tensors("text_encoder", encoder)
        tensors = {"text_model." + name.removeprefix("text_model."): tensor for name, tensor in tensors.items()}
        # The demo weights have rows only for the tokens of their prompts, and a last one for all others.
        tokens = tensors.pop(f"{_TOKEN_TABLE}.token_ids", None)
        if tokens is not None:
            rows = torch.full([config.vocab_size], len(tokens))
            rows[tokens.long()] = torch.arange(len(tokens))
            tensors[f"{_TOKEN_TABLE}.weight"] = tensors[f"{_TOKEN_TABLE}.weight"][rows]
        return _loaded(encoder, tensors)

    def scheduler(self) -> Any:
        return DDIMScheduler.from_config(self._configurations["scheduler"])

    def tokenizer(self) -> Any:
        """The model's own, or else that of Stable Diffusion 2.1."""
        folder = self._folder("text_encoder")
        if folder and (folder.parent / "tokenizer").is_dir():
            return CLIPTokenizer.from_pretrained(folder.parent / "tokenizer", model_max_length=77)
        with gzip.open(self._merges, "rt", encoding="utf-8") as file:
            header, *merges = file.read().split("\n")[:48895]
        letters = list(bytes_to_unicode().values())
        tokens = letters + [letter + "</w>" for letter in letters] + [merge.replace(" ", "") for merge in merges]
        tokens += ["<|startoftext|>", "<|endoftext|>"]
        with tempfile.TemporaryDirectory() as files:
            Path(files, "vocab.json").write_text(json.dumps({token: number for number, token in enumerate(tokens)}))
            Path(files, "merges.txt").write_text("\n".join([header, *merges]), encoding="utf-8")
            return CLIPTokenizer.from_pretrained(files, pad_token="!", model_max_length=77)

    def _folder(self, component: str) -> Path | None:
        """None unless the weights lie in the component's folder of a model."""
        files = self._weights[component].get("files")
        return Path(files[0]).parent if files and Path(files[0]).parent.name.startswith(component) else None

    def _own_config(self, component: str) -> dict[str, Any]:
        """It may have keys that i2vbench does not read, such as those of a fork."""
        folder = self._folder(component)
        if folder is None or not (folder / "config.json").is_file():
            return {}
        return dict(json.loads((folder / "config.json").read_text()))

    def _tensors(self, component: str, network: Any) -> dict[str, Any]:
        origin = self._weights[component]
        if "salt" in origin:
            own = {name: tensor for name, tensor in network.state_dict().items() if not _UNUSED.search(name)}
            for name, tensor in own.items():
                _fill_synthetic(tensor, name, origin["salt"])
            return own
        tensors = {}
        for path in origin["files"]:
            found = load_file(path) if path.endswith(".safetensors") else torch.load(path, "cpu", weights_only=True)
            tensors.update(found.get("state_dict", found))
        return {name.removeprefix("module."): tensor for name, tensor in tensors.items()}


def _loaded(network: Any, tensors: Mapping[str, Any]) -> Any:
    """Unlike `from_pretrained`, this leaves no layer with random weights."""
    missing, unknown = network.load_state_dict(tensors, strict=False)
    for problem, names in [("lack", missing), ("have unknown", unknown)]:
        important = [name for name in names if not _UNUSED.search(name)]
        if important:
            raise ValueError(f"the weights of {type(network).__name__} {problem} tensors, such as {important[0]}")
    return network.eval()


def _fill_synthetic(tensor: Any, name: str, salt: str) -> None:
    """The values of `SyntheticWeights` in Sources/Models/Checkpoints/WeightSource.swift."""
    key = 0xCBF29CE484222325
    for byte in (salt + name).encode():
        key = (key ^ byte) * 0x100000001B3 % 2**64
    scale = 0.1
    if tensor.ndim > 1:
        scale = math.sqrt((3 if tensor.ndim == 2 else 6) / math.prod(tensor.shape[1:]))
    bias = 1 if tensor.ndim <= 1 and name.endswith(".weight") else 0

    word = numpy.uint64
    values = tensor.view(-1).numpy()
    block = 1 << 13  # It stays in the CPU's cache.
    for start in range(0, len(values), block):
        end = min(start + block, len(values))
        bits = word(key) + numpy.arange(start + 1, end + 1, dtype=word) * word(0x9E3779B97F4A7C15)
        bits = (bits ^ (bits >> word(30))) * word(0xBF58476D1CE4E5B9)
        bits = (bits ^ (bits >> word(27))) * word(0x94D049BB133111EB)
        values[start:end] = bias + ((bits >> word(40)).astype("float32") / 2**23 - 1) * scale
