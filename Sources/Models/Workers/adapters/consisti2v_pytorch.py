"""The authors' PyTorch code of ConsistI2V, or your fork of it, with the bundled model's weights, settings and seeds.

    i2vbench ablate demo --model consisti2v_pytorch --generator-option checkout=ConsistI2V

`checkout` is a clone of TIGER-AI-Lab/ConsistI2V. docs/paper.md has the installation line.
"""

from i2vbench_consisti2v import model
from i2vbench_worker import given, serve

adapter = model.Model(given)
serve(adapter.generate, load=adapter.load, **adapter.description())
