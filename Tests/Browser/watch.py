"""Watches a run in `i2vbench view` while it happens.

Usage: watch.py RUNS [PICTURES]
"""

import os
import subprocess
import sys
import time

from selenium.webdriver.common.by import By

from browser import browser, click, server, waiting

runs, pictures = sys.argv[1], sys.argv[2] if len(sys.argv) > 2 else None
sweep = subprocess.Popen(
    ["i2vbench", "sweep", "demo", "--weights", "demo", "--limit", "8", "--steps", "8",
     "--metrics", "temporal_flickering,dynamic_degree", "--out", f"{runs}/live", "--quiet"],
    stdout=subprocess.DEVNULL)
while sweep.poll() is None and not os.path.exists(f"{runs}/live/store.sqlite"):
    time.sleep(0.1)

with server("view", runs, "--port", "0") as lines:
    address = next(lines).split()[1]
    driver = browser()
    wait = waiting(driver, 120)
    driver.get(address)
    # The database exists before the sweep has recorded its experiment.
    link = By.XPATH, "//td/a[contains(., 'live')]"
    wait.until(lambda _: driver.refresh() or driver.find_elements(*link))
    click(wait, *link)
    # The page brings itself up to date: videos appear and play without a reload.
    wait.until(lambda _: len(driver.find_elements(By.CSS_SELECTOR, ".clip video")) >= 3)
    if pictures:
        time.sleep(1)
        driver.save_screenshot(f"{pictures}/view.png")
    assert sweep.wait() == 0
    wait.until(lambda _: "finished" in driver.find_element(By.CSS_SELECTOR, "[data-live]").text)
    wait.until(lambda _: driver.execute_script(
        "return [...document.querySelectorAll('.clip video')].every(video => video.readyState > 2 && !video.paused)"))
    click(wait, By.LINK_TEXT, "Full report")
    # Browsers play only the videos that are in view.
    tiles = wait.until(lambda _: driver.find_elements(By.CSS_SELECTOR, ".tiles"))
    driver.execute_script("arguments[0].scrollIntoView()", tiles[0])
    wait.until(lambda _: driver.execute_script(
        "return [...document.querySelectorAll('.tiles video')].some(video => video.readyState > 2 && !video.paused)"))
    click(wait, By.LINK_TEXT, "Play all videos")
    wait.until(lambda _: driver.execute_script(
        "return [...document.querySelectorAll('#gallery-list video')].some(video => video.readyState > 0)"))
    driver.get(address)
    if pictures:
        driver.save_screenshot(f"{pictures}/runs.png")
    click(wait, By.TAG_NAME, "button")
    # A click returns before the next page is there.
    wait.until(lambda _: "Comparison" in driver.execute_script("return document.querySelector('h1')?.textContent ?? ''"))
    driver.quit()
print("watched a run from its first video to its report")
