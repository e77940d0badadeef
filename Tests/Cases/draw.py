#!/usr/bin/env python3
"""Draws the inputs that Pillow and NumPy write, and the raw clips that make.sh encodes, into the current folder."""

from pathlib import Path

import imageio_ffmpeg
import numpy as np
from numpy.typing import NDArray
from PIL import Image

EXIF_ORIENTATION = 0x0112


def clip(speed: int) -> NDArray[np.uint8]:
    """16 frames of 128×128 pixels, with a rectangle that moves by 2 + speed pixels a frame."""
    video = np.full((16, 128, 128, 3), (30, 60 + 20 * speed, 120), np.uint8)
    for time, frame in enumerate(video):
        left = 8 + (2 + speed) * time
        frame[40:80, left : left + 24] = (240, 200, 40 + 20 * speed)
    return video


def new_folder(name: str) -> Path:
    folder = Path(name)
    folder.mkdir(parents=True, exist_ok=True)
    return folder


def animations() -> None:
    """As ComfyUI saves them."""
    for speed in range(3):
        first, *rest = (Image.fromarray(frame) for frame in clip(speed))
        name = f"Img2Vid_{speed + 1:05}_"
        first.save(new_folder("webp") / f"{name}.webp", save_all=True, append_images=rest, duration=125, lossless=True)
        first.save(new_folder("apng") / f"{name}.png", save_all=True, append_images=rest, duration=125)


def phone_photo() -> None:
    """Stored on its side; upright, it is red above and grey below."""
    photo = np.full((96, 160, 3), 90, np.uint8)
    photo[:, :80] = (220, 30, 30)
    exif = Image.Exif()
    exif[EXIF_ORIENTATION] = 6
    Image.fromarray(photo).save("phone.jpg", quality=95, subsampling=0, exif=exif)


def sixteen_bit_frames() -> None:
    ramp = np.arange(256, dtype=np.uint16) * 257
    for time in range(4):
        Image.fromarray(np.roll(ramp, 8 * time)[None].repeat(128, 0)).save(new_folder("gray16") / f"{time:03}.png")


def padded_videos() -> None:
    """Real clips of 446×250 pixels, and copies that imageio enlarges to 448×256 when it saves them."""
    for index in range(8):
        frames = np.stack([np.asarray(Image.fromarray(frame).resize((446, 250))) for frame in clip(index % 4)])
        frames[:, :, :index] = 0
        video = new_folder("generated") / f"c{index}.mp4"
        writer = imageio_ffmpeg.write_frames(str(video), (446, 250), fps=8, macro_block_size=16)
        writer.send(None)
        for time, frame in enumerate(frames):
            Image.fromarray(frame).save(new_folder(f"real/c{index}") / f"{time:03}.png")
            writer.send(np.ascontiguousarray(frame))
        writer.close()


def arrays() -> None:
    """The layouts and ranges in which other tools save videos."""
    folder = new_folder("arrays")
    batch = np.stack([clip(speed) for speed in range(4)])
    np.save(folder / "bthwc_u8.npy", batch)
    np.save(folder / "btchw_01.npy", (batch / 255).astype(np.float32).transpose(0, 1, 4, 2, 3))
    np.save(folder / "tchw_11.npy", (batch[0] / 127.5 - 1).astype(np.float32).transpose(0, 3, 1, 2))
    np.savez("images-only.npz", arr_0=np.random.default_rng(0).integers(0, 256, (64, 64, 64, 3), np.uint8))


def raw_clips() -> None:
    """In the RGBA copy, only the rectangle is opaque."""
    video = clip(0)
    video.tofile("toy.rgb")
    alpha = (video[..., :1] > 200).astype(np.uint8) * 255
    np.concatenate([video, alpha], axis=-1).tofile("toy.rgba")
    Image.new("RGB", (320, 180), (250, 10, 10)).save("cover.jpg")


if __name__ == "__main__":
    animations()
    phone_photo()
    sixteen_bit_frames()
    padded_videos()
    arrays()
    raw_clips()
