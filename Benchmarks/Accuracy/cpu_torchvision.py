"""Import this before torchvision, so that PyPI's build of it works with the CPU build of PyTorch.

Its compiled operators need CUDA. No network here uses one, but the module that describes them to `torch.compile` fails without them.
Tests/Parity/golden.py uses this file too.
"""

import sys
from types import ModuleType

MODULE = "torchvision._meta_registrations"
sys.modules[MODULE] = ModuleType(MODULE)
