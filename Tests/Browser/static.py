"""A rater answers an exported study on a plain web server, reloads midway and saves the answers; they are read back.

Usage: static.py RUN
"""

import functools
import http.server
import json
import pathlib
import subprocess
import sys
import threading

from selenium.webdriver.common.by import By

from browser import browser, click, waiting

run, pages = sys.argv[1], 4


def i2vbench(*arguments):
    return subprocess.run(["i2vbench", *arguments], check=True, capture_output=True, text=True).stdout


i2vbench("study", "create", run, "--systems", "amber,jade", "--form", "pairs", "--samples", str(pages), "--raters", "1",
         "--ratings", "1", "--checks", "0", "--out", "mail")
i2vbench("study", "create", run, "--systems", "amber,jade", "--form", "pairs", "--samples", "1", "--raters", "1",
         "--ratings", "1", "--checks", "0", "--out", "earlier")
i2vbench("study", "export", "earlier", "--out", "site")
own, stale = pathlib.Path("site/media", "0" * 26 + ".mp4"), next(pathlib.Path("site/media").iterdir())
for file in own, own.with_name("index.html"):
    file.write_text("mine")
refused = subprocess.run(["i2vbench", "study", "export", "mail", "--out", own.parent], capture_output=True)
assert refused.returncode == 64 and own.with_name("index.html").read_text() == "mine", refused
pathlib.Path("unreadable/index.html").mkdir(parents=True)
refused = subprocess.run(["i2vbench", "study", "export", "mail", "--out", "unreadable"], capture_output=True)
assert refused.returncode == 64 and not pathlib.Path("unreadable/media").exists(), refused
link = next(word for word in i2vbench("study", "export", "mail", "--out", "site").split() if "?rater=" in word)
assert own.exists() and not stale.exists(), "an export removes the videos of earlier studies, and no others"


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


host = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Quiet, directory="site"))
threading.Thread(target=host.serve_forever, daemon=True).start()
driver = browser()
wait = waiting(driver, 60)
saved = pathlib.Path("saved").resolve()
driver.execute_cdp_cmd("Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": str(saved)})
driver.get(f"http://127.0.0.1:{host.server_port}/{link[link.index('?'):]}")
click(wait, By.CSS_SELECTOR, "main button")
for page in range(pages):
    wait.until(lambda _: driver.execute_script(
        "return document.querySelector('progress')?.value === arguments[0]"
        " && !document.querySelector('fieldset button').disabled", page))
    for field in driver.find_elements(By.TAG_NAME, "fieldset"):
        # The last button says that neither is better.
        field.find_elements(By.TAG_NAME, "button")[page % 3].click()
    click(wait, By.CSS_SELECTOR, ".steps .main")
    if page == 1:
        wait.until(lambda _: driver.find_element(By.TAG_NAME, "progress").get_property("value") == page + 1)
        driver.refresh()
wait.until(lambda _: not driver.find_elements(By.TAG_NAME, "fieldset"))
click(wait, By.CSS_SELECTOR, "main button")
wait.until(lambda _: list(saved.glob("answers-*.json")))
driver.quit()
host.shutdown()

print(i2vbench("study", "import", "mail", *map(str, saved.glob("answers-*.json"))), end="")
report = json.loads(i2vbench("study", "report", "mail", "--json"))
results = [result for question in report["questions"] for result in question["results"]]
assert report["raters"] == 1 and results and all(result["answers"] == pages for result in results), report
print("read back the answers that a rater of an exported study had saved")
