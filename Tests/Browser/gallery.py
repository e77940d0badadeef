"""A reader finds a damaged video in a report: on its first screen, in the worst cases, and with the gallery's controls.

Usage: gallery.py [PICTURES]
"""

from __future__ import annotations

import json
import math
import pathlib
import re
import struct
import subprocess
import sys

from browser import browser, click, waiting
from selenium.webdriver import ActionChains
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.remote.webdriver import WebDriver
from selenium.webdriver.support.ui import Select

SIDE, FRAMES, RATE = 48, 16, 8


def pan(seed: int) -> list[bytes]:
    def grey(x: float, y: float) -> int:
        waves = math.sin(0.4 * x + 7 * seed + 3 * math.sin(0.1 * y * seed)) + math.sin(0.5 * y + 2 * math.sin(0.07 * x * seed))
        return int(120 + 45 * waves)

    return [
        bytes(grey(x + frame / 2, y) for y in range(SIDE) for x in range(SIDE) for _ in range(3)) for frame in range(FRAMES)
    ]


def save(name: str, frames: list[bytes]) -> None:
    """Writes a NumPy array, of which the report makes a copy that browsers play."""
    header = f"{{'descr': '|u1', 'fortran_order': False, 'shape': ({FRAMES}, {SIDE}, {SIDE}, 3), }}".ljust(117) + "\n"
    path = pathlib.Path(name)
    path.parent.mkdir(exist_ok=True)
    path.write_bytes(b"\x93NUMPY\x01\x00" + struct.pack("<H", len(header)) + header.encode() + b"".join(frames))


def choose(driver: WebDriver, control: str, value: str) -> None:
    Select(driver.find_element(By.ID, f"gallery-{control}")).select_by_value(value)


def samples(driver: WebDriver) -> list[str]:
    return driver.execute_script("return [...document.querySelectorAll('.item')].map((node) => node.item.sample)")


def check_page(page: pathlib.Path, width: int, height: int) -> None:
    driver = browser(width, height)
    wait = waiting(driver, 60)
    driver.get(page.as_uri())
    faults = driver.find_element(By.XPATH, "//*[strong[starts-with(., 'Events in 2 of 3 videos')]]")
    assert "b (freeze in frames 9–15), c (cut at frame 11)" in faults.text, faults.text
    assert driver.execute_script("return document.documentElement.scrollWidth <= innerWidth"), "the page fits the screen"
    row = driver.find_element(By.XPATH, "//tr[*[starts-with(., 'Videos with a freeze')]]")
    assert [cell.text for cell in row.find_elements(By.XPATH, "*")][1:] == ["2 of 3", "0 of 3"], row.text
    assert row.rect["y"] + row.rect["height"] < height, "the events are on the first screen"

    choose(driver, "order", "loss")
    assert samples(driver) == ["c", "a", "b"], samples(driver)
    choose(driver, "metric", "0")
    choose(driver, "order", "gain")
    assert samples(driver) == ["b", "a", "c"], samples(driver)
    choose(driver, "event", "any")
    assert samples(driver) == ["b", "c"], samples(driver)
    choose(driver, "event", "cut")
    assert samples(driver) == ["c"], samples(driver)

    driver.execute_script("document.querySelector('.item').scrollIntoView()")

    def shows(frame: int) -> bool:
        script = "return [...document.querySelectorAll('.item video')].map((video) => video.paused ? video.currentTime : -1)"
        return [math.floor(seconds * RATE) for seconds in driver.execute_script(script)] == [frame, frame]

    wait.until(lambda _: driver.execute_script("return document.querySelector('.item video')?.readyState >= 2"))
    click(wait, By.CSS_SELECTOR, "button.event")
    wait.until(lambda _: shows(11))
    if len(sys.argv) > 1:
        driver.save_screenshot(f"{sys.argv[1]}/gallery-{width}.png")
    timeline = driver.find_element(By.CSS_SELECTOR, ".timeline")
    pointer = ActionChains(driver).move_to_element_with_offset(timeline, round(timeline.rect["width"] * (3.5 / FRAMES - 0.5)), 0)
    pointer.click().perform()
    wait.until(lambda _: shows(3))
    ActionChains(driver).send_keys(Keys.ARROW_RIGHT).perform()
    wait.until(lambda _: shows(4))
    assert driver.execute_script("return document.documentElement.scrollWidth") <= width, "the page does not scroll sideways"
    driver.quit()


def check_large_page(page: pathlib.Path) -> None:
    """With 3,000 videos, only those in view have a player and a timeline."""
    text = page.read_text(encoding="utf-8")
    found = re.search(r'id="gallery-data">(.*?)</script>', text)
    assert found
    data = json.loads(found[1])
    data["items"] = [{**item, "sample": f"{item['sample']}{copy}"} for copy in range(500) for item in data["items"]]
    large = page.with_name("large.html")
    large.write_text(text.replace(found[1], json.dumps(data)), encoding="utf-8")
    driver = browser()
    driver.get(large.as_uri())
    choose(driver, "order", "loss")
    choose(driver, "event", "any")
    assert len(samples(driver)) == 1000
    driver.execute_script("document.querySelector('.item').scrollIntoView()")
    waiting(driver, 60).until(lambda _: driver.find_elements(By.CSS_SELECTOR, ".timeline"))
    assert len(driver.find_elements(By.CSS_SELECTOR, "video")) <= 20
    driver.quit()


for number, sample in enumerate("abc", start=1):
    save(f"baseline/{sample}.npy", pan(number))
save("mine/a.npy", pan(1))
save("mine/b.npy", pan(2)[:9] + 7 * [pan(2)[8]])
save("mine/c.npy", pan(3)[:11] + pan(6)[11:])
command = ["i2vbench", "score", "mine", "baseline", "--metrics", "temporal_flickering", "--fps", str(RATE), "--out", "damaged"]
subprocess.run(command, check=True, capture_output=True)
report = pathlib.Path("damaged/report.html").resolve()
check_page(report, 1280, 900)
check_page(report, 375, 667)
check_large_page(report)
print("found the damaged videos and their frames in the report")
