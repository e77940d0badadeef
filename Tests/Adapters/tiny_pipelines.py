"""Writes image-to-video pipelines of diffusers with few random weights: tiny_pipelines.py FOLDER."""

import json
import sys
from pathlib import Path

import torch
from diffusers import (
    AutoencoderKL,
    AutoencoderKLCogVideoX,
    AutoencoderKLLTXVideo,
    AutoencoderKLTemporalDecoder,
    AutoencoderKLWan,
    CogVideoXDDIMScheduler,
    CogVideoXImageToVideoPipeline,
    CogVideoXTransformer3DModel,
    DDIMScheduler,
    EulerDiscreteScheduler,
    FlowMatchEulerDiscreteScheduler,
    I2VGenXLPipeline,
    I2VGenXLUNet,
    LTXImageToVideoPipeline,
    LTXVideoTransformer3DModel,
    StableVideoDiffusionPipeline,
    UNetSpatioTemporalConditionModel,
    UniPCMultistepScheduler,
    WanImageToVideoPipeline,
    WanPipeline,
    WanTransformer3DModel,
    WanVACEPipeline,
    WanVACETransformer3DModel,
)
from tokenizers import Tokenizer, models
from transformers import (
    CLIPImageProcessor,
    CLIPTextConfig,
    CLIPTextModel,
    CLIPTokenizer,
    CLIPVisionConfig,
    CLIPVisionModelWithProjection,
    T5Config,
    T5EncoderModel,
    T5TokenizerFast,
)

folder = Path(sys.argv[1])
torch.manual_seed(0)


def vision(width: int, size: int, patch: int) -> CLIPVisionModelWithProjection:
    return CLIPVisionModelWithProjection(
        CLIPVisionConfig(
            hidden_size=width, projection_dim=width, num_hidden_layers=2, num_attention_heads=2, image_size=size,
            intermediate_size=16, patch_size=patch)).eval()


def tokenizer() -> CLIPTokenizer:
    """Knows single letters."""
    letters = [chr(code) for code in range(33, 127)]
    words = letters + [letter + "</w>" for letter in letters] + ["<|startoftext|>", "<|endoftext|>"]
    place = folder / "tokenizer"
    place.mkdir(parents=True, exist_ok=True)
    (place / "vocab.json").write_text(json.dumps({word: number for number, word in enumerate(words)}))
    (place / "merges.txt").write_text("#version: 0.2\n")
    return CLIPTokenizer(str(place / "vocab.json"), str(place / "merges.txt"), model_max_length=77)


text = CLIPTextModel(
    CLIPTextConfig(
        vocab_size=190, hidden_size=4, intermediate_size=16, num_hidden_layers=2, num_attention_heads=2,
        bos_token_id=188, eos_token_id=189, pad_token_id=189)).eval()
I2VGenXLPipeline(
    vae=AutoencoderKL(
        block_out_channels=(8,), down_block_types=["DownEncoderBlock2D"], up_block_types=["UpDecoderBlock2D"],
        latent_channels=4, sample_size=32, norm_num_groups=2),
    text_encoder=text, tokenizer=tokenizer(), image_encoder=vision(4, 32, 8),
    feature_extractor=CLIPImageProcessor(crop_size=32, size=32),
    unet=I2VGenXLUNet(
        block_out_channels=(4, 8), layers_per_block=1, sample_size=32, in_channels=4, out_channels=4,
        down_block_types=("CrossAttnDownBlock3D", "DownBlock3D"), up_block_types=("UpBlock3D", "CrossAttnUpBlock3D"),
        cross_attention_dim=4, attention_head_dim=4, num_attention_heads=None, norm_num_groups=2),
    scheduler=DDIMScheduler(beta_start=0.00085, beta_end=0.012, beta_schedule="scaled_linear", clip_sample=False),
).save_pretrained(folder / "tiny-i2vgen-xl")

StableVideoDiffusionPipeline(
    vae=AutoencoderKLTemporalDecoder(
        block_out_channels=[32, 64], down_block_types=["DownEncoderBlock2D", "DownEncoderBlock2D"], latent_channels=4),
    image_encoder=vision(32, 224, 56), feature_extractor=CLIPImageProcessor(crop_size=32, size=32),
    unet=UNetSpatioTemporalConditionModel(
        block_out_channels=(32, 64), layers_per_block=2, sample_size=32, in_channels=8, out_channels=4,
        down_block_types=("CrossAttnDownBlockSpatioTemporal", "DownBlockSpatioTemporal"),
        up_block_types=("UpBlockSpatioTemporal", "CrossAttnUpBlockSpatioTemporal"), cross_attention_dim=32,
        num_attention_heads=8, projection_class_embeddings_input_dim=96, addition_time_embed_dim=32),
    scheduler=EulerDiscreteScheduler(
        beta_start=0.00085, beta_end=0.012, beta_schedule="scaled_linear", interpolation_type="linear",
        num_train_timesteps=1000, prediction_type="v_prediction", sigma_max=700.0, sigma_min=0.002,
        steps_offset=1, timestep_spacing="leading", timestep_type="continuous", trained_betas=None,
        use_karras_sigmas=True),
).save_pretrained(folder / "tiny-svd")

