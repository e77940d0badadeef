"""Trains `--weights small` from scratch on pictures that it draws, and writes the weights and their model card.

The same command continues after an interruption. See small/README.md for the model.
"""

import argparse
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import torch
from common.card import CARDS
from common.run import Run
from common.weights import write_weights
from small import autoencoder, denoiser, prompts, zoom
from small.card import write_card
from small.model import FOLDER, write_configuration


@dataclass(frozen=True)
class Stage:
    steps: int
    batch: int
    rate: float


TEXT = Stage(steps=3500, batch=24, rate=0.02)
DECODER = Stage(steps=4000, batch=4, rate=0.01)
ZOOM = Stage(steps=1500, batch=4, rate=0.01)
DENOISER = Stage(steps=700, batch=2, rate=0.003)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--work", type=Path, required=True, help="folder for checkpoints, outside git")
    parser.add_argument("--out", type=Path, help="folder for the weights and the card, instead of those in the repository")
    parser.add_argument("--length", type=float, default=1.0, help="factor for the steps of all stages (default: 1)")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--threads", type=int, default=1, help="CPU threads of PyTorch")
    return parser.parse_args()


def options_of(stage: Stage, options: argparse.Namespace) -> argparse.Namespace:
    """What a `Run` reads."""
    steps = max(1, round(stage.steps * options.length))
    return argparse.Namespace(**vars(options), steps=steps, batch=stage.batch, rate=stage.rate, budget_minutes=None, device="cpu")


def finished(run: Run) -> Run:
    if not run.finished:
        sys.exit(f"Stopped at step {run.step} of {run.name}. Repeat the command to continue.")
    return run


def write_model(folder: Path, vae: Any, text_encoder: Any, token_ids: torch.Tensor, unet: Any) -> dict[str, str]:
    """Returns the SHA-256 of each file of weights."""
    write_configuration(folder)
    text = text_encoder.state_dict() | {"text_model.embeddings.token_embedding.token_ids": token_ids}
    states = {
        "vae/diffusion_pytorch_model.safetensors": vae.state_dict(),
        "text_encoder/model.safetensors": text,
        "unet/diffusion_pytorch_model.safetensors": unet.state_dict(),
    }
    # Large constants cancel in the layers that are set by formula, so nothing is stored in half precision.
    return {name: write_weights(folder / name, state, keep=tuple(state)) for name, state in states.items()}


def main() -> None:
    options = parse_options()
    options.work.mkdir(parents=True, exist_ok=True)
    torch.set_num_threads(options.threads)
    torch.set_flush_denormal(True)

    vocabulary = prompts.make_vocabulary()
    text_encoder = prompts.make_text_encoder(vocabulary, options.seed)
    text_run = finished(prompts.train_text_encoder(text_encoder, vocabulary, options_of(TEXT, options)))

    vae = autoencoder.make_autoencoder(options.seed)
    decoder_run = finished(autoencoder.train_decoder(vae, options_of(DECODER, options)))

    encode = autoencoder.LinearEncoder(vae)
    unet = denoiser.make_unet(encode, options.seed)
    zoom_run = finished(zoom.train_zoom(unet, options_of(ZOOM, options)))
    denoiser_run = finished(denoiser.train_unet(unet, encode, options_of(DENOISER, options)))

    folder = options.out or FOLDER
    digests = write_model(folder, vae, text_encoder, vocabulary.ids, unet)
    runs = {"text encoder": text_run, "decoder": decoder_run, "zoom": zoom_run, "denoising": denoiser_run}
    card = write_card(options.out or CARDS, runs, digests)
    print(f"weights: {folder}\ncard: {card}")


if __name__ == "__main__":
    main()
