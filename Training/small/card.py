"""The small model's card."""

from pathlib import Path

from common.run import Run

INTRODUCTION = """# The small ConsistI2V

`--weights small` moves the camera over any picture, and knows no objects. It saw only random shapes and generated phrases, and nothing
by a third party. [Its description](../small/README.md) says which layers are trained and which are set by formula, and has the
results on photographs.
"""


def write_card(folder: Path, runs: dict[str, Run], digests: dict[str, str]) -> Path:
    """runs: by the stage's name. digests: the SHA-256 of each file."""
    made = next(iter(runs.values())).summary()
    lines = [
        INTRODUCTION,
        f"Made by `python Training/train_small.py --work WORK --seed {made['seed']}`,",
        f"on {made['hardware']} with {made['threads']} thread(s) and PyTorch {made['torch']}.",
        "",
        "| stage | steps | batch | peak learning rate | seconds | first loss | last loss |",
        "|---|--:|--:|--:|--:|--:|--:|",
    ]
    for name, run in runs.items():
        losses = [f"{values['loss']:.2g}" for _, values in run.curve] or ["–"]
        cells = [name, run.step, run.options.batch, run.options.rate, round(run.seconds), losses[0], losses[-1]]
        lines.append("| " + " | ".join(map(str, cells)) + " |")
    lines += ["", "| file | SHA-256 |", "|---|---|"]
    lines += [f"| `{name}` | `{digest}` |" for name, digest in digests.items()]
    path = folder / "small.md"
    path.write_text("\n".join(lines) + "\n")
    return path
