"""The sizes of the small model, its files, and its networks before any training."""

import json
from pathlib import Path
from typing import Any

import torch
from common.options import ROOT
from torch_reference import text_encoder, unet, vae

FOLDER = ROOT / "Sources/Models/Generators/Resources/small"

# A latent describes 4×4 pixels. Its last channels are not decoded: their noise chooses a motion if the prompt names none.
PICTURE_CHANNELS = 16
CHOICE_CHANNELS = 2
LATENT_CHANNELS = PICTURE_CHANNELS + CHOICE_CHANNELS
REDUCTION = 4

AUTOENCODER = vae.Config(widths=(16, 32, 48), layers=1, latent=LATENT_CHANNELS, groups=1)
TEXT_WIDTH = 32
WIDTH = 96
UNET = unet.Config(
    widths=(WIDTH, 32), heads=(2, 1), layers=1, groups=1, text_width=TEXT_WIDTH, temporal_heads=4, channels=LATENT_CHANNELS
)

TIMESTEPS = 1000
BETA_START = 0.00085
BETA_END = 0.012


def text_config(rows: int) -> Any:
    """rows: of the table of tokens, which holds only the words that the training uses."""
    return text_encoder.Config(vocabulary=rows, width=TEXT_WIDTH, layers=2, heads=4, inner=4 * TEXT_WIDTH)


def signal_levels() -> torch.Tensor:
    """ᾱ of every timestep."""
    return torch.cumprod(1 - torch.linspace(BETA_START, BETA_END, TIMESTEPS), dim=0)


def write_configuration(folder: Path) -> None:
    """The files that describe the networks to i2vbench and to the authors' code."""
    text = text_config(rows=49408)
    files = {
        "vae/config.json": {
            "in_channels": 3,
            "out_channels": 3,
            "latent_channels": LATENT_CHANNELS,
            "block_out_channels": AUTOENCODER.widths,
            "layers_per_block": AUTOENCODER.layers,
            "norm_num_groups": AUTOENCODER.groups,
            "scaling_factor": 1.0,
        },
        "text_encoder/config.json": {
            "vocab_size": text.vocabulary,
            "hidden_size": text.width,
            "intermediate_size": text.inner,
            "num_hidden_layers": text.layers,
            "num_attention_heads": text.heads,
            "max_position_embeddings": text.context,
            "hidden_act": "gelu",
            "layer_norm_eps": 1e-05,
        },
        "unet/config.json": {
            "in_channels": LATENT_CHANNELS,
            "out_channels": LATENT_CHANNELS,
            "block_out_channels": UNET.widths,
            "down_block_types": ["CrossAttnDownBlock2D", "DownBlock2D"],
            "up_block_types": ["UpBlock2D", "CrossAttnUpBlock2D"],
            "layers_per_block": UNET.layers,
            "norm_num_groups": UNET.groups,
            "norm_eps": 1e-05,
            "attention_head_dim": UNET.heads,
            "cross_attention_dim": TEXT_WIDTH,
            "use_linear_projection": True,
            "use_temporal": True,
            "n_frames": 16,
            "n_temp_heads": UNET.temporal_heads,
            "temp_pos_embedding": "rotary",
            "first_frame_condition_mode": "concat",
            "augment_temporal_attention": True,
            "use_frame_stride_condition": True,
        },
        "scheduler/scheduler_config.json": {
            "_class_name": "DDIMScheduler",
            "num_train_timesteps": TIMESTEPS,
            "beta_start": BETA_START,
            "beta_end": BETA_END,
            "beta_schedule": "linear",
            "set_alpha_to_one": True,
            "steps_offset": 1,
            "clip_sample": False,
            "thresholding": False,
            "timestep_spacing": "trailing",
            "prediction_type": "sample",
            "rescale_betas_zero_snr": False,
        },
    }
    for name, values in files.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(json.dumps(values, indent=2) + "\n")
