"""A small vision-language model behind OpenAI's chat interface, on loopback: prints its port, then answers.

Ends with 3 where the model cannot be had.
"""

import base64
import io
import json
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

import torch
from PIL import Image
from transformers import AutoModelForImageTextToText, AutoProcessor

name = "HuggingFaceTB/SmolVLM-256M-Instruct"
try:
    processor = AutoProcessor.from_pretrained(name, do_image_splitting=False)
    # The stored type, bfloat16, is much slower on most CPUs.
    model = AutoModelForImageTextToText.from_pretrained(name, dtype=torch.float32).eval()
except OSError as error:
    print(error, file=sys.stderr)
    sys.exit(3)


def answer(body):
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


class Chat(BaseHTTPRequestHandler):
    def do_POST(self):
        reply = json.dumps(answer(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(reply)))
        self.end_headers()
        self.wfile.write(reply)


server = HTTPServer(("127.0.0.1", 0), Chat)
print(server.server_port, flush=True)
server.serve_forever()
