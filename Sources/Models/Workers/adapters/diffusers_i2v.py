"""Image-to-video pipelines of diffusers: Wan, CogVideoX, LTX, Stable Video Diffusion and others.

    i2vbench sweep demo --model diffusers_i2v --generator-option model=Lightricks/LTX-Video

`model` is a repository of the Hugging Face Hub or a folder. docs/diffusers.md has the installation line and the options.
"""

from i2vbench_diffusers import Unusable
from i2vbench_diffusers.model import Model
from i2vbench_diffusers.runner import Runner
from i2vbench_worker import fingerprint, given, reject, serve, tell

try:
    model = Model(given)
except Unusable as error:
    reject(str(error))
else:
    runner = Runner(model, tell)
    serve(runner.generate, load=runner.load, **model.description(fingerprint))
