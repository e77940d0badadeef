"""A panel of 13 raters with known preferences answers a study through its pages; the report finds the preferences again.

Usage: panel.py RUN [PICTURES]
"""

import concurrent.futures
import json
import random
import sqlite3
import subprocess
import sys
import urllib.error
import urllib.request

from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys

from browser import browser, click, server, waiting

run, pictures = sys.argv[1], sys.argv[2] if len(sys.argv) > 2 else None
study = json.loads(sqlite3.connect(f"{run}/study-1/study.sqlite").execute("SELECT plan FROM study").fetchone()[0])
# How often each system is among the best.
taste = {
    "appearance": {"amber": 0.9, "cobalt": 0.5, "jade": 0.15},
    "motion": {"amber": 0.2, "cobalt": 0.85, "jade": 0.3},
}
careless = 4


def choice(rater, question, task, dice):
    """Places of the videos that a rater finds best."""
    clips = [study["clips"][number] for number in task["clips"]]
    if rater == careless:
        return [dice.randrange(len(clips))] if task.get("check") is None else [
            place for place, number in enumerate(task["clips"]) if number != task["check"]][:1]
    if task.get("check") is not None:
        return [task["clips"].index(task["check"])]
    # Tastes do not change from one look to the next.
    own = random.Random(f"{rater} {question} {clips[0]['sample']}")
    best = {system for system, share in sorted(taste[question].items()) if own.random() < share}
    chosen = [place for place, clip in enumerate(clips) if clip["system"] in best]
    return chosen or [[clip["system"] for clip in clips].index(max(taste[question], key=taste[question].get))]


def picture(driver, name):
    if pictures:
        driver.save_screenshot(f"{pictures}/{name}.png")


def judge(rater, link):
    """Answers all pages: some raters click, others use the keyboard; one reloads midway, one has a phone."""
    dice = random.Random(rater)
    driver = browser(width=390 if rater == 2 else 1280, height=844 if rater == 2 else 900, dark=rater == 3)
    wait = waiting(driver, 60)
    driver.get(link)
    wait.until(lambda _: driver.find_elements(By.CSS_SELECTOR, "main button"))
    if rater < 2:
        picture(driver, f"study-welcome-{rater}")
    click(wait, By.CSS_SELECTOR, "main button")
    for place, task in enumerate(study["raters"][rater]):
        wait.until(lambda _: driver.execute_script(
            "return document.querySelector('progress')?.value === arguments[0]"
            " && !document.querySelector('fieldset button').disabled", place))
        assert not any(system in driver.page_source for system in taste["appearance"]), "the page names a system"
        for number, question in enumerate(["appearance", "motion"]):
            chosen = choice(rater, question, task, dice)
            if rater % 3 == 0:
                driver.switch_to.active_element.send_keys("".join(str(video + 1) for video in chosen), Keys.ENTER)
            else:
                field = driver.find_elements(By.TAG_NAME, "fieldset")[number]
                for video in chosen:
                    field.find_elements(By.TAG_NAME, "button")[video].click()
        if place == 1 and rater in (1, 2, 3):
            picture(driver, f"study-{['', 'light', 'phone', 'dark'][rater]}")
        if rater % 3 != 0:
            click(wait, By.CSS_SELECTOR, ".steps .main")
        if rater == 1 and place == 4:
            wait.until(lambda _: driver.find_element(By.TAG_NAME, "progress").get_property("value") == place + 1)
            driver.refresh()
    wait.until(lambda _: not driver.find_elements(By.CSS_SELECTOR, "fieldset, button"))
    driver.quit()


def refused(address, body=None):
    """The status of a request that must change nothing."""
    try:
        urllib.request.urlopen(urllib.request.Request(address, data=body), timeout=10)
    except urllib.error.HTTPError as error:
        return error.code
    except (urllib.error.URLError, ConnectionError):
        return 0
    raise AssertionError(f"{address} was answered")


with server("study", "serve", run, "--port", "0") as lines:
    links = [next(lines).split(": ", 1)[1].strip() for _ in study["raters"]]
    base, token = links[0].split("/?rater=")
    for path in ["/study.sqlite", "/../study.sqlite", "/media/../study.sqlite", "/media/%2e%2e/study.sqlite",
                 "/raters/x.json", "/answers/x", "//etc/passwd"]:
        assert refused(base + path) == 404, path
    for body in [b"x" * 1_000_000, b"{}", b'{"task": 99, "choices": {}, "seconds": 1}',
                 b'{"task": 0, "choices": {"appearance": [9], "motion": [0]}, "seconds": 1}']:
        assert refused(f"{base}/answers/{token}", body) in (400, 413, 0), body[:50]
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        list(pool.map(judge, range(len(links)), links))

report = json.loads(subprocess.run(
    ["i2vbench", "study", "report", run, "--json"], check=True, capture_output=True, text=True).stdout)
assert report["raters"] == 12 and [one["rater"] for one in report["excluded"]] == [f"rater {careless + 1}"], report
for question in report["questions"]:
    wanted = sorted(taste[question["id"]], key=taste[question["id"]].get, reverse=True)
    found = [result["variant"] for result in question["results"]]
    assert found[0] == wanted[0] and question["results"][0]["is_best"], question
    for result in question["results"]:
        share = taste[question["id"]][result["variant"]]
        assert result["interval"]["lower"] - 0.05 <= share <= result["interval"]["upper"] + 0.05, (share, result)
    assert question["agreement"] > 0.1, question
print(subprocess.run(["i2vbench", "study", "report", run], check=True, capture_output=True, text=True).stdout)
assert "People’s judgement" in open(f"{run}/details.md").read()
if pictures:
    import pathlib
    for dark in (False, True):
        driver = browser(dark=dark)
        driver.get(pathlib.Path(f"{run}/report.html").resolve().as_uri())
        driver.execute_script("document.getElementById('peoples-judgement')?.scrollIntoView()")
        picture(driver, f"report-{'dark' if dark else 'light'}")
        driver.quit()
