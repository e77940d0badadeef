"""Calls the authors' pipeline with the settings and the noise of the bundled generator."""

from __future__ import annotations

from collections.abc import Mapping
from types import SimpleNamespace
from typing import Any
from unittest import mock

import torch
from consisti2v.pipelines.pipeline_conditional_animation import (
    ConditionalAnimationPipeline,
)
from i2vbench_worker import tell

from .networks import Networks

_NOISES = {"vanilla": "vanilla", "mixed": "pyoco_mixed", "progressive": "pyoco_progressive"}
_randn = torch.randn


def _randn_on_cpu(*shape: Any, device: Any = None, dtype: Any = None, **others: Any) -> Any:
    """A seed gives other numbers on a GPU, and in half precision."""
    return _randn(*shape, **others).to(device=device, dtype=dtype)


class Runner:
    def __init__(self, options: Mapping[str, Any]) -> None:
        device = options["device"]
        if device == "auto":
            device = "cuda" if torch.cuda.is_available() else "cpu"
        elif device != "cpu" and not torch.cuda.is_available():
            raise ValueError(f"the device is {device}, but PyTorch {torch.__version__} finds no GPU")
        tell(log=f"loading ConsistI2V on {device}")
        networks = Networks()
        self._pipeline = ConditionalAnimationPipeline(
            unet=networks.unet(options),
            vae=networks.vae(),
            text_encoder=networks.text_encoder(),
            tokenizer=networks.tokenizer(),
            scheduler=networks.scheduler(),
        ).to(device, getattr(torch, options["dtype"]))
        self._pipeline.set_progress_bar_config(disable=True)

    def generate(self, request: Mapping[str, Any]) -> Any:
        """Returns bytes of the shape F×H×W×3."""
        options = request["options"]
        size = {"video_length": options["frames"], "height": options["height"], "width": options["width"]}
        if not options["no-frameinit"]:
            low_pass = SimpleNamespace(
                method=options["frameinit-filter"], n=options.get("filter-order"), d_s=options["ds"], d_t=options["dt"]
            )
            self._pipeline.init_filter(**size, filter_params=low_pass)

        torch.manual_seed(request["seed"])
        with mock.patch("torch.randn", _randn_on_cpu):
            video = self._pipeline(
                request["prompt"],
                negative_prompt=request["negative_prompt"],
                first_frame_paths=request["image"],
                **size,
                num_inference_steps=options["steps"],
                eta=options["eta"],
                guidance_scale_txt=options["text-guidance"],
                guidance_scale_img=options["image-guidance"],
                guidance_rescale=options["guidance-rescale"],
                frame_stride=options["frame-stride"],
                noise_sampling_method=_NOISES[options["noise"]],
                noise_alpha=options.get("alpha"),
                use_frameinit=not options["no-frameinit"],
                frameinit_noise_level=options.get("tau"),
                camera_motion=options.get("camera"),
                callback=lambda step, *_: tell(progress=(step + 1) / options["steps"]),
            ).videos[0]
        if not video.isfinite().all():
            raise ValueError("some pixels are not a number (NaN); in half precision, try the option dtype=float32")
        # The authors' script rounds down too.
        return (video.permute(1, 2, 3, 0) * 255).to(torch.uint8)
