"""The small model's text encoder, which reads only one thing from a prompt: how the camera moves."""

import re
from argparse import Namespace
from dataclasses import dataclass
from typing import Any

import numpy as np
import torch
from common.muon import Muon
from common.options import step_random
from common.run import Run
from common.tokens import END, LENGTH, START, Vocabulary, word_tokens
from torch import nn
from torch_reference import text_encoder

from .model import TEXT_WIDTH, text_config
from .pictures import MOTIONS, Motion

# The features of a token that the U-Net reads. The first two describe the prompt up to that token.
STATED_SPEEDS = slice(0, 3)
IS_UNSTATED = slice(3, 4)
IS_LAST_TOKEN = slice(4, 5)

# Phrases are written as choices in brackets; an empty choice leaves the part out. `?` stands for any unknown word.
SLOWLY = "[|||||slowly|gently|smoothly|quickly|slightly|steadily]"
CAMERA = f"camera [||||is] {SLOWLY}"
PAN = "[pan|pans|pans|panning|tilt|tilts|tilting]"
MOVE = "[moves|moving|move|turns|slides|tracks|tracking|trucks|drifts|shifts|swings]"
ZOOM = "[zoom|zooms|zooms|zooming|dolly|dollies]"
LINK = f"[{SLOWLY}|{SLOWLY}|{SLOWLY}|-|_]"


def towards(direction: str) -> list[str]:
    return [
        f"{CAMERA} [{PAN}|{PAN}|{MOVE}] {SLOWLY} {direction}",
        f"{PAN} {LINK} {direction}",
    ]


def sideways(side: str, other: str) -> list[str]:
    spelt_out = f"[to the {side}|to the {side}|towards the {side}|from {other} to {side}]"
    across = f"[|camera] [pans|panning] {SLOWLY} [across|over|along] [the|a] [?|? ?|? ? ?] {spelt_out}"
    return [*towards(f"[{side}|{side}|{side}ward|{spelt_out}|{spelt_out}]"), f"[{across}|{across}|a [{side}|{side}ward] pan]"]


PHRASES = {
    "left": sideways("left", "right"),
    "right": sideways("right", "left"),
    "up": towards("[up|up|up|upward|upwards]"),
    "down": towards("[down|down|down|downward|downwards]"),
    "in": [
        f"[|{CAMERA}] {ZOOM} {LINK} [in|in|in|into]",
        f"[{ZOOM} in|{CAMERA} [pushes in|moves in|moves closer|moves forward]]",
    ],
    "out": [
        f"[|{CAMERA}] {ZOOM} {LINK} out",
        f"[{ZOOM} out|{CAMERA} [pulls|moves] [out|back|away]]",
    ],
    "still": [
        "camera [|is|stands|stands|stays|remains|holds] [still|still|static|static|fixed|stationary]",
        "[[static|static|still|fixed|stationary] [camera|camera|shot]|no camera [motion|movement]|camera does not move]",
    ],
}

# Words of motion that are not about the camera.
OTHER_TEXT = [
    "[?|? ?|? ? ?|a ?|the ?|a ? ?]",
    "[a|the|of|and|with|on|in|in|in the|at|to|is|from|as|while|,|,|.|-]",
    f"[?|a ?|the ?] [|is] {SLOWLY} [{MOVE}|?] {SLOWLY} [left|right|up|down|in|out|into|back|away|forward|closer|upward]",
    f"? [{MOVE}|?] [to the left|to the right|from left to right|from right to left|towards the left|towards the right]",
    "[?|the ?] [stands still|is still|remains still|does not move|holds|pulls|pushes|no motion]",
    "[on the left|on the right|close - up|a still ?|a shot of|a fixed ?|a pan of|in a pan ?|a pan on the [left|right]]",
    "[at|towards|into|to|from] the camera [,|.|and|with|in the|?]",
    f"[[at|towards|into|to] the camera [and|,|and ?] {MOVE}|in a pan [,|.]] [left|right|up|down|away|to the left|to the right]",
    "? [across|over|along] the [?|? ?] [to the left|to the right|from left to right|from right to left]",
]


def expand(pattern: str, random: np.random.Generator) -> list[str]:
    """The words of one phrase that the pattern allows."""
    innermost = re.compile(r"\[([^\[\]]*)\]")

    def choose(match: re.Match[str]) -> str:
        choices = match[1].split("|")
        return choices[int(random.integers(len(choices)))]

    while "[" in pattern:
        pattern = innermost.sub(choose, pattern)
    return pattern.split()


