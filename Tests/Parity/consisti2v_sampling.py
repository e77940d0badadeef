"""For make_consisti2v.py: each step of the sampler, and whole videos, which are B×C×F×H×W.

Preprocessing and guidance are no functions of their own in the authors' pipeline. For these, we run the pipeline and read
the arguments of the step that follows them.
"""

import io
import sys
from collections.abc import Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass
from fractions import Fraction
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

import consisti2v_networks as networks
import golden
import torch
import yaml
from consisti2v.pipelines import pipeline_conditional_animation as animation
from consisti2v.utils.frameinit_utils import freq_mix_3d, get_freq_filter
from consisti2v_networks import FRAMES
from diffusers import DDIMScheduler, DiffusionPipeline
from golden import Tensors, noise
from PIL import Image
from torch import Tensor


@dataclass
class FrameInitCase:
    shape: tuple[int, ...]
    method: str = "gaussian"
    spatial_cutoff: float = 0.25
    temporal_cutoff: float = 0.25
    noise_level: int = 850
    is_moving: bool = False


FRAME_INIT_CASES = {
    "gaussian_paper": FrameInitCase((1, 4, 16, 8, 8)),
    "butterworth_n4": FrameInitCase((1, 4, 16, 8, 8), "butterworth"),
    "gaussian_aniso": FrameInitCase((2, 4, 6, 10, 12), temporal_cutoff=0.5, noise_level=750),
    "gaussian_odd": FrameInitCase((1, 4, 5, 7, 9), spatial_cutoff=0.5, temporal_cutoff=0.5),
    "ideal": FrameInitCase((1, 4, 6, 8, 12), "ideal"),
    "box": FrameInitCase((1, 4, 16, 8, 12), "box"),
    "moving_gaussian": FrameInitCase((1, 4, 6, 8, 8), spatial_cutoff=0.5, temporal_cutoff=0.5, noise_level=750, is_moving=True),
}
#: The height and width of the picture, and those of the video.
FIRST_FRAME_CASES = {
    "landscape": ((37, 53), (16, 16)),
    "portrait": ((53, 37), (16, 16)),
    "wide_target": ((37, 53), (16, 24)),
    "pad_target": ((20, 22), (16, 24)),
    "upscale": ((9, 13), (16, 16)),
    "same": ((16, 16), (16, 16)),
}
SETTINGS = {
    "prompt": "any words",
    "video_length": FRAMES,
    "frame_stride": 3,
    "guidance_scale_txt": 7.5,
    "guidance_scale_img": 1.0,
    "noise_sampling_method": "pyoco_mixed",
    "frameinit_noise_level": 850,
}


class FixedTokenizer:
    """The narrow text encoder has no vocabulary, so every prompt but the empty one gets the same ids."""

    model_max_length = 77

    def __call__(self, prompts: list[str], **_options: object) -> SimpleNamespace:
        return SimpleNamespace(input_ids=networks.token_ids(*(networks.PROMPT if prompt else [] for prompt in prompts)))


def released_scheduler(checkout: Path) -> DDIMScheduler:
    config = yaml.safe_load((checkout / "configs/inference/inference.yaml").read_text())
    return DDIMScheduler(**config["noise_scheduler_kwargs"])


def tiny_pipeline(scheduler: DDIMScheduler, kind: type = animation.ConditionalAnimationPipeline) -> DiffusionPipeline:
    pipeline = kind(networks.vae(), networks.text_encoder(), FixedTokenizer(), networks.unet(), scheduler)
    pipeline.set_progress_bar_config(disable=True)
    return pipeline


def synthetic_draws(case: str, names: Sequence[str]) -> AbstractContextManager:
    """Makes successive calls of torch.randn return these synthetic inputs."""
    remaining = iter(names)
    return mock.patch("torch.randn", lambda shape, **_options: noise(f"{case}/{next(remaining)}", *shape))


def watching(owner: object, method: str) -> AbstractContextManager[mock.Mock]:
    return mock.patch.object(owner, method, wraps=getattr(owner, method))


def ddim_schedule(scheduler: DDIMScheduler) -> Tensors:
    tensors = {"alphas_cumprod": scheduler.alphas_cumprod}
    for steps in (4, 10, 25, 30, 50):
        scheduler.set_timesteps(steps)
        tensors[f"timesteps{steps}"] = scheduler.timesteps
    alphas = scheduler.alphas_cumprod[scheduler.timesteps]
    tensors["alpha_t50"] = alphas
    tensors["alpha_prev50"] = torch.cat([alphas[1:], scheduler.final_alpha_cumprod[None]])
    # A step is linear in the sample and the prediction, so unit vectors give its two coefficients.
    sample, prediction = torch.eye(2)
    coefficients = torch.stack([scheduler.step(prediction, timestep, sample).prev_sample for timestep in scheduler.timesteps])
    return tensors | {"coef_x50": coefficients[:, 0], "coef_eps50": coefficients[:, 1]}


def ddim_trajectories(scheduler: DDIMScheduler) -> Tensors:
    tensors = {}
    scheduler.set_timesteps(4)
    for name, eta in {"eta0": 0.0, "eta06": 0.6}.items():
        sample = noise("ddim/x", 1, 4, 3, 4, 6)
        for index, timestep in enumerate(scheduler.timesteps):
            prediction = noise(f"ddim/eps{index}", *sample.shape)
            added_noise = noise(f"ddim/noise{index}", *sample.shape)
            sample = scheduler.step(prediction, timestep, sample, eta=eta, variance_noise=added_noise).prev_sample
            tensors[f"{name}.x{index}"] = sample
    return tensors


