"""The parts of the adapter `consisti2v_pytorch`.

`model` describes it without importing PyTorch, `networks` loads the weights, and `runner` calls the authors' pipeline.

The keys of stored videos do not depend on these files. If an edit changes the pixels, raise the description's `version`.
"""
