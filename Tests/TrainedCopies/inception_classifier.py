"""Writes torchvision's trained Inception v3 in the shape of the 2015 network, to test the Inception Score.

It is another network, with 1,000 classes instead of 1,008, so its scores cannot be compared with published ones.
Usage: inception_classifier.py FILE.safetensors
"""

import sys
import urllib.request

import numpy as np
from packages import verified
from safetensors.numpy import load, save_file

URL = "https://huggingface.co/timm/inception_v3.tv_in1k/resolve/main/model.safetensors"
SHA256 = "9c452c63a67fd03a38a78c401ba12d4be0e926df63c93403de3a29f6df20fefb"

try:
    with urllib.request.urlopen(URL, timeout=120) as response:
        contents = verified(response.read(), SHA256, URL)
except OSError as error:
    sys.exit(f"cannot download {URL}: {error}")

tensors = {name: tensor for name, tensor in load(contents).items() if not name.startswith("AuxLogits.")}
tensors["fc.weight"] = np.pad(tensors["fc.weight"], ((0, 8), (0, 0)))
tensors["fc.bias"] = np.pad(tensors["fc.bias"], (0, 8))
save_file(tensors, sys.argv[1])
