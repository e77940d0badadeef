"""A vision-language model as a judge, behind any server with OpenAI's chat interface (vLLM, llama.cpp, Ollama, …).

Question, scale and parsing stand in a YAML file, which is named like a metric:

    program: vlm_judge
    name: Natural motion
    server: http://localhost:8000/v1
    model: Qwen/Qwen2.5-VL-7B-Instruct
    question: These are frames of one video. How natural is the motion? Answer with one number from 1 to 5.
    lowest: 1
    highest: 5

    i2vbench score my-videos/ --metrics natural.yaml

`choices: {yes: 1, no: 0}` stands for numbers where the answer is a word. Replies are kept in the run's logs.
`key_variable` names the environment variable with the server's key.
"""

import base64
import json
import math
import os
import re
import sys
import time
import urllib.error
import urllib.parse
import urllib.request
from email.utils import parsedate_to_datetime

from i2vbench_worker import given, reject, serve, tell

choices = {str(word).strip().lower(): float(value) for word, value in (given.get("choices") or {}).items()}
lowest = given.get("lowest", min(choices.values(), default=1))
highest = given.get("highest", max(choices.values(), default=5))
# Fields that some models refuse. One that an error names is not sent again.
optional = {"temperature": 0, "seed": 0} | ({"logprobs": True, "top_logprobs": 20} if choices else {})
busy = {429, 502, 503, 504, 529}


def judge(request):
    options = request["options"]
    question = options["question"].replace("{prompt}", request.get("prompt") or "")
    content = []
    for path in request["pictures"]:
        with open(path, "rb") as file:
            data = base64.b64encode(file.read()).decode()
        content.append({"type": "image_url", "image_url": {"url": f"data:image/png;base64,{data}"}})
    # The question comes last, as in the models' training. Asked first, SmolVLM answers "No" whatever the frames show.
    content.append({"type": "text", "text": question})
    reply = ask(options, {"model": options["model"], "messages": [{"role": "user", "content": content}]})
    message = reply["message"]
    text = message.get("content") or message.get("refusal") or ""
    print(json.dumps({"video": request["video"], "reply": text}, ensure_ascii=False), file=sys.stderr)
    answer = without_thoughts(text).strip()
    if not answer and reply.get("finish_reason") == "length":
        raise ValueError("the model reached its token limit before it answered; raise the limit on the server")
    if choices:
        value = probable(answer_token(reply, answer))
        return chosen(answer) if value is None else value
    return number(answer, options["answer"])


def without_thoughts(text: str) -> str:
    """The text after a model's reasoning. Some chat templates write the opening tag themselves, so only the closing one is there."""
    answer = re.split(r"</think(?:ing)?>|\[/THINK\]|◁/think▷", text)[-1]
    return re.split(r"<think(?:ing)?>|\[THINK\]|◁think▷", answer)[0]


def drop_refused(reason: str) -> bool:
    """Stops sending the optional fields that an error names. Returns whether there were any."""
    named = [field for field in optional if re.search(rf"\b{field}\b", reason, flags=re.IGNORECASE)]
    if "logprobs" in optional and re.search(r"log[ _]?prob", reason, flags=re.IGNORECASE):
        named = list(dict.fromkeys([*named, "logprobs", "top_logprobs"]))
    for field in named:
        del optional[field]
    if named:
        tell(log=f"the server refuses {' and '.join(named)}; asking without")
    return bool(named)


def origin(url: str) -> "tuple[str, str | None, int | None]":
    parts = urllib.parse.urlsplit(url)
    return parts.scheme, parts.hostname, parts.port or {"http": 80, "https": 443}.get(parts.scheme)


def key_for(server: str, variable: "str | None") -> str:
    """Anybody may have written the YAML file, so OpenAI's key goes only where OpenAI's own client would send it."""
    if variable:
        return os.environ[variable]
    is_meant = origin(server) == origin(os.environ.get("OPENAI_BASE_URL") or "https://api.openai.com")
    return os.environ.get("OPENAI_API_KEY", "none") if is_meant else "none"


def ask(options, body):
    """The server's first choice. Waits while the server is busy, as long as it says."""
    headers = {"Content-Type": "application/json"}
    server, limit, pause = options["server"].rstrip("/"), options["time_limit"], 1
    key = key_for(server, options.get("key_variable"))
    end = time.monotonic() + limit
    while True:
        call = urllib.request.Request(server + "/chat/completions", json.dumps(body | optional).encode(), headers)
        call.add_unredirected_header("Authorization", f"Bearer {key}")
        try:
            with urllib.request.urlopen(call, timeout=max(end - time.monotonic(), 1)) as response:
                return json.load(response)["choices"][0]
        except urllib.error.HTTPError as error:
            reason = said(error)
            if key != "none":  # Some servers repeat a key that they refuse.
                reason = reason.replace(key, "***")
            if error.code in (400, 403, 422) and drop_refused(reason):
                continue
            told = error.headers.get("Retry-After")
            wait = seconds(told) if told else pause
            if error.code not in busy or time.monotonic() + wait > end:
                raise RuntimeError(f"{server} answered {error.code}: {reason}") from None
            tell(log=f"{server} is busy ({error.code}), waiting {wait:.0f} s")
            time.sleep(wait)
            pause *= 2
        except TimeoutError:
            raise RuntimeError(f"{server} gave no answer for {limit} s (time_limit)") from None
        except urllib.error.URLError as error:
            raise RuntimeError(f"{server} cannot be reached: {error.reason}") from None


