"""Tests `vlm_judge` against a server on loopback that answers as reasoning models and restricted APIs do.

Usage: python3 Tests/Adapters/judge_tests.py PROGRAM
"""

import csv
import json
import math
import os
import subprocess
import sys
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

PROGRAM = str(Path(sys.argv.pop(1)).resolve())


def token(text: str, **alternatives: float) -> dict[str, Any]:
    likely = [{"token": word, "logprob": math.log(probability)} for word, probability in alternatives.items()]
    return {"token": text, "top_logprobs": likely}


def reply(text: str, *tokens: dict[str, Any], **message: str) -> dict[str, Any]:
    return {"message": {"content": text, **message}, "logprobs": {"content": tokens}}


THOUGHT = token("Okay", Okay=0.98, Yes=1e-4, No=1e-5)
YES = token("Yes", Yes=0.8, No=0.2)
#: By model: its reply and the right score.
REPLIES = {
    "plain": (reply("Yes", YES), 0.8),
    "bold": (reply("**Yes**", token("**", Yes=0.03), YES, token("**")), 0.8),
    "closing-tag": (reply("Okay</think> Yes", THOUGHT, token("</think>"), YES, token("<|im_end|>")), 0.8),
    "parser": (reply("Yes", token("No", No=0.9), token("</think>"), YES, reasoning="No"), 0.8),
    "thought-only": (reply("Yes", THOUGHT, reasoning_content="Okay"), 1.0),
    "sentence": (reply("Okay, yes", THOUGHT, token(","), token(" yes")), 1.0),
    "refuses-temperature": (reply("Yes"), 1.0),
    "refuses-logprobs": (reply("No"), 0.0),
}
#: The kinds of the parts of each request.
PARTS: list[list[str]] = []
KEYS: list[str] = []


class Chat(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        PARTS.append([part["type"] for part in request["messages"][0]["content"]])
        KEYS.append(self.headers["Authorization"])
        field = request["model"].partition("refuses-")[2]
        status = 200 if field not in request else 403 if field == "logprobs" else 400
        refusal = {"error": {"message": f"'{field}' is not supported with this model"}}
        body = json.dumps({"choices": [REPLIES[request["model"]][0]]} if status == 200 else refusal).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        pass


class JudgeTests(unittest.TestCase):
    def test_scores(self) -> None:
        server = HTTPServer(("127.0.0.1", 0), Chat)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        with tempfile.TemporaryDirectory() as folder:

            def run(*words: str) -> None:
                subprocess.run([PROGRAM, *words], cwd=folder, check=True, stdout=subprocess.DEVNULL)

            run("demo", "render", "--count", "1", "--category", "balls", "--out", "clips")
            for model, (_, score) in REPLIES.items():
                with self.subTest(model):
                    Path(folder, "judge.yaml").write_text(
                        f"program: vlm_judge\nname: Sharp\nserver: http://127.0.0.1:{server.server_port}/v1\n"
                        f"model: {model}\nquestion: Is it sharp?\nchoices: {{yes: 1, no: 0}}\nframes: 1\n"
                    )
                    run("score", "clips", "--metrics", "judge.yaml", "--out", model, "--threads", "1", "--quiet")
                    rows = csv.DictReader(Path(folder, model, "scores.csv").read_text().splitlines())
                    self.assertAlmostEqual(float(next(rows)["value"]), score)
                    self.assertEqual(PARTS[-1], ["image_url", "text"])

    def test_a_key_goes_only_to_its_server(self) -> None:
        server = HTTPServer(("127.0.0.1", 0), Chat)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        address = f"http://127.0.0.1:{server.server_port}/v1"
        judge = f"program: vlm_judge\nserver: {address}\nmodel: plain\nquestion: Q\nchoices: {{yes: 1, no: 0}}\nframes: 1\n"
        cases = [("", "", "none"), ("", address, "of-openai"), ("key_variable: OWN_KEY", "", "own")]
        with tempfile.TemporaryDirectory() as folder:
            render = [PROGRAM, "demo", "render", "--count", "1", "--category", "balls", "--out", "clips"]
            subprocess.run(render, cwd=folder, check=True, stdout=subprocess.DEVNULL)
            for line, base, key in cases:
                Path(folder, "judge.yaml").write_text(judge + line)
                variables = {**os.environ, "OPENAI_API_KEY": "of-openai", "OWN_KEY": "own", "OPENAI_BASE_URL": base}
                score = [PROGRAM, "score", "clips", "--metrics", "judge.yaml", "--out", f"{key}/out", "--quiet"]
                subprocess.run(score, cwd=folder, env=variables, check=True, stdout=subprocess.DEVNULL)
                self.assertEqual(KEYS[-1], f"Bearer {key}")


if __name__ == "__main__":
    unittest.main()
