"""The training of `--weights small`, a ConsistI2V that moves the camera over any picture."""

import sys

from common.options import ROOT

# The PyTorch networks that i2vbench is tested against.
sys.path.insert(0, str(ROOT / "Benchmarks/Performance"))
