"""For make_consisti2v.py: the ids that transformers' tokenizer gives with the settings of Stable Diffusion 2.1."""

import gzip
import importlib
import json
import sys
import tempfile
from pathlib import Path
from unittest import mock

import golden
from transformers.models.clip.tokenization_clip import CLIPTokenizer, bytes_to_unicode

MERGES = golden.FOLDER.parents[1] / "Sources/Models/Tokenizers/Resources/bpe_simple_vocab_16e6.txt.gz"
USED_MERGES = 48894


def tokenizer(with_ftfy: bool) -> CLIPTokenizer:
    """Derives the tokenizer's two files from CLIP's list of merges, so that nothing has to be downloaded."""
    header, *merges = gzip.decompress(MERGES.read_bytes()).decode().split("\n")[: 1 + USED_MERGES]
    letters = list(bytes_to_unicode().values())
    word_ends = [f"{letter}</w>" for letter in letters]
    tokens = [*letters, *word_ends, *(merge.replace(" ", "") for merge in merges), "<|startoftext|>", "<|endoftext|>"]
    # The constructor chooses how to clean text by whether it can import ftfy.
    ftfy = importlib.import_module("ftfy") if with_ftfy else None
    with tempfile.TemporaryDirectory() as folder, mock.patch.dict(sys.modules, ftfy=ftfy):
        Path(folder, "vocab.json").write_text(json.dumps({token: index for index, token in enumerate(tokens)}))
        Path(folder, "merges.txt").write_text("\n".join([header, *merges]), encoding="utf-8")
        return CLIPTokenizer.from_pretrained(folder, pad_token="!", model_max_length=77, local_files_only=True)


def token_file() -> golden.JSONFile:
    """Takes the prompts from the committed file."""
    path = "consisti2v/tokenizer_sd21.json"
    entries = golden.read_json(path)
    plain = tokenizer(with_ftfy=False)
    repairing = tokenizer(with_ftfy=True)
    entries.update(bos=plain.bos_token_id, eos=plain.eos_token_id, pad=plain.pad_token_id, length=plain.model_max_length)
    for case in entries["cases"]:
        case["ids"] = plain(case["prompt"], padding="max_length", truncation=True).input_ids
        repaired = repairing(case["prompt"], padding="max_length", truncation=True).input_ids
        case["ids_with_ftfy"] = None if repaired == case["ids"] else repaired
    return golden.JSONFile(path, entries)