def said(error):
    """The reason in the body of an error."""
    text = error.read(10_000).decode(errors="replace")
    try:
        found = json.loads(text)
        found = found.get("error", found.get("detail", found))
        text = found.get("message", found) if isinstance(found, dict) else found
    except (ValueError, AttributeError):
        pass
    return " ".join(str(text).split())[:500] or error.reason


def seconds(told):
    """The wait of a Retry-After field: seconds or a date."""
    try:
        return max(float(told), 0)
    except ValueError:
        return max(parsedate_to_datetime(told).timestamp() - time.time(), 0)


def number(reply, pattern):
    """The last number, but for the scale that it is on: 3 in “3/5”, in “3 out of 5” and in “3 (from 1 to 5)”."""
    found = re.findall(pattern, reply) if pattern else []
    if not pattern:
        digits = r"-?\d+(?:[.,]\d+)?"
        ends = f"{lowest:g}", f"{highest:g}"
        # Models set what matters in bold.
        plain = re.sub(r"[*_`$]", "", reply)
        plain = re.sub(rf"(?<![\d.,]){ends[0]}\s*(?:to|and|-|–)\s*{ends[1]}(?![\d.,]*\d)", "", plain)
        found = re.findall(digits, re.sub(rf"({digits})\s*(?:/|out of|of)\s*{digits}", r"\1", plain))
    if not found:
        raise ValueError(f"no number in the reply “{reply[:200]}”")
    return float(found[-1].replace(",", "."))


def chosen(reply):
    """The value of the word that the reply begins with, or of the only one in it."""
    words = "|".join(re.escape(word) for word in sorted(choices, key=len, reverse=True))
    found = re.findall(rf"(?<!\w)(?:{words})(?!\w)", reply.lower())
    if found and (reply.lower().lstrip("\"'*“ ").startswith(found[0]) or len(set(found)) == 1):
        return choices[found[0]]
    what = "several" if found else "none"
    raise ValueError(f"expected one of {', '.join(choices)}, found {what} in the reply “{reply[:200]}”")


def choice_begun_by(token: str) -> "str | None":
    """The only choice that a token is, or is the beginning of."""
    start = token.strip(" ▁Ġ\n*\"'“").lower()
    fits = [word for word in choices if word == start] or [word for word in choices if start and word.startswith(start)]
    return fits[0] if len(fits) == 1 else None


def answer_token(reply: dict, answer: str) -> dict:
    """The token at which the answer begins with a choice; empty if there is none.

    The tokens may include the model's reasoning, also where the server has removed it from the text.
    """
    tokens = (reply.get("logprobs") or {}).get("content") or []
    pieces = [re.sub(r"<\|.*?\|>|</s>|<end_of_turn>|<eos>|[▁ĠĊ]|[\W_]", "", token["token"]).lower() for token in tokens]
    wanted = re.sub(r"[\W_]", "", answer).lower()
    has_thoughts = (
        any(reply["message"].get(field) for field in ("reasoning", "reasoning_content"))
        or answer != (reply["message"].get("content") or "").strip())
    if has_thoughts:
        # The answer is the end of the tokens.
        start, rest = len(tokens), ""
        while start > 0 and len(rest) < len(wanted):
            start -= 1
            rest = pieces[start] + rest
        if not wanted or rest != wanted:
            return {}
    else:
        start = next((place for place, piece in enumerate(pieces) if piece), None)
        if start is None or not wanted.startswith(pieces[start]):
            return {}
    word = choice_begun_by(tokens[start]["token"])
    begins_answer = word and re.match(rf"[\W_]*{re.escape(word)}(?![^\W_])", answer.lower())
    return tokens[start] if begins_answer else {}


def probable(token):
    """The mean over the choices, weighted by their probabilities at the answer's token; None without probabilities.

    Of two choices, such as yes and no, this is the probability of the higher one, as in VQAScore.
    """
    shares = dict.fromkeys(choices, 0.0)
    for alternative in token.get("top_logprobs") or []:
        word = choice_begun_by(alternative["token"])
        if word:
            shares[word] += math.exp(alternative["logprob"])
    total = sum(shares.values())
    if total == 0:
        return None
    least = min(choices.values())
    return least + sum(share * (choices[word] - least) for word, share in shares.items()) / (1 if len(choices) == 2 else total)


if given.get("key_variable") and not os.environ.get(given["key_variable"]):
    reject("the environment variable that key_variable names is not set; export it with the server's key.")

serve(
    judge, name=str(given.get("name", "VLM judge")), range=[lowest, highest],
    pictures=given.get("frames", 8), needs=["prompt"] if "{prompt}" in str(given.get("question", "")) else [],
    options={
        "server": {"default": "http://localhost:8000/v1"}, "model": {"default": "default"}, "name": {}, "question": {},
        "key_variable": {}, "answer": {"default": ""}, "choices": {"type": "table"},
        "frames": {"type": "integer", "default": 8}, "time_limit": {"type": "number", "default": 600},
        "lowest": {"type": "number", "default": lowest}, "highest": {"type": "number", "default": highest}})
