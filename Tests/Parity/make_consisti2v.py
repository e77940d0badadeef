#!/usr/bin/env python3
"""Recomputes consisti2v with the authors' code, on the versions of diffusers and transformers that it needs."""

from collections.abc import Iterator
from pathlib import Path

import golden
from golden import JSONFile, TensorFile, Tensors

#: Where the Swift tests allow less than cases.json.
TIGHTER_TOLERANCES = {"alphas_cumprod": 0, "alpha_t50": 0, "alpha_prev50": 0, "pan_left.out": 0, "pan_right.out": 0, "upscale.out": 1e-5}
LIMITS = """\
Not run as released: zoom_out fails with its default ratio, and gets 3/2 as a fraction (zoom_out_intended.out).
Not run as released: the autoregressive pipeline imports a missing module, and gets a placeholder (autoregress.latents).
Not recomputed: the tolerances and statistics in cases.json, and the *_config.json files."""


def case_file(case: str, tensors: Tensors) -> TensorFile:
    entries = golden.read_json("consisti2v/cases.json")[f"{case}.safetensors"]
    tolerances = {name: entry.get("tol_abs", 0) for name, entry in entries.items()}
    return TensorFile(f"consisti2v/{case}.safetensors", tensors, tolerances | TIGHTER_TOLERANCES)


def files(checkout: Path) -> Iterator[TensorFile | JSONFile]:
    # These import the authors' code, so they have to wait until the checkout is known.
    import consisti2v_networks as networks
    import consisti2v_sampling as sampling
    import consisti2v_tokenizer as tokenizer

    for network, model in {"unet": networks.unet(), "vae": networks.vae(), "text": networks.text_encoder()}.items():
        shapes = {name: list(tensor.shape) for name, tensor in model.state_dict().items()}
        yield JSONFile(f"consisti2v/{network}_tiny_keys.json", shapes)
    yield tokenizer.token_file()
    yield case_file("unet", networks.unet_outputs())
    yield case_file("unet_trace", networks.unet_trace())
    yield case_file("blocks", networks.time_embeddings() | networks.convolutions() | networks.transformers() | networks.whole_blocks())
    yield case_file("rope_window", networks.rotations() | networks.first_frame_windows())
    yield case_file("vae", networks.vae_outputs())
    yield case_file("text_encoder", networks.text_outputs())

    scheduler = sampling.released_scheduler(checkout)
    pipeline = sampling.tiny_pipeline(scheduler)
    yield case_file("ddim", sampling.ddim_schedule(scheduler) | sampling.ddim_trajectories(scheduler))
    yield case_file("frameinit", sampling.frame_init(scheduler))
    yield case_file("pyoco", sampling.initial_noise(pipeline))
    yield case_file("guidance", sampling.guidance(pipeline))
    yield case_file("preprocess", sampling.first_frames(pipeline) | sampling.camera_motions())
    yield case_file("pipeline", sampling.videos(pipeline) | sampling.long_video(scheduler))
    print(LIMITS)


if __name__ == "__main__":
    options = golden.options_with_checkout(__doc__, "TIGER-AI-Lab/ConsistI2V", "consisti2v/models/videoldm_unet.py")
    golden.run(files(options.checkout), ["consisti2v/*.safetensors"], options.write)
