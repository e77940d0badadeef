"""The parts of the adapter `diffusers_i2v`.

`model.Model` describes a pipeline without importing PyTorch or diffusers, and `runner.Runner` loads and calls it.

The keys of stored videos do not depend on these files. If an edit changes the pixels or the frame rate for the same
options, raise `Model.version` for the pipelines that it affects. An option's default becomes part of the key, so
it replaces stored videos too.
"""


class Unusable(Exception):
    """The model cannot run as it was given. The message says why and what to do, in whole sentences."""
