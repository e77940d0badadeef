"""For make_consisti2v.py: the narrow U-Net and its blocks, the VAE and the text encoder.

Videos are B×C×F×H×W. Inside the U-Net they are folded to (B·F)×C×H×W.
"""

from copy import deepcopy
from functools import cache
from unittest import mock

import golden
import torch
from consisti2v.models.rotary_embedding import RotaryEmbedding
from consisti2v.models.videoldm_unet import VideoLDMUNet3DConditionModel
from diffusers import AutoencoderKL
from golden import Tensors, noise
from torch import Tensor, nn
from transformers import CLIPTextConfig, CLIPTextModel

FRAMES = 6
#: Inputs of this size reveal a wrong epsilon in a normalisation.
SMALL = 2**-8
PROMPT = [5, 17, 230, 401, 7]


@cache
def unet(spatial: bool = True, temporal: bool = True) -> nn.Module:
    config = golden.read_json("consisti2v/unet_tiny_config.json")
    config["first_frame_condition_mode"] = "concat" if spatial else "input_only"
    config["augment_temporal_attention"] = temporal
    return golden.fill(VideoLDMUNet3DConditionModel(**config))


def vae() -> nn.Module:
    return golden.fill(AutoencoderKL(**golden.read_json("consisti2v/vae_tiny_config.json")))


def text_encoder() -> nn.Module:
    return golden.fill(CLIPTextModel(CLIPTextConfig(**golden.read_json("consisti2v/text_tiny_config.json"))))


def predict(
    model: nn.Module, case: str = "unet", batch: int = 2, size: tuple[int, int] = (16, 24), timestep: int = 681, stride: int = 3
) -> Tensor:
    return model(
        noise(f"{case}/sample", batch, 4, FRAMES - 1, *size),
        timestep,
        encoder_hidden_states=noise(f"{case}/text", batch, 7, 48),
        first_frame_latents=noise(f"{case}/first_frame", batch, 4, 1, *size),
        frame_stride=stride,
    ).sample


def unet_outputs() -> Tensors:
    return {
        "out_full": predict(unet()),
        "out_spatial_off": predict(unet(spatial=False)),
        "out_temporal_off": predict(unet(temporal=False)),
        "out_both_off": predict(unet(spatial=False, temporal=False)),
        # Sides that are no multiples of 8 make the upsamplers take their sizes from the skip connections.
        "out_odd_size": predict(unet(), "unet_odd", batch=1, size=(12, 20), timestep=21, stride=1),
    }


def unet_trace() -> Tensors:
    """Keeps frames 0 and 1 of the first video, and frame 2 of the second."""
    blocks = [f"{direction}_blocks.{index}" for direction in ("down", "up") for index in range(4)]
    with golden.recording(unet(), ["conv_in", "mid_block", *blocks]) as outputs:
        predict(unet())
    return {layer: output[[0, 1, FRAMES + 2]] for layer, output in outputs.items()}


def time_embeddings() -> Tensors:
    model = unet()
    sinusoid = model.time_proj(torch.tensor([1, 21, 681, 981]))
    time = model.time_embedding(sinusoid)
    stride = model.frame_stride_embedding(model.time_proj(torch.tensor([1, 2, 3, 5])))
    return {"time.sinusoid": sinusoid, "time.emb": time, "time.emb_plus_stride": time + stride}


def with_alpha(layer: nn.Module, alpha: float) -> nn.Module:
    """A copy of a temporal layer that mixes its input into its output with this weight. The synthetic one is clamped to 0."""
    layer = deepcopy(layer)
    layer.alpha.fill_(alpha)
    return layer


def last_layers(model: nn.Module, features: Tensor) -> Tensor:
    return model.conv_out(model.conv_act(model.conv_norm_out(features)))


def convolutions() -> Tensors:
    model = unet()
    resnet = model.down_blocks[1].resnets[0]
    resnet_input = noise("blocks/resnet/x", 6, 32, 4, 6)
    time = noise("blocks/resnet/emb", 6, 128)
    skip_resnet = model.up_blocks[1].resnets[2]
    temporal = model.down_blocks[1].conv3ds[0]
    temporal_input = noise("blocks/conv3d/x", 12, 64, 4, 6)
    downsample = model.down_blocks[0].downsamplers[0]
    upsample = model.up_blocks[1].upsamplers[0]
    upsample_input = noise("blocks/upsample/x", 2, 96, 3, 5)
    return {
        "resnet": resnet(resnet_input, time),
        "small.resnet": resnet(resnet_input * SMALL, time),
        "resnet_skip": skip_resnet(noise("blocks/resnet_skip/x", 6, 160, 4, 6), noise("blocks/resnet_skip/emb", 6, 128)),
        "conv3d": temporal(temporal_input),
        "small.conv3d": temporal(temporal_input * SMALL),
        "conv3d_alpha_0.35": with_alpha(temporal, 0.35)(temporal_input),
        "conv3d_alpha_1.7": with_alpha(temporal, 1.7)(temporal_input),
        "downsample": downsample(noise("blocks/downsample/x", 2, 32, 6, 10)),
        "downsample_odd": downsample(noise("blocks/downsample_odd/x", 2, 32, 5, 7)),
        "upsample": upsample(upsample_input),
        "upsample_to_5x9": upsample(upsample_input, (5, 9)),
        "small.tail": last_layers(model, noise("blocks/tail/x", 2, 32, 4, 6) * SMALL),
    }