def frame_init(scheduler: DDIMScheduler) -> Tensors:
    tensors = {}
    for name, case in FRAME_INIT_CASES.items():
        batch, channels, frames, height, width = case.shape
        layout = noise(f"frameinit/{name}/z0", batch, channels, frames if case.is_moving else 1, height, width)
        initial = noise(f"frameinit/{name}/noise", *case.shape)
        low_pass = get_freq_filter(case.shape, "cpu", case.method, n=4, d_s=case.spatial_cutoff, d_t=case.temporal_cutoff)
        diffused = scheduler.add_noise(layout.expand(case.shape), initial, torch.tensor([case.noise_level]))
        tensors[f"{name}.lpf"] = low_pass[0, 0]
        tensors[f"{name}.z_tau"] = diffused
        tensors[f"{name}.out"] = freq_mix_3d(diffused, initial, low_pass)
    return tensors


def initial_noise(pipeline: DiffusionPipeline) -> Tensors:
    tensors = {}
    for method, alpha, draws in [
        ("vanilla", 1.0, ["first"]),
        ("pyoco_mixed", 1.0, ["base", "ind"]),
        ("pyoco_mixed", 1.5, ["base", "ind"]),
        ("pyoco_progressive", 1.0, ["first", "ind"]),
    ]:
        with synthetic_draws("pyoco", draws):
            tensors[f"{method}_{alpha}"] = pipeline.prepare_latents(
                batch_size=2,
                num_channels_latents=4,
                video_length=FRAMES,
                height=32,
                width=48,
                dtype=torch.float32,
                device=pipeline.device,
                generator=None,
                noise_sampling_method=method,
                noise_alpha=alpha,
            )
    return tensors


def guidance(pipeline: DiffusionPipeline) -> Tensors:
    def guided(branches: Sequence[str], **settings: float) -> Tensor:
        predictions = SimpleNamespace(sample=torch.cat([noise(f"guidance/{branch}", 1, 4, FRAMES - 1, 4, 6) for branch in branches]))
        with mock.patch.object(pipeline.unet, "forward", return_value=predictions), watching(pipeline.scheduler, "step") as step:
            pipeline(first_frames=torch.zeros(1, 3, 32, 48), height=32, width=48, num_inference_steps=1, **(SETTINGS | settings))
        return step.call_args.args[0]

    return {
        "text_7.5": guided(["uncond", "both"]),
        "text_7.5_rescale_0.7": guided(["uncond", "both"], guidance_rescale=0.7),
        "both_img1.5_txt7.5": guided(["uncond", "image", "both"], guidance_scale_img=1.5),
    }


def first_frames(pipeline: DiffusionPipeline) -> Tensors:
    tensors = {}
    for name, (picture_size, (height, width)) in FIRST_FRAME_CASES.items():
        file = io.BytesIO()
        Image.fromarray(golden.pixels(f"preprocess/{name}", *picture_size, 3).numpy()).save(file, "PNG")
        with watching(pipeline.vae, "encode") as encode:
            pipeline(first_frame_paths=[file], height=height, width=width, num_inference_steps=1, **SETTINGS)
        tensors[f"{name}.out"] = encode.call_args.args[0][0]
    return tensors


def camera_motions() -> Tensors:
    image = golden.unit("preprocess/layout", 3, 32, 48)
    return {
        "pan_left.out": animation.pan_left(image, FRAMES, crop_width=20),
        "pan_right.out": animation.pan_right(image, FRAMES, crop_width=20),
        "zoom_in.out": animation.zoom_in(image, FRAMES, crop_width=16),
        # The default ratio of 1.5 makes the crop size a float, which raises a TypeError. A fraction keeps it an integer.
        "zoom_out_intended.out": animation.zoom_out(image, FRAMES, crop_width=16, ratio=Fraction(3, 2)),
    }


def generate(pipeline: DiffusionPipeline, **settings: object) -> tuple[Tensor, Tensor]:
    """Returns the latents that reach the decoder, and the video."""
    image = golden.unit("pipeline/image", 1, 3, 64, 128)
    height, width = image.shape[2:]
    pipeline.init_filter(FRAMES, height, width, SimpleNamespace(method="gaussian", d_s=0.25, d_t=0.25))
    # Only a second chunk reaches the last two draws.
    with synthetic_draws("pipeline", ["vae_noise", "base", "ind", "base1", "ind1"]), watching(pipeline, "decode_latents") as decode:
        video = pipeline(first_frames=image, height=height, width=width, **(SETTINGS | settings)).videos
    return decode.call_args.args[0], video


def videos(pipeline: DiffusionPipeline) -> Tensors:
    text_guided, video = generate(pipeline, num_inference_steps=4, use_frameinit=True)
    image_guided, _ = generate(pipeline, num_inference_steps=4, use_frameinit=True, guidance_scale_img=1.5)
    unguided, _ = generate(pipeline, num_inference_steps=4, use_frameinit=False, guidance_scale_txt=1.0)
    return {
        "text_cfg_frameinit.latents": text_guided,
        "text_cfg_frameinit.video_frames_0_3": video[:, :, [0, 3]],
        "both_cfg_frameinit.latents": image_guided,
        "no_cfg_no_frameinit.latents": unguided,
    }


def long_video(scheduler: DDIMScheduler) -> Tensors:
    # The release lacks this module. The pipeline imports it only for a type annotation.
    sys.modules["consisti2v.models.unet"] = mock.Mock()
    from consisti2v.pipelines import pipeline_autoregress_animation as autoregressive

    pipeline = tiny_pipeline(scheduler, autoregressive.AutoregressiveAnimationPipeline)
    latents, _ = generate(pipeline, num_inference_steps=3, use_frameinit=True, autoregress_steps=2)
    return {"autoregress.latents": latents}
