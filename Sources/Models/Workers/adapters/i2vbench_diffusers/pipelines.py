"""Chooses the pipeline class that animates an image with a model's weights, and its frame rate."""

from __future__ import annotations

from dataclasses import dataclass

from . import Unusable, packages
from .checkpoint import Checkpoint
from .options import option_for
from .source import SourceClass, find_class

#: Arguments that the adapter sets or must leave alone. They are not options.
RESERVED = {
    "image", "prompt", "negative_prompt", "generator", "seed", "output_type", "return_dict", "num_videos_per_prompt",
    "num_images_per_prompt", "callback", "callback_steps", "callback_on_step_end", "callback_on_step_end_tensor_inputs",
}  # fmt: skip
FRAME_COUNT_ARGUMENTS = ("num_frames", "frames")
FRAME_RATE_ARGUMENTS = ("fps", "frame_rate", "target_fps")

#: Text-to-video pipelines whose weights were also trained to continue a first frame.
_SHARED_WEIGHTS = {
    "LTXPipeline": "LTXImageToVideoPipeline",
    "LTX2Pipeline": "LTX2ImageToVideoPipeline",
    "MotifVideoPipeline": "MotifVideoImage2VideoPipeline",
    "SanaVideoPipeline": "SanaImageToVideoPipeline",
    "SkyReelsV2DiffusionForcingPipeline": "SkyReelsV2DiffusionForcingImageToVideoPipeline",
}
#: Frame rates of models whose pipelines state none. The first matching beginning of a class name counts.
_USUAL_RATES = {
    "ChronoEdit": 16, "CogVideoX": 8, "Cosmos2_5": 16, "Helios": 24, "HunyuanVideoFramepack": 30, "Hunyuan": 24,
    "Kandinsky5": 24, "MotifVideo": 24, "Sana": 16, "SkyReelsV2": 24, "Wan": 16,
}  # fmt: skip
_UNKNOWN_RATE = 8
_ADVICE = "Use an image-to-video model, or call this one from a custom script."


def choose(checkpoint: Checkpoint) -> SourceClass:
    """Some repositories name the text-to-video pipeline of weights that also take an image."""
    named = find_class(checkpoint.class_name)
    if named is None:
        raise Unusable(
            f"The model {checkpoint.location} needs {checkpoint.class_name}, which {packages.version('diffusers')} "
            "does not have. Run: pip install --upgrade diffusers"
        )
    problem = _problem(named)
    if problem is None:
        return named
    twin = find_class(_SHARED_WEIGHTS.get(named.name, named.name.replace("Pipeline", "ImageToVideoPipeline")))
    remark = ""
    if twin and _problem(twin) is None:
        if _fits(twin, checkpoint):
            return twin
        remark = f" {twin.name} cannot use these weights, which take only text."
    arguments = ", ".join(named.parameters("__call__"))
    raise Unusable(
        f"The model {checkpoint.location} cannot animate the input image: {named.name} {problem}.{remark} {_ADVICE} "
        f"{named.name} accepts: {arguments}."
    )


def _problem(pipeline: SourceClass) -> str | None:
    parameters = pipeline.parameters("__call__")
    if "image" not in parameters:
        return "has no argument “image”"
    further = [
        name
        for name, parameter in parameters.items()
        if parameter.is_required and name not in RESERVED and not option_for(name, parameter, pipeline, "pipeline")
    ]
    if further:
        return f"also needs {' and '.join(further)}"
    if pipeline.name == "ConsisIDPipeline":
        return "also needs the embeddings of a face"
    if not any(name in parameters for name in FRAME_COUNT_ARGUMENTS):
        return "has no argument “num_frames”, so it is not a video pipeline"
    return None


def _fits(twin: SourceClass, checkpoint: Checkpoint) -> bool:
    required = {name for name, parameter in twin.parameters("__init__").items() if parameter.is_required}
    if not required <= checkpoint.components.keys():
        return False
    denoiser = checkpoint.denoiser
    inputs = denoiser.get("in_channels") or 0
    return bool(
        checkpoint.class_name in _SHARED_WEIGHTS
        or inputs > (denoiser.get("out_channels") or inputs)  # The further channels take the image.
        or checkpoint.index.get("expand_timesteps")  # Wan 2.2 TI2V
        or denoiser.get("image_condition_type")  # HunyuanVideo
    )


@dataclass(frozen=True)
class FrameRate:
    value: float
    is_guess: bool
    origin: str


def frame_rate(pipeline: SourceClass, checkpoint: Checkpoint) -> FrameRate:
    """The rate of videos for which the user gives none."""
    defaults = {name: parameter.default for name, parameter in pipeline.parameters("__call__").items()}
    for origin, values in [
        (f"the default of {pipeline.name}", defaults),
        ("from the model's configuration", checkpoint.index),
        ("from the model's configuration", checkpoint.denoiser),
    ]:
        for name in FRAME_RATE_ARGUMENTS:
            rate = values.get(name)
            if isinstance(rate, (int, float)) and rate > 0:
                return FrameRate(rate, False, origin)
    usual = next((rate for start, rate in _USUAL_RATES.items() if pipeline.name.startswith(start)), None)
    if pipeline.name.startswith("Wan") and checkpoint.index.get("expand_timesteps"):
        usual = 24  # Wan 2.2 TI2V
    if pipeline.name.startswith("CogVideoX") and checkpoint.denoiser.get("patch_size_t"):
        usual = 16  # CogVideoX 1.5
    if usual is None:
        return FrameRate(_UNKNOWN_RATE, True, "a guess")
    return FrameRate(usual, True, "a guess from a table of known models")
