"""A small vision-language model judges a video, behind OpenAI's chat interface on loopback. diffusers_tests.py runs this."""

import base64
import io
import json
import subprocess
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any
from unittest import mock

import torch
from PIL import Image
from transformers import AutoModelForImageTextToText, AutoProcessor

MODEL = "HuggingFaceTB/SmolVLM-256M-Instruct"
SKIP = Path(__file__).resolve().parents[1] / "skip.sh"
JUDGE = """
program: vlm_judge
name: Sharp picture
server: http://127.0.0.1:%d/v1
question: Is this picture sharp? Answer yes or no.
choices: { yes: 1, no: 0 }
frames: 1
"""


def answer(processor: Any, model: Any, body: dict[str, Any]) -> dict[str, Any]:
    content, images = [], []
    for part in body["messages"][0]["content"]:
        if part["type"] == "image_url":
            data = part["image_url"]["url"].split(",", 1)[1]
            images.append(Image.open(io.BytesIO(base64.b64decode(data))).convert("RGB"))
        content.append({"type": "image"} if part["type"] == "image_url" else part)
    text = processor.apply_chat_template([{"role": "user", "content": content}], add_generation_prompt=True)
    inputs = processor(text=text, images=images, return_tensors="pt")
    with torch.no_grad():
        found = model.generate(
            **inputs, max_new_tokens=20, do_sample=False, output_scores=True, return_dict_in_generate=True)
    tokens = found.sequences[0, inputs["input_ids"].shape[1]:]
    choice = {"message": {"role": "assistant", "content": processor.decode(tokens, skip_special_tokens=True)}}
    if body.get("logprobs"):
        best = torch.log_softmax(found.scores[0][0].float(), 0).topk(body["top_logprobs"])
        likely = [
            {"token": processor.decode([token]), "logprob": value}
            for value, token in zip(best.values.tolist(), best.indices.tolist())]
        choice["logprobs"] = {"content": [likely[0] | {"top_logprobs": likely}]}
    return {"choices": [choice]}


class SmallModelTests(unittest.TestCase):
    program: str

    def start_server(self) -> int:
        """Returns the port."""
        try:
            with mock.patch("huggingface_hub.constants.HF_HUB_OFFLINE", False):
                processor = AutoProcessor.from_pretrained(MODEL, do_image_splitting=False)
                # The stored type, bfloat16, is much slower on most CPUs.
                model = AutoModelForImageTextToText.from_pretrained(MODEL, dtype=torch.float32).eval()
        except OSError as error:
            subprocess.run([SKIP, "needs a vision-language model from the Hugging Face Hub"], check=True)
            self.skipTest(str(error))

        class Chat(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                reply = json.dumps(answer(processor, model, body)).encode()
                self.send_response(200)
                self.send_header("Content-Length", str(len(reply)))
                self.end_headers()
                self.wfile.write(reply)

            def log_message(self, *_: Any) -> None:
                pass

        server = HTTPServer(("127.0.0.1", 0), Chat)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server.server_port

    def test_a_video_gets_a_score(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "sharp.yaml").write_text(JUDGE % self.start_server())

        def run(words: str) -> str:
            return subprocess.check_output([self.program, *words.split()], cwd=folder, text=True)

        run("demo render --count 1 --category balls --out clips")
        self.assertRegex(run("score clips --metrics sharp.yaml --verbose"), "(?m)sharp_picture@external .* 1$")
