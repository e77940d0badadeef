"""Copy this file and put your own model into it:

    i2vbench sweep demo --model my_model.py --generator-option strength=0.5
"""

from i2vbench_worker import serve, tell

model = None


def load(options):
    global model
    model = "your weights"  # Load them here, not at the top: i2vbench also starts this file to ask what it is.


def make(request):
    from PIL import Image

    image = Image.open(request["image"]).convert("RGB")
    # Also there: request["prompt"], request["negative_prompt"], and request["seed31"] for your random numbers.
    frames = []
    for step in range(16):
        shift = int(step * request["options"]["strength"] * image.width / 16)
        frames.append(image.transform(image.size, Image.Transform.AFFINE, (1, 0, shift, 0, 1, 0)))
        tell(progress=(step + 1) / 16)
    return frames


serve(
    make, load=load, name="My model", version="1.0", frames=16, fps=8,
    value_range=(0, 1),  # Black and white if make() returns floats; many decoders give (-1, 1).
    restart=[],  # Variants share a process, unless they differ in these options or in one that load() reads.
    options={"strength": {"type": "number", "default": 0.25, "help": "How far the picture moves."}})