# The newer ones read prompts with T5, whose tokenizer here knows single letters, too.
letters = [("<pad>", 0.0), ("</s>", 0.0), ("<unk>", 0.0)] + [(chr(code), -1.0) for code in range(32, 127)]
prompts = {
    "tokenizer": T5TokenizerFast(tokenizer_object=Tokenizer(models.Unigram(letters, unk_id=2)), extra_ids=0),
    "text_encoder": T5EncoderModel(
        T5Config(vocab_size=98, d_model=32, d_kv=8, d_ff=32, num_layers=1, num_heads=2, pad_token_id=0)).eval()}

CogVideoXImageToVideoPipeline(
    **prompts,
    vae=AutoencoderKLCogVideoX(
        down_block_types=("CogVideoXDownBlock3D",) * 4, up_block_types=("CogVideoXUpBlock3D",) * 4,
        block_out_channels=(8,) * 4, latent_channels=4, layers_per_block=1, norm_num_groups=2, temporal_compression_ratio=4,
        sample_height=96, sample_width=160),
    transformer=CogVideoXTransformer3DModel(
        num_attention_heads=2, attention_head_dim=16, in_channels=8, out_channels=4, time_embed_dim=2, text_embed_dim=32,
        num_layers=1, sample_width=6, sample_height=4, sample_frames=9, patch_size=2, temporal_compression_ratio=4,
        max_text_seq_length=226, use_rotary_positional_embeddings=True),
    scheduler=CogVideoXDDIMScheduler(),
).save_pretrained(folder / "tiny-cogvideox")

WanImageToVideoPipeline(
    **prompts, image_encoder=vision(4, 32, 8), image_processor=CLIPImageProcessor(crop_size=32, size=32),
    vae=AutoencoderKLWan(
        base_dim=3, z_dim=16, dim_mult=[1, 1, 1, 1], num_res_blocks=1, temperal_downsample=[False, True, True]),
    transformer=WanTransformer3DModel(
        patch_size=(1, 2, 2), num_attention_heads=2, attention_head_dim=12, in_channels=36, out_channels=16, text_dim=32,
        freq_dim=256, ffn_dim=32, num_layers=2, rope_max_seq_len=32, image_dim=4),
    scheduler=FlowMatchEulerDiscreteScheduler(shift=7.0),
).save_pretrained(folder / "tiny-wan")

LTXImageToVideoPipeline(
    **prompts,
    vae=AutoencoderKLLTXVideo(
        latent_channels=8, block_out_channels=(8,) * 4, decoder_block_out_channels=(8,) * 4, layers_per_block=(1,) * 5,
        decoder_layers_per_block=(1,) * 5, spatio_temporal_scaling=(True, True, False, False),
        decoder_spatio_temporal_scaling=(True, True, False, False), decoder_inject_noise=(False,) * 5,
        upsample_residual=(False,) * 4, upsample_factor=(1,) * 4, patch_size=1, patch_size_t=1),
    transformer=LTXVideoTransformer3DModel(
        in_channels=8, out_channels=8, num_attention_heads=4, attention_head_dim=8, cross_attention_dim=32, num_layers=1,
        caption_channels=32),
    scheduler=FlowMatchEulerDiscreteScheduler(),
).save_pretrained(folder / "tiny-ltx")

wan_vae = AutoencoderKLWan.from_pretrained(folder / "tiny-wan/vae")
wan_sizes = {
    "num_attention_heads": 2, "attention_head_dim": 12, "text_dim": 32, "ffn_dim": 32, "num_layers": 2,
    "rope_max_seq_len": 32}

# Like Wan 2.2 TI2V, whose repository names the text-to-video pipeline.
WanPipeline(
    **prompts, vae=wan_vae, transformer=WanTransformer3DModel(**wan_sizes), expand_timesteps=True,
    scheduler=UniPCMultistepScheduler(prediction_type="flow_prediction", use_flow_sigmas=True, flow_shift=5.0),
).save_pretrained(folder / "tiny-wan-ti2v")

# Takes a video and a mask, not an image.
WanVACEPipeline(
    **prompts, vae=wan_vae, transformer=WanVACETransformer3DModel(**wan_sizes, vace_layers=[0]),
    scheduler=FlowMatchEulerDiscreteScheduler(),
).save_pretrained(folder / "tiny-vace")