def make_vocabulary() -> Vocabulary:
    patterns = [*OTHER_TEXT, *(pattern for group in PHRASES.values() for pattern in group)]
    return Vocabulary([re.sub(r"[\[\]|?]", " ", pattern) for pattern in patterns])


def features(motion: Motion | None) -> list[float]:
    """What the U-Net reads of a prompt that states this motion, or none."""
    return [0, 0, 0, 1] if motion is None else [*motion.speeds, 0]


@dataclass
class Prompt:
    """Rows of the table of tokens, and the motion that has been stated up to each."""

    rows: list[int]
    motions: list[Motion | None]


def draw_prompt(vocabulary: Vocabulary, random: np.random.Generator) -> Prompt:
    """Other text with up to two phrases about the camera, of which the later one counts."""
    table = vocabulary.table.numpy()
    prompt = Prompt(rows=[table[START]], motions=[None])

    def add(patterns: list[str], motion: Motion | None) -> None:
        words = expand(patterns[int(random.integers(len(patterns)))], random)
        rows = [row for word in words for row in ([vocabulary.other] if word == "?" else table[list(word_tokens(word))])]
        if len(prompt.rows) + len(rows) >= LENGTH:
            return
        prompt.rows += rows
        prompt.motions += [prompt.motions[-1]] * (len(rows) - 1) + [motion or prompt.motions[-1]]

    parts: list[Motion | None] = [None] * int(random.choice([0, 2, 5, 12, 30]) * random.random() + 0.5)
    for _ in range(random.choice([0, 1, 2], p=[0.25, 0.6, 0.15])):
        parts.insert(int(random.integers(len(parts) + 1)), MOTIONS[int(random.integers(len(MOTIONS)))])
    for motion in parts:
        if motion is not None:
            add(PHRASES[motion.name], motion)
        else:
            add(OTHER_TEXT if random.random() < 0.5 else OTHER_TEXT[:2], None)

    padding = LENGTH - len(prompt.rows)
    prompt.rows += [table[END]] + [table[0]] * (padding - 1)
    prompt.motions += [prompt.motions[-1]] * padding
    return prompt


def embedding(motions: list[Motion | None]) -> torch.Tensor:
    """What a perfect encoder returns for tokens with these motions: [T, D]."""
    result = torch.zeros(len(motions), TEXT_WIDTH)
    result[:, : IS_LAST_TOKEN.start] = torch.tensor([features(motion) for motion in motions])
    result[-1, IS_LAST_TOKEN] = 1
    return result


def make_text_encoder(vocabulary: Vocabulary, seed: int) -> Any:
    torch.manual_seed(seed)
    model = text_encoder.TextEncoder(text_config(vocabulary.row_count))
    embeddings = model.text_model.embeddings
    # Waves in half of the channels, so that attention can find the previous words wherever a phrase stands.
    half = TEXT_WIDTH // 2
    angles = torch.arange(LENGTH)[:, None] * torch.logspace(0.2, -1.6, half // 2)
    positions = embeddings.position_embedding.weight.requires_grad_(False)
    positions.zero_()
    positions[:, half:] = torch.cat([angles.cos(), angles.sin()], dim=1)
    positions[-1, IS_LAST_TOKEN] = 4
    nn.init.normal_(embeddings.token_embedding.weight, std=0.7)
    embeddings.token_embedding.weight.data[:, half:] = 0
    nn.init.constant_(model.text_model.final_layer_norm.weight, 0.3)
    return model


def train_text_encoder(model: Any, vocabulary: Vocabulary, options: Namespace) -> Run:
    optimiser = Muon(model.parameters())
    run = Run("small_text", options, model=model, optimiser=optimiser)
    for step in run.steps(log_every=100):
        random = step_random(options.seed, step)
        prompts = [draw_prompt(vocabulary, random) for _ in range(options.batch)]
        wanted = torch.stack([embedding(prompt.motions) for prompt in prompts])
        errors = (model(torch.tensor([prompt.rows for prompt in prompts])) - wanted)[..., : IS_LAST_TOKEN.stop].square()
        # The U-Net reads only the last token. The others show where a phrase ends, which speeds up the training.
        loss = errors.mean() + 0.3 * errors[:, -1].mean()
        optimiser.minimise(loss, run.rate(options.rate, warmup=20, floor=0.005))
        run.record(loss=loss.item())
    return run