def folded_text() -> Tensor:
    return noise("blocks/text", 2, 7, 48).repeat_interleave(FRAMES, dim=0)


def transformer_stages(kind: str, layer: nn.Module, features: Tensor, **options: bool) -> Tensors:
    with golden.recording(layer.transformer_blocks[0], ["norm1", "attn1", "attn2", "ff"]) as outputs:
        outputs["out"] = layer(features, folded_text(), **options).sample
    tensors = {f"{kind}.{name}": output for name, output in outputs.items()}
    tensors[f"small.{kind}"] = layer(features * SMALL, folded_text(), **options).sample
    return tensors


def transformers() -> Tensors:
    text = folded_text()
    spatial = unet().down_blocks[1].attentions[0]
    spatial_input = noise("blocks/spatial/x", 12, 64, 4, 6)
    small_tokens = noise("blocks/inner/x", 12, 24, 64) * SMALL
    temporal = unet().down_blocks[1].tempo_attns[0]
    temporal_input = noise("blocks/temporal/x", 12, 64, 4, 6)
    without_window = unet(temporal=False).down_blocks[1].tempo_attns[0]
    return {
        **transformer_stages("spatial", spatial, spatial_input, condition_on_first_frame=True),
        "spatial_cond_off.out": spatial(spatial_input, text, condition_on_first_frame=False).sample,
        "small.spatial_inner": spatial.transformer_blocks[0](small_tokens, encoder_hidden_states=text, condition_on_first_frame=True),
        **transformer_stages("temporal", temporal, temporal_input),
        "temporal_window_off.out": without_window(temporal_input, text).sample,
        "temporal_alpha_0.35.out": with_alpha(temporal, 0.35)(temporal_input, text).sample,
    }


def whole_blocks() -> Tensors:
    _, skips = unet().down_blocks[1](noise("blocks/down/x", 12, 32, 4, 6), noise("blocks/down/emb", 12, 128), folded_text())
    tensors = {f"down_block_1.skip{index}": skip for index, skip in enumerate(skips)}
    tensors["mid"] = unet().mid_block(noise("blocks/mid/x", 12, 96, 2, 3), noise("blocks/mid/emb", 12, 128), folded_text())
    return tensors


def rotations() -> Tensors:
    """With the initial frequencies. In the U-Net they are weights, and therefore synthetic."""
    tensors = {f"rope.freqs{width}": RotaryEmbedding(width // 2).freqs.data for width in (16, 64, 320, 640, 1280)}
    # The keys end with eight neighbours from the first frame, which have its position.
    key_positions = torch.cat([torch.arange(FRAMES), torch.zeros(8)])
    for width in (16, 64):
        rotate = RotaryEmbedding(width // 2).rotate_queries_or_keys
        tensors[f"rope.q{width}"] = rotate(noise(f"rope/q{width}", 3, FRAMES, width))
        tensors[f"rope.k{width}"] = rotate(noise(f"rope/k{width}", 3, FRAMES + 8, width), seq_pos=key_positions)
    return tensors


def first_frame_windows() -> Tensors:
    """The eight neighbours of each pixel of a 2×3×4 frame that counts from 0, as (H·W)×8×C.

    The authors gather them in the middle of a block, so we read what that block hands to its attention.
    """
    block = deepcopy(unet().down_blocks[1].tempo_attns[0].transformer_blocks[0])
    block.norm1 = nn.Identity()
    tokens = torch.zeros(FRAMES, 12, 64)
    tokens[0, :, :2] = torch.arange(24).view(2, 12).T
    with mock.patch.object(block.attn1, "processor", wraps=block.attn1.processor) as attention:
        block(tokens, encoder_hidden_states=folded_text()[:FRAMES], input_height=3, input_width=4)
    return {"window.out": attention.call_args.kwargs["encoder_hidden_states"][:, FRAMES:, :2]}


def vae_outputs() -> Tensors:
    model = vae()
    posterior = model.encode(golden.unit("vae/image", 2, 3, 32, 48)).latent_dist
    small = noise("vae/small/x", 2, 64, 4, 6) * SMALL
    return {
        "moments": posterior.parameters,
        "mean": posterior.mean,
        "std": posterior.std,
        "decoded": model.decode(noise("vae/z", 2, 4, 4, 6)).sample,
        "small.mid_resnet": model.encoder.mid_block.resnets[0](small, temb=None),
        "small.mid_attention": model.encoder.mid_block.attentions[0](small),
        "small.encoder_tail": last_layers(model.encoder, small),
        "downsample": model.encoder.down_blocks[0].downsamplers[0](noise("vae/downsample/x", 1, 32, 6, 10)),
    }


def token_ids(*prompts: list[int]) -> Tensor:
    """B×77. The last two ids of the narrow vocabulary mark the start and the end, and 0 pads."""
    return torch.tensor([[998, *words, 999] + [0] * (75 - len(words)) for words in prompts])


def text_outputs() -> Tensors:
    longest_prompt = [(11 + 37 * index) % 998 for index in range(75)]
    ids = token_ids(PROMPT, [], longest_prompt)
    return {"input_ids": ids, "last_hidden_state": text_encoder()(ids).last_hidden_state}
